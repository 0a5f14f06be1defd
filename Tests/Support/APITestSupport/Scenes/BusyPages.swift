import Domain
import Hummingbird
import HummingbirdTesting
import NIOConcurrencyHelpers

@testable import API
@testable import APIGiving
@testable import APIPageFramework
@testable import APIRequestHandling
@testable import APISiteServices

/// A second set of a server's pages, whose shared states follow a clock that the test moves.
struct BusyPages<State: SharedState>: Sendable {
    typealias Clock = @Sendable () -> ContinuousClock.Instant

    let client: any TestClientProtocol
    let states: SharedStates<State>
    let clock: NIOLockedValueBox<ContinuousClock.Instant>

    static func run(
        on server: TestServer,
        _ makeStates: @Sendable (Platform, @escaping Clock) -> SharedStates<State>,
        _ script: @Sendable (Self) async throws -> Void
    ) async throws {
        let platform = server.platform
        let usual = server.service.pageServices
        let services = PageServices(
            api: usual.api,
            groups: [],
            declarations: usual.declarations,
            sessions: usual.sessions,
            inspector: usual.inspector,
            operations: usual.operations,
            bodies: usual.bodies
        )
        let clock = NIOLockedValueBox(ContinuousClock.now)
        let states = services.shared { makeStates(platform) { clock.withLockedValue { $0 } } }
        let dispatcher = PageDispatcher(
            sessions: usual.sessions,
            inspector: usual.inspector,
            bodies: usual.bodies,
            limit: UserRateLimit(limiter: RateLimiter(.init(name: "users", quota: 1_000, windowSeconds: 1))),
            guests: GuestAdmission(platform, rate: usual.api.guestVisits),
            platform: platform,
            hasSite: true
        )
        let table = RouteTable()
        Pages.add(to: table.root, services, dispatcher)
        try await Application(responder: RouteResponder(table)).test(.router) { client in
            try await script(Self(client: client, states: states, clock: clock))
        }
    }

    /// Lets time pass and keeps an event busy, but leaves the next read to the test.
    func advance(by time: Duration, crowding event: EventID) {
        clock.withLockedValue { $0 += time }
        for _ in 0..<PageDemand.threshold { states.count(event, isSignedIn: false) }
    }

    /// Waits for the watch to drop an event's state. The clock stands still, so the state cannot expire.
    func waitUntilUnshared(_ event: EventID) async throws {
        while states.shared(event) != nil { try await Task.sleep(for: .milliseconds(1)) }
    }
}

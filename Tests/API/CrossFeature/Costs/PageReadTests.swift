import Domain
import DomainHarness
import HTTPTypes
import Hummingbird
import HummingbirdTesting
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APIPageFramework
@testable import APIRequestHandling
@testable import APITestSupport

/// A page's GET runs in a `ReadScope`, unless its route opts out.
@Suite struct PageReadTests {
    @Test func staffPagesTakeOneTimestampAndReadNoKeyTwice() async throws {
        try await DonorScene.run { world in
            try await world.give(300, by: world.client.user("vera"))
            try await world.record(500)
            try await world.runJobs()
            let browser = try await Self.organizer(of: world, using: CostScene.UncachedClient(server: world.server))
            let event = "/organize/\(world.event)"
            let organization = "/organizations/\(world.organization)"
            let paths = [
                event, event + "/edit", event + "/gifts", event + "/analytics", organization, organization + "/donors",
                organization + "/gifts", organization + "/team",
            ]
            for path in paths {
                let timestamps = NIOLockedValueBox(0)
                let count: @Sendable () -> Void = { timestamps.withLockedValue { $0 += 1 } }
                let trips = try await world.server.backend.trips {
                    let page = try await ModelBackend.$beforeTimestamp.withValue(count) { try await browser.open(path) }
                    expectEqual(page.status, 200, "\(path)")
                }
                // The second one is for the header's link to helpers, which all visitors share.
                expectEqual(timestamps.withLockedValue { $0 }, 2, "\(path)")
                var keys: [[UInt8]] = []
                for case .read(let read) in trips { keys += read }
                expectEqual(keys.count, Set(keys).count, "\(path)")
            }
        }
    }

    @Test func aPageShowsTheWriteBeforeItOnEveryNode() async throws {
        try await DonorScene.run { world in
            try await world.server.makeService().application().test(.router) { otherNode in
                let browsers = [
                    try await Self.organizer(of: world, using: world.client.client),
                    try await Self.organizer(of: world, using: otherNode),
                ]
                let paths = ["/organize/\(world.event)", "/organizations/\(world.organization)/donors"]
                for name in ["vera", "walter"] {
                    try await world.give(300, by: world.client.user(name))
                    for browser in browsers {
                        for path in paths { try await expectContains(browser.open(path).text, "Name of \(name)") }
                    }
                }
            }
        }
    }

    @Test(arguments: [
        ("/page", "absent absent own"), ("/page/live", "absent other own"), ("/page.csv", "absent other own"),
    ])
    func aGetSeesItsOwnWriteAndOthersOnlyOutsideAScope(path: String, expected: String) async throws {
        let server = try await TestServer()
        let database = server.platform.services.database
        let key = Array("key".utf8)
        @Sendable func read() async throws -> String {
            guard case .bytes(let value) = try await database.snapshot().get(key)?.content else { return "absent" }
            return String(decoding: value, as: UTF8.self)
        }
        @Sendable func write(_ value: String) async throws {
            _ = try await database.transact { $0.put(Array(value.utf8), at: key) }
        }
        let route = PageRoute(path) { _ in
            let first = try await read()
            try await ReadScope.outside { try await write("other") }
            let second = try await read()
            try await write("own")
            return .redirect("\(first) \(second) \(try await read())")
        }
        let services = server.service.pageServices
        let dispatcher = PageDispatcher(
            sessions: services.sessions,
            inspector: services.inspector,
            bodies: services.bodies,
            limit: UserRateLimit(limiter: RateLimiter(.init(name: "users", quota: 1_000, windowSeconds: 1))),
            guests: nil,
            platform: server.platform,
            hasSite: true
        )
        let table = RouteTable()
        table.root.resource(path, [.get: { await dispatcher.respond(to: route, $0, $1) }])
        let response = try await Application(responder: RouteResponder(table)).test(.router) { client in
            try await client.executeRequest(uri: path, method: .get, headers: [:], body: nil)
        }
        expectEqual(response.headers[.location], expected)
    }

    @Test func feedsDownloadsAndPagesThatWaitOptOut() async throws {
        let routes = try await Pages.routes(TestServer().service.pageServices)
        let outside = routes.filter { $0.show != nil && !$0.sharesReads }.map(\.path)
        let examples = [
            "/associate/offers", "/causes/{event}/live", "/console", "/console/checks", "/files/{attachment}",
            "/me/data/export.json", "/me/wallet/top-ups/{topUp}", "/orders/{order}/feed",
            "/organizations/{organization}/books/export", "/organizations/{organization}/donors.csv",
            "/reports/{report}/file", "/tickets/{ticket}/ticket.pdf",
        ]
        expectEqual(examples.filter { !outside.contains($0) }, [])
    }

    private static func organizer(of world: DonorScene, using client: any TestClientProtocol) async throws -> Browser {
        try await Browser(client, as: world.tess)
    }
}

import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APIStore
@testable import DomainCore

/// A server with an organizer, a donor with money, and one event with a ticket type.
struct SiteScene: ServerScene, Sendable {
    let server: TestServer
    let client: TestServer.Client
    let outside: RecordingTransport
    let sandbox: SandboxWorld
    let olga: TestUser
    let dora: TestUser
    private(set) var event = ""
    private(set) var ticketType = ""

    static let eventName = "A well for Tamale"

    /// Runs a test, and then verifies the store.
    static func run(
        listing: String = "all",
        outside: RecordingTransport = RecordingTransport(),
        _ script: @Sendable (SiteScene) async throws -> Void
    ) async throws {
        let sandbox = SandboxWorld()
        let server = try await TestServer(
            .unthrottled,
            sandbox: sandbox,
            hasMail: true,
            outside: outside
        )
        server.platform.registry[ClusterSettings.self].set(.eventsListing, to: listing)
        try await server.test { client async throws in
            var site = SiteScene(
                server: server,
                client: client,
                outside: outside,
                sandbox: sandbox,
                olga: try await client.user("olga"),
                dora: try await client.user("dora")
            )
            site.event = try await site.make(
                "/v1/events",
                #"{"name": "\#(eventName)", "currency": "USD"}"#,
                as: site.olga
            )
            site.ticketType = try await site.make(
                "/v1/events/\(site.event)/ticket-types",
                #"{"name": "Seat", "price": 0}"#,
                as: site.olga
            )
            _ = try await site.make(
                "/v1/wallet/top-ups",
                #"{"amount": 9000, "currency": "USD", "source": "tok_ok"}"#,
                as: site.dora
            )
            try await script(site)
            try await server.verify()
        }
    }

    func post(_ path: String, _ body: String = "{}", as user: TestUser?) async throws -> APIResponse {
        try await client.postOnce(path, body, as: user)
    }

    /// Posts as the admin, and returns the status.
    func admin(_ path: String) async throws -> Int { try await client.send(.post, path).status }

    /// Creates a resource and returns its id.
    func make(_ path: String, _ body: String, as user: TestUser) async throws -> String {
        let answer = try await post(path, body, as: user)
        return try require(answer.status == 201 ? answer.json["id"].string : nil, "\(answer.text)")
    }

    func give(
        to path: String = "/v1/donations",
        source: String = #"{"type": "wallet"}"#,
        more: String = ""
    ) async throws -> APIResponse {
        let allocations = #""allocations": [{"eventId": "\#(event)", "amount": 500}]"#
        return try await post(path, #"{\#(allocations), "currency": "USD", "source": \#(source)\#(more)}"#, as: dora)
    }

    func reserve(as user: TestUser, more: String = "") async throws -> APIResponse {
        let items = #""items": [{"ticketTypeId": "\#(ticketType)", "quantity": 1}]"#
        return try await post("/v1/reservations", #"{"eventId": "\#(event)", \#(items)\#(more)}"#, as: user)
    }

    /// Runs the jobs, and returns the kinds of a user's notifications.
    func notifications(of user: TestUser) async throws -> [String] {
        try await runJobs()
        let items = try await client.send(.get, "/v1/notifications", as: user).json["items"].array ?? []
        return items.compactMap { $0["kind"].string }
    }
}

import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITickets

/// An event with tickets, created through the API and visited in a browser without scripts.
struct TicketScene {
    let server: TestServer
    let client: TestServer.Client
    let organizer: TestUser
    let event: String

    static func run(
        price: Int = 1_200,
        _ event: String =
            #"{"name": "Run for the well", "currency": "USD", "capacity": 10, "startsAt": "2031-09-20T16:00:00Z"}"#,
        _ script: @Sendable (TicketScene, Browser) async throws -> Void
    ) async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let organizer = try await client.user("organizer")
            let made = try await client.send(.post, "/v1/events", as: organizer, body: event)
            let id = try require(made.json["id"].string, "\(made.text)")
            let type = #"{"name": "Runner", "price": \#(price), "refundableUntil": "2031-09-01T00:00:00Z"}"#
            let typed = try await client.send(.post, "/v1/events/\(id)/ticket-types", as: organizer, body: type)
            expectEqual(typed.status, 201, "\(typed.text)")
            let scene = TicketScene(server: server, client: client, organizer: organizer, event: id)
            try await script(scene, Browser(client.client))
        }
    }

    /// Signs a guest up, and funds their wallet.
    func guest(_ browser: Browser, _ name: String = "ada", cents: Int64 = 5_000) async throws {
        try await browser.signUp(name)
        let username = try require(Username(name))
        let user = try require(try await server.users.accounts.user(named: username)).record.id
        let key = RequestKey(caller: user, route: "test", key: name, fingerprint: [])
        let money = Money(cents, try require(Currency("USD")))
        _ = try await server.platform.topUps.take(money, from: "tok_ok", once: key) { _ in
            RecordedResponse(status: 201, content: [])
        }
    }

    func places() async throws -> Availability.Places {
        try await server.platform.tickets.types.availability(of: try require(EventID(event))).capacity
    }
}

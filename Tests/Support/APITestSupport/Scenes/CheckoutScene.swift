import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APIStore
@testable import DomainCore

/// A server without `gateway.cardPage`, with an event, its organizer and a payer.
struct CheckoutScene: ServerScene, Sendable {
    static let checkout = #"{"type": "checkout", "returnUrl": "https://example.org/thanks"}"#

    let server: TestServer
    let world: SandboxWorld
    let client: TestServer.Client
    let organizer: TestUser
    let payer: TestUser
    let event: String
    let currency: String

    static func run(currency: String = "USD", _ script: @Sendable (CheckoutScene) async throws -> Void) async throws {
        let world = SandboxWorld()
        let server = try await TestServer(sandbox: world, hasCardPage: false)
        try await server.test { client async throws in
            let organizer = try await client.user("organizer")
            let body = #"{"name": "A well", "currency": "\#(currency)", "capacity": 10}"#
            let event = try await client.send(.post, "/v1/events", as: organizer, body: body)
            let scene = CheckoutScene(
                server: server,
                world: world,
                client: client,
                organizer: organizer,
                payer: try await client.user("payer"),
                event: try require(event.json["id"].string),
                currency: currency
            )
            try await script(scene)
            try await server.verify()
        }
    }

    static func card(_ token: String) -> String { #"{"type": "card", "token": "\#(token)"}"# }

    var now: Int64 { Int64(server.backend.estimatedNow.milliseconds) }
    var charges: [Int64] { world.charges(at: now).map(\.amount) }
    var sessions: [SandboxSession] { world.sessions(at: now) }

    /// Submits a card on the page that a response leads to.
    @discardableResult
    func pay(_ answer: APIResponse, with card: SandboxCard = .ok) throws -> Bool {
        world.pay(session: try require(answer.json["nextAction"]["url"].string, "\(answer.text)"), with: card, at: now)
    }

    // MARK: The payer's requests

    func post(_ path: String, _ body: String? = nil, key: String = "k") async throws -> APIResponse {
        let headers: HTTPFields = [.authorization: payer.authorization, .idempotencyKey: key]
        return try await client.send(.post, path, headers, body: body.map { Array($0.utf8) })
    }

    func get(_ path: String) async throws -> ReadJSON { try await client.send(.get, path, as: payer).json }

    func follow(_ answer: APIResponse) async throws -> ReadJSON {
        try await get(try require(answer.headers[.location]))
    }

    func patch(_ made: APIResponse, _ body: String) async throws -> APIResponse {
        let path = try require(made.headers[.location])
        let tag = try await client.send(.get, path, as: payer).headers[.eTag]
        return try await client.send(.patch, path, as: payer, ifMatch: tag, body: body)
    }

    func give(
        _ amount: Int,
        _ source: String = checkout,
        interval: String? = nil,
        key: String = "k"
    ) async throws -> APIResponse {
        let body = """
            {"allocations": [{"eventId": "\(event)", "amount": \(amount)}], "currency": "\(currency)", "source": \(source)
            \(interval.map { #", "interval": "\#($0)""# } ?? "")}
            """
        return try await post(interval == nil ? "/v1/donations" : "/v1/recurring-gifts", body, key: key)
    }

    func addTicketType(price: Int) async throws -> APIResponse {
        let body = #"{"name": "Seat", "price": \#(price)}"#
        return try await client.send(.post, "/v1/events/\(event)/ticket-types", as: organizer, body: body)
    }

    /// Holds one place of a new ticket type, and returns the reservation's path.
    func hold(price: Int = 1_200, more: String = "") async throws -> String {
        let type = try require(try await addTicketType(price: price).json["id"].string)
        let body = #"{"eventId": "\#(event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 1}]\#(more)}"#
        let held = try await post("/v1/reservations", body, key: type)
        return try require(held.headers[.location], "\(held.text)")
    }

    func raised() async throws -> Int? { try await get("/v1/events/\(event)/totals")["raised"]["amount"].int }

    func payments() async throws -> [ReadJSON] { try await get("/v1/users/me/payments")["items"].array ?? [] }

    func notifications() async throws -> [String] {
        let inbox = server.platform.notifications.inbox
        return try await inbox.list(of: try require(UserID(payer.id)), PageRequest()).items.map(\.kind)
    }

    /// Sends a signed callback about a session.
    func callBack(_ session: SandboxSession) async throws -> Int {
        let metadata = session.parameters.metadata["payment"].map { #"{"gala_payment": "\#($0)"}"# } ?? "{}"
        let object = #"{"id": "\#(session.id)", "metadata": \#(metadata)}"#
        let body = #"{"type": "checkout.session.completed", "data": {"object": \#(object)}}"#
        let signature = BodySignature.value(
            for: Array(body.utf8),
            secret: CardSettings.secret,
            at: WallClock.now() / 1_000 + 290
        )
        let headers: HTTPFields = [
            try require(HTTPField.Name("Stripe-Signature")): signature, .contentType: "application/json",
        ]
        return try await client.send(.post, "/v1/gateway/callbacks", headers, body: body).status
    }
}

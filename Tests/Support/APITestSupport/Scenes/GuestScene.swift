import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APIStore
@testable import DomainCore

/// A server with cards and mail, and an event with a priced and a free ticket type of at most three places a person.
struct GuestScene: ServerScene, Sendable {
    static let address = "vera@example.org"
    static let card = #"{"type": "card", "token": "tok_ok"}"#

    let server: TestServer
    let client: TestServer.Client
    let world: SandboxWorld
    let organizer: TestUser
    let outside: RecordingTransport
    private(set) var event = ""
    private(set) var seat = ""
    private(set) var free = ""

    /// Runs a test, and then verifies the store.
    static func run(
        policy: SecurityPolicy = SecurityPolicy(),
        _ script: @Sendable (GuestScene) async throws -> Void
    ) async throws {
        var options = HTTPOptions.unthrottled
        // No rate limit refills, however slow the machine is.
        options.now = { 1_000_000_000 }
        let world = SandboxWorld()
        let outside = RecordingTransport()
        let server = try await TestServer(
            options,
            sandbox: world,
            hasCardPage: false,
            hasMail: true,
            policy: policy,
            outside: outside
        )
        try await server.test { client async throws in
            let organizer = try await client.user("olga")
            var scene = GuestScene(server: server, client: client, world: world, organizer: organizer, outside: outside)
            let token = organizer.accessToken
            scene.event = try await scene.make("/v1/events", #"{"name": "A well", "currency": "USD"}"#, token)
            let types = "/v1/events/\(scene.event)/ticket-types"
            scene.seat = try await scene.make(types, #"{"name": "Seat", "price": 1200, "maxPerUser": 3}"#, token)
            scene.free = try await scene.make(types, #"{"name": "Lawn", "price": 0, "maxPerUser": 3}"#, token)
            try await script(scene)
            try await scene.runJobs()
            try await server.verify()
        }
    }

    var now: Int64 { Int64(server.backend.estimatedNow.milliseconds) }

    // MARK: Requests

    /// - Parameter token: Empty for none.
    func send(
        _ method: HTTPRequest.Method,
        _ path: String,
        _ token: String,
        _ body: String? = nil,
        key: String? = nil
    ) async throws -> APIResponse {
        let headers: HTTPFields = [
            .authorization: token.isEmpty ? "" : "Bearer \(token)", .idempotencyKey: key ?? client.newIdempotencyKey(),
        ]
        return try await client.send(method, path, headers, body: body.map { Array($0.utf8) })
    }

    /// Creates a resource and returns its id.
    func make(_ path: String, _ body: String, _ token: String) async throws -> String {
        let answer = try await send(.post, path, token, body)
        return try require(answer.status == 201 ? answer.json["id"].string : nil, "\(answer.text)")
    }

    /// Creates a user who is an admin. Unlike the operator, they get notifications.
    func admin() async throws -> TestUser {
        let user = try await client.user("adam")
        try await client.setRoles("admin", of: user.id)
        return user
    }

    /// Returns the token of a new visit.
    func visit(_ name: String = "Vera Verity", _ address: String = address, more: String = "") async throws -> String {
        let answer = try await send(.post, "/v1/guests", "", #"{"name": "\#(name)", "email": "\#(address)"\#(more)}"#)
        return try require(answer.status == 201 ? answer.json["accessToken"].string : nil, "\(answer.text)")
    }

    func gift(_ amount: Int = 4_000, _ source: String = card, more: String = "") -> String {
        #"{"allocations": [{"eventId": "\#(event)", "amount": \#(amount)}], "currency": "USD", "source": \#(source)\#(more)}"#
    }

    func places(_ type: String, _ quantity: Int) -> String {
        #"{"eventId": "\#(event)", "items": [{"ticketTypeId": "\#(type)", "quantity": \#(quantity)}]}"#
    }

    func patch(_ path: String, _ body: String, _ token: String) async throws {
        var headers: HTTPFields = [.authorization: "Bearer \(token)"]
        headers[.ifMatch] = try await send(.get, path, token).headers[.eTag]
        let answer = try await client.send(.patch, path, headers, body: body)
        try requireComparison(answer.status, ==, 200, "\(answer.text)")
    }

    /// Returns the reservation's path.
    @discardableResult
    func buySeat(_ token: String, from source: String) async throws -> String {
        let path = "/v1/reservations/" + (try await make("/v1/reservations", places(seat, 1), token))
        let paid = try await send(.post, path + "/payment", token, #"{"source": \#(source)}"#)
        try requireComparison(paid.status, <, 300, "\(paid.text)")
        return path
    }

    /// Returns the numbers of the tables that have a text in a key or a value.
    func tables(containing text: String) async throws -> Set<UInt8> {
        let snapshot = try await server.platform.services.database.snapshot()
        var tables: Set<UInt8> = []
        for key in server.backend.contents.map(\.key) {
            guard case .bytes(let value) = try await snapshot.get(key)?.content else { continue }
            if String(decoding: key + value, as: UTF8.self).contains(text) {
                tables.insert(PersonalDataScene.table(of: key))
            }
        }
        return tables
    }

    /// Makes one object of each kind, and returns their ids by the name of their path parameter.
    func history(_ token: String) async throws -> [String: String] {
        var ids = ["donation": try await make("/v1/donations", gift(more: #", "message": "For my aunt""#), token)]
        ids["gift"] = try await make("/v1/recurring-gifts", gift(more: #", "interval": "monthly""#), token)
        let reservation = try await make("/v1/reservations", places(seat, 1), token)
        let paid = try await send(
            .post,
            "/v1/reservations/\(reservation)/payment",
            token,
            #"{"source": \#(Self.card)}"#
        )
        ids["reservation"] = reservation
        ids["ticket"] = try require(paid.json["tickets"].array?.first?["id"].string, "\(paid.text)")
        ids["promiser"] = ids["ticket"]
        let donation = try await self.donation(ids["donation"] ?? "")
        ids["payment"] = try require(donation.payment).description
        ids["transaction"] = donation.legs[0].transfer.description
        let refunds = "/v1/transactions/\(donation.legs[0].transfer)/refunds"
        ids["refund"] = try await make(refunds, #"{"amount": 100}"#, organizer.accessToken)
        try await runJobs()
        return ids
    }

    func donation(_ id: String) async throws -> Donation {
        let id = try require(DonationID(id))
        return try require(try await server.platform.services.database.snapshot().donation(id)).record
    }

    /// Refunds a donation's first share, and delivers the gateway's later reports about that refund.
    func refund(_ gift: Donation) async throws {
        _ = try await make("/v1/transactions/\(gift.legs[0].transfer)/refunds", "{}", organizer.accessToken)
        server.backend.advance(by: .seconds(10))
        for event in world.with({ $0.dueEvents(at: now) }) {
            if case .refund(let refund) = event.object { try await server.platform.refunds.heard(ofRefund: refund.id) }
        }
    }

    // MARK: Mail

    /// Runs the jobs, and returns the mails to an address, oldest first.
    func mails(to address: String = address) async throws -> [String] {
        try await runJobs()
        return outside.accepted.withLockedValue { $0 }.filter { $0.recipient == address }.map {
            String(decoding: $0.message, as: UTF8.self).replacing("=\r\n", with: "").replacing("=3D", with: "=")
        }
    }

    /// Returns the tokens of the mailed links to a path, one for each mail that has such a link.
    func links(_ path: String, inMailsWith text: String = "@", to address: String = address) async throws -> [String] {
        try await mails(to: address).filter { $0.contains(text) }.compactMap { mail in
            mail.firstRange(of: path + "?token=").map { found in
                String(mail[found.upperBound...].prefix { $0.isLetter || $0.isNumber })
            }
        }
    }

    /// Returns the token of the mailed link that opens an object.
    func link(to id: String) async throws -> String {
        for link in try await links("/guest/open") where try await open(link).json["id"].string == id { return link }
        Issue.record("no mail has a link to \(id)")
        throw CancellationError()
    }

    func open(_ link: String, key: String? = nil) async throws -> APIResponse {
        try await send(.post, "/v1/guests/sessions", "", #"{"token": "\#(link)"}"#, key: key)
    }

    func token(of link: String) async throws -> String { try require(try await open(link).json["accessToken"].string) }

    /// Requests a sign-in link, and returns the newest.
    func signInLink(for address: String = address) async throws -> String {
        let asked = try await send(.post, "/v1/guests/sign-in-links", "", #"{"email": "\#(address)"}"#)
        expectEqual(asked.status, 202)
        return try require(try await links("/guest/sign-in", to: address).last)
    }

    /// Pays on the gateway's newest page, and returns to the site.
    func payByCard(_ browser: Browser) async throws -> Browser.Window {
        let session = try require(world.sessions(at: now).last)
        world.pay(session: session.id, at: now)
        let back = session.parameters.successURL
        return try await browser.open(String(back.drop { $0 != "/" }.dropFirst(2).drop { $0 != "/" }))
    }
}

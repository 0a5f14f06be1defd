import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APIStore
@testable import APITestSupport
@testable import DomainCore

/// River Homes in New York on 10 March 2031, with its cause Roofs, its manager Tess and the donor Dora. Recipients bear
/// the sandbox's fee of 1 %.
struct TreasurerScene: ServerScene {
    static let march = "from=2031-03-01"
    static let april = "from=2031-04-01"

    let server: TestServer
    let client: TestServer.Client
    let sandbox: SandboxWorld
    let owner: TestUser
    let tess: TestUser
    let dora: TestUser
    var organization = ""
    var event = ""

    /// Runs a script, and then verifies the store.
    static func run(_ script: @Sendable (TreasurerScene) async throws -> Void) async throws {
        let sandbox = SandboxWorld()
        let server = try await TestServer(.unthrottled, sandbox: sandbox)
        server.platform.registry[ClusterSettings.self].set(.feesBorneBy, to: "recipient")
        try await server.test { client async throws in
            var scene = try await TreasurerScene(
                server: server,
                client: client,
                sandbox: sandbox,
                owner: client.user("olga"),
                tess: client.user("tess"),
                dora: client.user("dora")
            )
            try await scene.advance(to: "2031-03-10T15:00:00Z")
            scene.organization = try await scene.create(
                "/v1/organizations",
                #"{"name": "River Homes"}"#,
                as: scene.owner
            )
            try await scene.put("/profile", CharityScene.profile)
            try await scene.put("/members/\(scene.tess.id)", #"{"role": "manager"}"#)
            scene.event = try await scene.cause("Roofs")
            try await script(scene)
            try await server.verify()
        }
    }

    var uri: String { "/v1/organizations/\(organization)" }
    var services: Services { server.platform.services }
    var now: Int64 { Int64(server.backend.estimatedNow.milliseconds) }
    var lastIntent: String { sandbox.charges(at: now).last?.id ?? "" }

    var books: Books {
        get throws { try Books(of: require(OrganizationID(organization)), for: require(UserID(tess.id)), services) }
    }

    func breaches() async throws -> [String] { try await Verification(services.database).run().breaches.map(\.detail) }

    /// Lets ten seconds pass, so that the jobs that start after a delay run too.
    func runDelayedJobs() async throws { try await runJobs(after: .seconds(10)) }

    func advance(to time: String) async throws {
        server.backend.advance(
            by: try require(Instant(rfc3339: time)).duration(since: server.backend.estimatedNow.instant)
        )
        try await runDelayedJobs()
    }

    /// Replaces the store's contents with migrated ``FrozenRows``, and returns the scene with the id of their cause.
    func migrated(_ rows: String) async throws -> TreasurerScene {
        try await server.migrate(rows)
        let events = try await client.send(.get, "/v1/events?organizationId=\(organization)", as: tess).json["items"]
        var scene = self
        scene.event = try require(events.array?.first { $0["name"].string == "Roofs" }?["id"].string)
        return scene
    }

    // MARK: Requests

    func get(_ part: String) async throws -> APIResponse {
        let response = try await client.send(.get, uri + part, as: tess)
        try requireComparison(response.status, ==, 200, "\(part): \(response.text)")
        return response
    }

    func items(_ part: String) async throws -> [ReadJSON] { try await get(part).json["items"].array ?? [] }

    /// Returns the id of the first item of a list.
    func id(ofFirst path: String) async throws -> String {
        try require(try await client.send(.get, path, as: tess).json["items"][0]["id"].string)
    }

    /// Returns the ids of all offline gifts, also of void ones, in the order in which they were recorded.
    func offlineGiftIDs() async throws -> [String] {
        let page = PageRequest(limit: PageRequest.limits.upperBound)
        let gifts = try await services.database.snapshot().offlineGiftRecords(
            of: require(OrganizationID(organization)),
            page
        )
        return gifts.items.map(\.id.description)
    }

    func put(_ part: String, _ body: String) async throws {
        let response = try await client.send(.put, uri + part, as: owner, body: body)
        try requireComparison(response.status, <, 300, "\(part): \(response.text)")
    }

    func post(_ path: String, _ body: String = "{}", as user: TestUser? = nil) async throws -> APIResponse {
        try await client.postOnce(path, body, as: user ?? tess)
    }

    /// Requires success, runs the jobs, and returns the response's id.
    @discardableResult func create(
        _ path: String,
        _ body: String = "{}",
        as user: TestUser? = nil
    ) async throws -> String {
        let response = try await post(path, body, as: user)
        try requireComparison(response.status, <, 300, "\(path): \(response.text)")
        try await runDelayedJobs()
        return response.json["id"].string ?? ""
    }

    func browser() async throws -> Browser { try await browser(tess) }

    // MARK: Money

    func cause(_ name: String, currency: String = "USD") async throws -> String {
        try await create(
            "/v1/events",
            #"{"name": "\#(name)", "currency": "\#(currency)", "organizationId": "\#(organization)"}"#
        )
    }

    /// Gives by card, and returns the donation's id.
    @discardableResult func give(
        _ amount: Int,
        and other: (event: String, amount: Int)? = nil,
        anonymous: Bool = false
    ) async throws -> String {
        let shares = [(event, amount), other].compactMap(\.self).map { #"{"eventId": "\#($0.0)", "amount": \#($0.1)}"# }
        let body = """
            {"allocations": [\(shares.joined(separator: ","))], "currency": "USD", "anonymous": \(anonymous), \
            "source": {"type": "card", "token": "tok_ok"}}
            """
        return try await create("/v1/donations", body, as: dora)
    }

    func refund(_ amount: Int, of donation: String) async throws {
        try await create(
            "/v1/donations/\(donation)/refunds",
            #"{"allocations": [{"eventId": "\#(event)", "amount": \#(amount)}]}"#
        )
    }

    /// Returns the path of a reservation.
    func reserve(price: Int) async throws -> String {
        let type = try await create("/v1/events/\(event)/ticket-types", #"{"name": "Seat", "price": \#(price)}"#)
        let order = #"{"eventId": "\#(event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 1}]}"#
        return try await "/v1/reservations/" + create("/v1/reservations", order, as: dora)
    }

    @discardableResult func cheque(
        _ amount: Int,
        on date: String = "2031-03-05",
        method: String = "cheque",
        to cause: String? = nil
    ) async throws -> String {
        let body = """
            {"eventId": "\(cause ?? event)", "amount": \(amount), "date": "\(date)", "method": "\(method)", \
            "reference": "No. \(amount)", "donor": {"name": "Margaret Okafor"}}
            """
        return try await create(uri + "/offline-gifts", body)
    }

    func void(_ gift: String) async throws { try await create(uri + "/offline-gifts/\(gift)/void") }

    func deposit(_ gifts: [String], on date: String = "2031-03-09") async throws -> APIResponse {
        try await post(uri + "/deposits", #"{"date": "\#(date)", "reference": "Slip 7", "giftIds": \#(gifts)}"#)
    }

    func close(_ month: String, early: Bool = false) async throws {
        try await create(uri + "/closed-months", #"{"month": "\#(month)", "early": \#(early)}"#)
    }

    /// Has the platform pay gifts out, and returns the payout's id.
    @discardableResult func payOut(_ amount: Int, reference: String) async throws -> String {
        _ = try await client.send(.put, uri + "/bank-account", body: #"{"bankAccount": "Ours"}"#)
        let id = try await create(
            "/v1/events/\(event)/payouts",
            #"{"from": "gifts", "amount": \#(amount), "bankAccount": "Ours"}"#
        )
        for (step, body) in [("approve", "{}"), ("pay", #"{"bankReference": "\#(reference)"}"#)] {
            let response = try await client.send(.post, "/v1/payouts/\(id)/\(step)", body: body)
            try requireComparison(response.status, ==, 200, "\(response.text)")
        }
        return id
    }

    func runPayoutSchedule(currency: String = "USD", isReconciled: Bool = true) throws -> SandboxPayout {
        let response = sandbox.perform(.payOutAutomatically(currency: currency, isReconciled: isReconciled), at: now)
        let payout: SandboxPayout? = if case .payout(let payout) = response { payout } else { nil }
        return try require(payout, "\(response)")
    }

    func reconcile() async throws {
        expect(try await server.platform.reconciliation.run().differences.isEmpty)
        try await runDelayedJobs()
    }

    // MARK: Reading

    /// Returns the rows of a period's export, with only the given columns filled in. No cell may contain a comma.
    func rows(_ query: String, _ columns: String...) async throws -> [JournalRow] {
        let text = try await String(decoding: get("/books.csv?" + query).bytes.dropFirst(3), as: UTF8.self)
        let lines = text.split(separator: "\r\n").map { $0.split(separator: ",", omittingEmptySubsequences: false) }
        let indexes = try columns.map { try require(lines[0].firstIndex(of: $0[...])) }
        return lines.dropFirst().map { cells in
            func cell(_ column: String) -> String {
                columns.firstIndex(of: column).map { String(cells[indexes[$0]]) } ?? ""
            }
            return JournalRow(
                bookedOn: cell("Booked on"),
                date: cell("Date"),
                kind: cell("Kind"),
                debit: cell("Debit"),
                credit: cell("Credit"),
                amount: cell("Amount"),
                cause: cell("Cause"),
                method: cell("Method"),
                reference: cell("Reference"),
                gatewayID: cell("Gateway ID"),
                refundOf: cell("Refund of")
            )
        }
    }

    func journal(_ query: String) async throws -> String { try await get("/books.journal?" + query).text }

    /// Returns the summary and both exports.
    func everything(_ query: String) async throws -> [String] {
        try await [get("/books?" + query).text, get("/books.csv?" + query).text, journal(query)]
    }

    func lines(of payout: SandboxPayout) async throws -> [PaidLine] {
        try await items("/gateway-payouts/\(payout.id)/lines").map {
            PaidLine(kind: $0["kind"].string, gross: $0["gross"].int ?? 0, fee: $0["fee"].int ?? 0)
        }
    }
}

/// A line of a gateway's payout.
struct PaidLine: Equatable {
    let kind: String?
    let gross: Int
    let fee: Int
}

/// A row of `books.csv`.
struct JournalRow: Equatable {
    var bookedOn = ""
    var date = ""
    var kind = ""
    var debit = ""
    var credit = ""
    var amount = ""
    var cause = ""
    var method = ""
    var reference = ""
    var gatewayID = ""
    var refundOf = ""
}

import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// Pins what the main journeys and pages cost the store. A gift or sale follows one that is not measured, because a
/// cause's first also creates shared rows.
@Suite struct CostBudgetTests {
    @Test func journeysCostWhatTheTableSays() async throws {
        var sections = try await CostScene.run(hasCards: true) { try await Self.giveByCard(&$0) }
        sections += try await CostScene.run { try await Self.giveFromWallet(&$0) }
        sections += try await CostScene.run { try await Self.buyTicket(&$0) }
        sections += try await CostScene.run { try await Self.importGifts(&$0) }
        sections += try await CostScene.run { try await Self.openPages(&$0) }
        guard let report = try ExpectedText("costs.txt").difference(from: sections.joined(separator: "\n")) else {
            return
        }
        Issue.record("\(report)")
    }

    @Test func theForwardingPageAndTheThanksReadNoKeyTwice() async throws {
        try await CheckoutScene.run { scene in
            let browser = Browser(scene.client.client)
            let form = try await browser.open("/causes/\(scene.event)").form()
            let typed = ["name": "Vera Verity", "email": "vera@example.org", "amount": "3"]
            let path = try await browser.send(form, typed).address
            let session = try require(scene.sessions.last)
            func expectNoRepeats(_ address: String) async throws {
                var seen: Set<[UInt8]> = []
                for trip in try await scene.server.backend.trips({ _ = try await browser.open(address) }) {
                    guard case .read(let keys) = trip else { continue }
                    expectAll(keys, "\(address)") { seen.insert($0).inserted }
                }
                expect(!seen.isEmpty)
            }
            try await expectNoRepeats(path)
            scene.world.pay(session: session.id, at: scene.now)
            try await requireComparison(scene.callBack(session), ==, 200)
            try await expectNoRepeats(path)
        }
    }

    /// The cause's page, its form, the forwarding page, the gateway's callback, and the return to the thanks.
    private static func giveByCard(_ scene: inout CostScene) async throws {
        let world = scene.world
        let gateway = CheckoutScene(
            server: world.server,
            world: scene.sandbox,
            client: world.client,
            organizer: world.tess,
            payer: world.tess,
            event: world.event,
            currency: "USD"
        )
        for (guest, name) in [("ugo", nil), ("vera", "a guest's card gift")] as [(String, String?)] {
            try await scene.measure(name) {
                let browser = Browser(CostScene.UncachedClient(server: world.server))
                // The page's own values are random, and so is the length of the visit number that they yield.
                let nonce = String(repeating: guest, count: 8)
                let typed = [
                    "name": "\(guest) verity", "email": "\(guest)@example.org", "amount": "3", "attempt": nonce,
                    "guest": nonce,
                ]
                _ = try await browser.send(browser.open("/causes/\(world.event)").form(), typed)
                let session = try require(gateway.sessions.last)
                gateway.world.pay(session: session.id, at: gateway.now)
                try await requireComparison(gateway.callBack(session), ==, 200)
                let path = session.parameters.successURL.drop { $0 != "/" }.dropFirst(2).drop { $0 != "/" }
                let thanks = try await browser.open(String(path))
                expectContains(thanks.text, "Your $3 has arrived")
            }
        }
        expectEqual(world.mails("donation-receipt").count, 2)
    }

    private static func giveFromWallet(_ scene: inout CostScene) async throws {
        let world = scene.world
        let ugo = try await donor("ugo", world)
        let vera = try await donor("vera", world)
        let gift = walletGift(to: world.event)
        let gifts: [(TestUser, String?)] = [
            (ugo, nil), (vera, "a first wallet gift"), (vera, "a repeated wallet gift"),
        ]
        for (number, (user, name)) in gifts.enumerated() {
            try await scene.measure(name) { try await post("/v1/donations", gift, number, as: user, world) }
        }
        expectEqual(world.mails("donation-receipt").count, 3)
    }

    /// A reservation, and its payment from the wallet.
    private static func buyTicket(_ scene: inout CostScene) async throws {
        let world = scene.world
        let seat = #"{"name": "Seat", "price": 1200}"#
        let type = try await post("/v1/events/\(world.event)/ticket-types", seat, 0, as: world.tess, world)
        let places = #"{"eventId": "\#(world.event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 1}]}"#
        for (username, name) in [("ugo", nil), ("vera", "a ticket sale")] as [(String, String?)] {
            let buyer = try await donor(username, world)
            try await scene.measure(name) {
                let id = try await post("/v1/reservations", places, 1, as: buyer, world)
                try await post(
                    "/v1/reservations/\(id)/payment",
                    #"{"source": {"type": "wallet"}}"#,
                    2,
                    as: buyer,
                    world
                )
            }
        }
        expectEqual(world.mails("tickets").count, 2)
    }

    private static func importGifts(_ scene: inout CostScene) async throws {
        let world = scene.world
        let rows = (0..<200).map { "Ada Lovelace \($0 % 100),ada\($0 % 100)@example.org,\($0 + 1),2024-01-15" }
        var path = "/v1/imports/"
        try await scene.measure("the upload of 200 gifts from 100 new donors") {
            let preview = try await world.upload((["Name,Email,Amount,Date"] + rows).joined(separator: "\n").utf8)
            path += try require(preview.json["id"].string, "\(preview.text)")
        }
        try await scene.measure("the import of that file") {
            let begun = try await world.post(path + "/confirm")
            expectEqual(begun.status, 202, "\(begun.text)")
        }
        try await expectEqual(world.offline(), 2_010_000)
    }

    /// The organization has a cause with three donors, and a dinner with one ticket type. The pages' caches are empty.
    private static func openPages(_ scene: inout CostScene) async throws {
        let world = scene.world
        let details = """
            {"name": "A dinner", "currency": "USD", "organizationId": "\(world.organization)", \
            "startsAt": "2027-05-01T19:00:00Z"}
            """
        let dinner = try await post("/v1/events", details, 0, as: world.tess, world)
        let seat = #"{"name": "Seat", "price": 1200}"#
        try await post("/v1/events/\(dinner)/ticket-types", seat, 1, as: world.tess, world)
        for name in ["ugo", "vera", "walter"] {
            let user = try await donor(name, world)
            try await post("/v1/donations", walletGift(to: world.event), 1, as: user, world)
        }

        let visitor = Browser(CostScene.UncachedClient(server: world.server))
        try await scene.measurePage("the start page", at: "/", in: visitor, showing: "A well")
        try await scene.measurePage("a cause's page", at: "/causes/\(world.event)", in: visitor, showing: "A well")
        try await scene.measurePage("an event's page", at: "/events/\(dinner)", in: visitor, showing: "Seat")

        let organizer = Browser(CostScene.UncachedClient(server: world.server))
        let form = try await organizer.open("/sign-in").form()
        _ = try await organizer.send(form, ["username": world.tess.username, "password": world.tess.password])
        let summary = "/organize/\(world.event)"
        try await scene.measurePage("an organizer's summary", at: summary, in: organizer, showing: "Gifts per day")
        let donors = "/organizations/\(world.organization)/donors"
        try await scene.measurePage("the list of donors", at: donors, in: organizer, showing: "Name of vera")
    }

    private static func walletGift(to event: String) -> String {
        """
        {"allocations": [{"eventId": "\(event)", "amount": 300}], "currency": "USD", "source": {"type": "wallet"}}
        """
    }

    /// Returns a user with a confirmed address and money in their wallet.
    private static func donor(_ name: String, _ world: DonorScene) async throws -> TestUser {
        let user = try await world.client.user(name)
        let id = try require(UserID(user.id))
        try await world.server.users.accounts.confirm(FoldedAddress("\(name)@example.org"), of: id)
        let topUp = #"{"amount": 5000, "currency": "USD", "source": "tok_ok"}"#
        try await post("/v1/wallet/top-ups", topUp, 0, as: user, world)
        return user
    }

    /// Sends a request that must succeed, with an idempotency key as long as a UUID. Returns the id in its response.
    @discardableResult
    private static func post(
        _ path: String,
        _ body: String,
        _ number: Int,
        as user: TestUser,
        _ world: DonorScene
    ) async throws -> String {
        let response = try await world.post(path, body, key: String(repeating: "\(number)", count: 36), as: user)
        try requireComparison(response.status, <, 300, "\(path): \(response.text)")
        return response.json["id"].string ?? ""
    }
}

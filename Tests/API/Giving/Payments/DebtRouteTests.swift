import Domain
import DomainHarness
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APIStore
@testable import APITestSupport
@testable import DomainCore

extension Platform {
    /// Has the bank take back a user's newest payment, and runs the jobs that follow.
    fileprivate func chargeBack(_ user: UserID, at world: SandboxWorld) async throws {
        let payment = try require(try await payments.history(of: user, PageRequest()).items.first).record
        try await disputes.heard(ofDispute: require(world.dispute(payment.intent ?? "")))
        try await work.workers.drain()
    }
}

/// Debts and the payouts that they affect, as clients see them.
@Suite struct DebtRouteTests {
    private let world = SandboxWorld()
    private static let payout = #"{"from": "gifts", "amount": 300, "bankAccount": "DE02120300000000202051"}"#

    @Test func aDebtIsShownToItsOwnerAndWrittenOffByAnAdmin() async throws {
        let server = try await TestServer.withOperators(sandbox: world)
        try await server.testAsOperators { client async throws in
            let event = try await client.event()
            _ = try await client.topUp(100_000, key: "t")
            _ = try await client.give([(event, 1)], key: "g")
            try await server.platform.chargeBack(OperatorClient.Person.donor.id, at: world)
            let balance = try await client.send(.get, "/v1/wallet").json["balances"].array?.first
            expectEqual(balance?["amount"].int, 0)
            expectEqual(balance?["debt"].int, 1)
            let debt = try await client.send(.get, "/v1/debts", as: .admin).json["items"].array?.first
            expectEqual(debt?["userId"].string, "7")
            expectEqual(debt?["amount"].int, 1)
            let writeOff = "/v1/users/7/debt/write-off"
            let vague = try await client.send(.post, writeOff, as: .admin, body: #"{"reason": "Gone"}"#)
            expectEqual(vague.status, 422)
            expectEqual(vague.json["errors"].array?.first?["pointer"].string, "/currency")
            let body = #"{"currency": "USD", "reason": "Gone"}"#
            let done = try await client.send(.post, writeOff, as: .admin, body: body)
            expectEqual(done.status, 201)
            expectEqual(done.json["amount"].int, 1)
            expectEqual(done.json["createdBy"].string, "1")
            try await expectEqual(client.send(.get, done.headers[.location] ?? "", as: .admin).status, 200)
            try await expectEqual(client.send(.post, writeOff, as: .admin, body: body).code, "no-debt")
            try await expectEqual(client.send(.get, "/v1/debts", as: .admin).json["items"].array?.count, 0)
            try await expectEqual(
                client.send(.get, "/v1/debts/settlements", as: .admin).json["items"].array,
                [done.json]
            )
            let entry = try await client.send(.get, "/v1/wallet/entries").json["items"].array?.first
            expectEqual(entry?["label"].string, "write-off")
            try await expectEqual(client.send(.post, "/v1/verify", as: .admin).json["holds"], .bool(true))
        }
    }

    @Test func aFlaggedPayoutWarnsAdminsAndNeedsAnOverride() async throws {
        let server = try await TestServer.withOperators(sandbox: world)
        try await server.testAsOperators { client async throws in
            let event = try await client.event()
            _ = try await client.topUp(1_000, key: "t")
            _ = try await client.give([(event, 300)], key: "g")
            let made = try await client.send(
                .post,
                "/v1/events/\(event)/payouts",
                as: .organizer,
                key: "p",
                body: Self.payout
            )
            let payout = try require(made.headers[.location])
            try await server.platform.chargeBack(OperatorClient.Person.donor.id, at: world)
            let queued = try await client.send(.get, "/v1/payouts?status=requested", as: .admin).json["items"].array?
                .first
            expectEqual(queued?["requestedBy"].string, "90")
            expectEqual(queued?["needsOverride"], .bool(true))
            expectEqual(queued?["warnings"].array?.contains { $0["code"].string == "override-needed" }, true)
            try await expectEqual(client.send(.get, payout, as: .organizer).json["warnings"].array, [])
            try await expectEqual(client.send(.post, payout + "/approve", as: .admin).code, "override-needed")
            let approved = try await client.send(.post, payout + "/approve", as: .admin, body: #"{"override": true}"#)
            expectEqual(approved.json["status"].string, "approved")
            expectEqual(approved.json["overriddenBy"].string, "1")
            try await expectEqual(client.send(.get, "/v1/payouts?status=requested", as: .admin).json["items"].array, [])
            let paid = try await client.send(.post, payout + "/pay", as: .admin, body: #"{"bankReference": "B-1"}"#)
            expectEqual(paid.json["status"].string, "paid")
        }
    }

    @Test func pagesShowDebtsAndWarnBeforeACancellation() async throws {
        let server = try await TestServer(sandbox: world)
        try await server.test { client async throws in
            let organizer = try await client.user("organizer")
            let buyer = try await client.user("ada")
            func post(_ uri: String, _ body: String, as user: TestUser) async throws -> String {
                let answer = try await client.send(
                    .post,
                    uri,
                    [.authorization: user.authorization, .idempotencyKey: uri],
                    body: body
                )
                expectComparison(answer.status, <, 300, "\(uri): \(answer.text)")
                return answer.json["id"].string ?? ""
            }
            func signIn(_ user: TestUser) async throws -> Browser {
                try await Browser(client.client, as: user)
            }
            let event = try await post("/v1/events", #"{"name": "Run", "currency": "USD"}"#, as: organizer)
            let type = try await post(
                "/v1/events/\(event)/ticket-types",
                #"{"name": "A", "price": 1200}"#,
                as: organizer
            )
            _ = try await post(
                "/v1/wallet/top-ups",
                #"{"amount": 2000, "currency": "USD", "source": "tok_ok"}"#,
                as: buyer
            )
            let places = #"{"eventId": "\#(event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 1}]}"#
            let held = try await post("/v1/reservations", places, as: buyer)
            _ = try await post("/v1/reservations/\(held)/payment", #"{"source": {"type": "wallet"}}"#, as: buyer)
            _ = try await post("/v1/events/\(event)/close", "{}", as: organizer)

            let scene = try await signIn(organizer)
            let guest = try await signIn(buyer)
            let form = try await scene.open("/organize/\(event)/money").form()
            let mistyped = try await scene.send(
                form,
                ["amount": "12", "from": "sales", "bankAccount": "DE02120300000000202015"]
            )
            expectEqual(mistyped.status, 422)
            expectContains(mistyped.text, "This IBAN has a typing error.")
            let asked = try await scene.send(
                form,
                ["amount": "12", "from": "sales", "bankAccount": "de02120300000000202051"]
            )
            expectContains(asked.text, "DE02 1203 0000 0000 2020 51")
            let queued = try require(try await client.send(.get, "/v1/payouts").json["items"].array?.first)
            expectEqual(queued["requestedByName"].string, "organizer")
            expectEqual(queued["eventName"].string, "Run")
            let warning = try await scene.open("/organize/\(event)/end").text
            expectContains(warning, "Requested payouts of ticket money")
            let payout = "/v1/payouts/\(queued["id"].string ?? "")"
            try await expectEqual(client.send(.post, payout + "/approve").status, 200)
            try await expectEqual(client.send(.post, payout + "/pay", body: #"{"bankReference": "B-1"}"#).status, 200)

            try await server.platform.chargeBack(require(UserID(buyer.id)), at: world)
            expect(try await guest.open("/me/wallet").text.contains("You owe $12.00"))
            let ending = try await scene.open("/organize/\(event)/end")
            expectContains(ending.text, "If you cancel, this event will owe $12.00")
            _ = try await scene.send(ending.form(), ["step": "cancel"])
            try await server.runJobs()
            expect(try await scene.open("/organize/\(event)/money").text.contains("This event owes $12.00"))
            expect(try await !guest.open("/me/wallet").text.contains("You owe"))
            expect(try await guest.open("/reservations/\(held)").text.contains("The event has been cancelled"))
            try await expectEqual(
                client.send(.get, "/v1/events/\(event)/balance", as: organizer).json["debt"].int,
                1_200
            )
            func notified(_ user: TestUser) async throws -> String {
                try await client.send(.get, "/v1/notifications", as: user).text
            }
            expect(try await notified(buyer).contains("tickets-cancelled"))
            for type in ["payout-requested", "payout-paid"] { expect(try await notified(organizer).contains(type)) }
        }
    }

    @Test(arguments: [
        ("DE02120300000000202051", "DE02 1203 0000 0000 2020 51"),
        ("IBAN: gb82 west 1234\u{A0}5698 7654 32", "GB82 WEST 1234 5698 7654 32"),
        ("SA03-8000-0000-6080-1016-7519", "SA03 8000 0000 6080 1016 7519"),
    ])
    func anIBANIsAcceptedAsPeopleTypeIt(typed: String, clean: String) { expectEqual(IBAN.read(typed), .valid(clean)) }

    @Test(arguments: [
        "DE02120300000000202015", "DE0212030000000020205", "DEO2120300000000202051", "DW02120300000000202051",
        "DE02120300000000202051 BIC BYLADEM1001", "DE02 1203 0000 0000 2020 5é",
    ])
    func aMistypedIBANIsRefused(typed: String) {
        guard case .invalid = IBAN.read(typed) else { return expect(Bool(false), "\(IBAN.read(typed))") }
    }

    @Test(arguments: [
        "Chase, routing 021000021, account 123456789", "Deutsche Bank 12030000 202051", "12-34-56 12345678", "é",
    ])
    func otherAccountsAreLeftAsTheyAre(typed: String) { expectEqual(IBAN.read(typed), .other) }
}

import Domain
import DomainHarness
import HTTPTypes
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct SaleTests {
    private static let byInvoice = #""payment": "invoice", "company": "Acme Ltd", "email": "\#(GuestScene.address)""#
    private static let card = #"{"source": \#(GuestScene.card)}"#

    private static func cheque(_ amount: Int, more: String = "") -> String {
        #"{"method": "cheque", "date": "2020-01-01", "amount": \#(amount)\#(more)}"#
    }

    @Test func everyTotalHasTheMoneyOfAllMethods() async throws {
        try await DinnerScene.run { scene in
            let online = try await scene.buy(scene.seat, 2, as: scene.base.visit())
            try await scene.must(.post, online.path + "/refunds", #"{"amount": 1000}"#)
            try await scene.add("Bea", scene.table, DinnerScene.cheque)
            let returned = try await scene.add("Carl", scene.seat, DinnerScene.cheque)
            try await scene.must(
                .post,
                scene.event + "/offline-sales/\(returned.id)/return",
                #"{"date": "2020-01-02"}"#
            )
            let sponsor = try await scene.add("Vera", scene.table, Self.byInvoice)
            try await scene.must(.post, sponsor.path + "/offline-payment", Self.cheque(40_000))
            let income = 23_000 + 100_001 + 40_000
            let due = 60_001

            let sales = try await scene.items(scene.event + "/sales")
            func sum(_ rows: [ReadJSON], _ member: String) -> Int {
                rows.reduce(0) { $0 + ($1[member]["amount"].int ?? 0) }
            }
            expectEqual(sum(sales, "paid") - sum(sales, "returned"), income)
            expectEqual(sum(sales, "due"), due)
            try await expectEqual(sum(scene.get(scene.event + "/analytics")["days"].array ?? [], "totalSales"), income)
            try await expectEqual(
                sum(scene.get(scene.organization + "/dashboard")["events"].array ?? [], "totalSales"),
                income
            )
            let organization = try await scene.get(scene.organization)["id"].string ?? ""
            let query = "select sum(paid) - sum(paidBack), sum(due) from tickets group by currency"
            let rows = try await scene.must(
                .post,
                "/v1/queries",
                #"{"query": "\#(query)", "organizationId": "\#(organization)"}"#
            )
            expectEqual(rows.json["rows"], .array([.array([.int(income), .int(due)])]), "\(rows.text)")
            let overview = try await scene.browser().open("/organize/\(scene.id)").text
            expectContains(overview, "$1,630.01")
            expectContains(overview, "$600.01")
        }
    }

    @Test func anUnpaidOrderIsPaidInPartsAndABouncedChequeIsDueAgain() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Vera", scene.table, Self.byInvoice)
            let payments = party.path + "/offline-payment"
            expectEqual(party.tickets.count, 10)
            try await expectEqual(scene.send(.post, payments, Self.cheque(100_002)).status, 422)
            try await scene.must(.post, payments, Self.cheque(1))
            try await expectEqual(scene.send(.get, party.path + "/receipt").code, "not-paid")
            try await scene.must(.post, payments, Self.cheque(100_000))
            try await expectEqual(scene.documents("receipts"), [ListedDocument(number: "R-000001", status: "valid")])
            expect(try await scene.items(scene.event + "/sales?unpaid=true").isEmpty)

            let second = try require(
                try await scene.get(party.path + "/sale")["offlinePayments"].array?.last?["id"].string
            )
            try await scene.must(.post, scene.event + "/offline-sales/\(second)/void")
            try await expectEqual(
                scene.items(scene.event + "/sales?unpaid=true").map { $0["due"]["amount"].int },
                [100_000]
            )
            try await expectEqual(
                scene.documents("receipts"),
                [ListedDocument(number: "R-000001", status: "cancelled")]
            )

            try await scene.must(.post, payments, Self.cheque(89_999, more: #", "final": true"#))
            try await expectEqual(scene.get(party.path + "/sale")["price"]["amount"].int, 90_000)
            try await expectEqual(
                scene.documents("receipts"),
                [
                    ListedDocument(number: "R-000002", status: "valid"),
                    ListedDocument(number: "R-000001", status: "replaced"),
                ]
            )
            try await expectEqual(
                scene.documents("ticket-invoices"),
                [
                    ListedDocument(number: "INV-000002", status: "valid"),
                    ListedDocument(number: "INV-000001", status: "replaced"),
                ]
            )
            try await expectEqual(scene.balance("undeposited"), 90_000)
        }
    }

    @Test func aCardTurnsAnUnpaidOrderIntoAnOrdinarySale() async throws {
        try await DinnerScene.run { scene in
            // Bank details need a second factor that is a day old.
            let owner = scene.base.organizer
            let codes = try await scene.base.server.enroll(owner, through: scene.base.client)
            scene.base.server.backend.advance(by: .seconds(86_401))
            let login = ["username": owner.username, "password": owner.password, "code": codes[0]]
            let session = try await scene.base.client.post("/v1/sessions", strings: login).json
            try await scene.must(
                .put,
                scene.organization + "/receipt-settings",
                #"{"bankDetails": "Sort code 12-34-56"}"#,
                as: require(session["accessToken"].string)
            )
            let party = try await scene.add("Vera", scene.table, Self.byInvoice)
            let request = try require(try await scene.base.mails().first { $0.contains("not paid yet") })
            for text in ["Pay $1,000.01", "Sort code 12-34-56", "INV-000001"] { expectContains(request, text) }
            let token = try await scene.base.token(of: scene.base.link(to: party.id))
            try await expectEqual(scene.send(.post, party.path + "/refunds", "{}", as: token).code, "not-refundable")
            let declined = #"{"source": {"type": "card", "token": "\#(SandboxCard.declined.rawValue)"}}"#
            try await expectEqual(
                scene.send(.post, party.path + "/payment", declined, as: token).code,
                "payment-declined"
            )

            let paid = try await scene.must(.post, party.path + "/payment", Self.card, as: token)
            try expectEqual(DinnerScene.Party(paid).tickets, party.tickets)
            expectEqual(paid.json["total"]["amount"].int, 100_001)
            try await expectEqual(scene.send(.post, party.path + "/payment", Self.card, as: token).code, "already-paid")
            try await expectEqual(scene.documents("receipts"), [ListedDocument(number: "R-000001", status: "valid")])
            try await expectEqual(scene.must(.post, party.path + "/refunds", "{}").json["amount"].int, 100_001)
            try await expectEqual(
                scene.documents("ticket-invoices"),
                [ListedDocument(number: "INV-000001", status: "cancelled")]
            )
        }
    }

    @Test func aCardThatPaysForACancelledOrderIsRefunded() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Vera", scene.seat, Self.byInvoice)
            let token = try await scene.base.token(of: scene.base.link(to: party.id))
            let checkout = #"{"source": \#(CheckoutScene.checkout)}"#
            try await expectEqual(scene.send(.post, party.path + "/payment", checkout, as: token).status, 202)
            try await scene.must(.post, party.path + "/refunds", "{}")
            let session = try require(scene.base.world.sessions(at: scene.base.now).last)
            scene.base.world.pay(session: session.id, at: scene.base.now)
            try await scene.wait(hours: 1)
            try await expectEqual(scene.get(party.path + "/sale")["paid"]["amount"].int, 0)
            let charge = try require(scene.base.world.charges().first)
            let refunds = scene.base.world.with { $0.refunds(of: charge.id, at: scene.base.now) }
            expectEqual(refunds.map(\.amount), [12_000])
        }
    }

    @Test func staffAreNotifiedOnceForEachDueDateAndTheTicketsStayValid() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Vera", scene.seat, Self.byInvoice)
            func notices() async throws -> Int {
                try await scene.base.mails(to: "olga@example.org").count { $0.contains("still owes $120") }
            }
            for _ in 0..<2 { try await scene.wait(hours: 15 * 24) }
            try await expectEqual(notices(), 1)
            let later = Instant(milliseconds: UInt64(scene.base.now) + 86_400_000)
            let browser = try await scene.browser()
            let form = try await browser.open("/organize/\(scene.id)/sales/\(party.id)/reminder").form()
            let page = try await browser.send(form, ["payBy": "\(NamedTimeZone.utc.localTime(at: later))"])
            expectContains(page.text, "Unpaid")
            try await scene.wait(hours: 25)
            try await expectEqual(notices(), 2)
            try await expectEqual(scene.available(), 23)
        }
    }

    @Test func aCorrectionCancelsTheInvoiceAndTakesTheNextNumber() async throws {
        try await DinnerScene.run { scene in
            let token = try await scene.base.visit()
            let party = try await scene.buy(scene.seat, as: token)
            try await expectEqual(scene.send(.get, party.path + "/invoice", as: token).status, 404)
            for company in ["Acne", "Acme", "Acme"] {
                try await scene.must(.put, party.path + "/billing", #"{"company": "\#(company)"}"#, as: token)
            }
            try await expectEqual(
                scene.documents("ticket-invoices"),
                [
                    ListedDocument(number: "INV-000002", status: "valid"),
                    ListedDocument(number: "INV-000001", status: "replaced"),
                ]
            )
            try await scene.must(.get, party.path + "/invoice", as: token).pdfText
                .expect(has: "INV-000002", "Acme", "120.00", "has been paid", "INV-000001")
            try await scene.must(.get, party.path + "/receipt", as: token).pdfText
                .expect(has: "1 × Seat", "120.00", lacks: "Value received")
            var codes: [String?] = []
            for number in 3...6 {
                codes.append(
                    try await scene.send(.put, party.path + "/billing", #"{"company": "\#(number)"}"#, as: token).code
                )
            }
            expectEqual(codes, [nil, nil, nil, "limit-reached"])
        }
    }

    @Test(arguments: ["link", "invoice"])
    func anOrderThatIsNeverPaidRefillsTheBlock(payment: String) async throws {
        try await DinnerScene.run { scene in
            let details = #"{"name": "Gold", "price": 250000, "admits": 10, "quantity": 1, "blocked": 1}"#
            let gold = try await scene.make(scene.event + "/ticket-types", details)
            let party = try await scene.add(
                "Vera",
                gold,
                #""payment": "\#(payment)", "email": "\#(GuestScene.address)""#
            )
            if payment == "invoice" { try await scene.must(.post, party.path + "/refunds", "{}") }
            try await scene.wait(hours: 15 * 24)
            try await expectEqual(
                scene.reserve(gold, as: scene.base.visit("Mallory", "m@example.org")).code,
                "sold-out"
            )
            try await expectEqual(scene.available(), 14)
        }
    }

    @Test func oneNetworkCannotHoldAllTicketsButCanBuyThemAll() async throws {
        try await DinnerScene.run { scene in
            let details = #"{"name": "Bench", "price": 1000, "quantity": 12, "maxPerUser": 4}"#
            let type = try await scene.make(scene.event + "/ticket-types", details)
            for number in 1...3 {
                let token = try await scene.base.visit("Guest", "guest\(number)@example.org")
                let held = try DinnerScene.Party(await scene.reserve(type, 4, as: token))
                let refused = try await scene.reserve(type, 4, as: scene.base.visit("Other", "other@example.org"))
                expectEqual(refused.code, number < 3 ? "too-many-unconfirmed" : "sold-out")
                try await scene.must(.post, held.path + "/payment", Self.card, as: token)
            }
        }
    }

    @Test func staffAreNotifiedOnceWhenTheirQuotaDelaysTickets() async throws {
        try await DinnerScene.run { scene in
            for number in 1...23 {
                try await scene.add("Guest", scene.seat, #""payment": "free", "email": "guest\#(number)@example.org""#)
            }
            let notices = try await scene.base.mails(to: "olga@example.org").filter { $0.contains("your email quota") }
            expectEqual(notices.count, 1)
            expectContains(notices.joined(), "confirm your email address")
            let page = try await scene.browser().open("/organize/\(scene.id)/guests/new")
            expectContains(page.text, "are delayed")
        }
    }
}

extension DinnerScene {
    /// Returns the numbers and states of the organization's receipts or invoices, after their jobs have run.
    fileprivate func documents(_ kind: String) async throws -> [ListedDocument] {
        try await base.runJobs()
        return try await items(organization + "/" + kind).map {
            ListedDocument(number: $0["number"].string, status: $0["status"].string)
        }
    }
}

private struct ListedDocument: Equatable {
    let number: String?
    let status: String?
}

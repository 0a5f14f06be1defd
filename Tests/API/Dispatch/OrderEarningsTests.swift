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
@testable import APITestSupport

/// An order costs 100.00 plus 20.00 tax, of which the associate earns 85.00.
@Suite struct OrderEarningsTests {
    private static let received = #"{"received": true}"#
    private static let denied = #"{"received": false}"#
    private static let tenth = #"{"amount": 1200}"#

    @Test func anInvoiceIsNumberedInTheYearOfTheSellersTimeZone() async throws {
        try await DispatchScene.run(sandbox: SandboxWorld()) { api in
            var profile = OrganizationProfile()
            profile.timeZone = "Pacific/Auckland"
            let key = OrganizationProfile.key(try require(OrganizationID(String(api.sellerID))))
            let services = api.server.platform.services
            _ = try await services.database.transact { [profile] in $0.put(profile, at: key) }
            let order = try await api.billedOrder()
            let year = services.now.utcDay.year
            let eve = try require(Instant("\(year)-12-31T15:00:00Z"))
            api.server.backend.advance(by: .milliseconds(eve.milliseconds - services.now.milliseconds))
            try await api.post(order + "/payment", as: api.rita, #"{"source": {"type": "card", "token": "tok_ok"}}"#)
            try await expectEqual(
                api.list("number", api.organization + "/invoices", as: api.mia),
                ["\(year + 1)-000001"]
            )
        }
    }

    // MARK: Refunds after a payout

    @Test func theSitesCharityRefundsAfterAPayoutAndLeavesADebt() async throws {
        try await DispatchScene.run(sandbox: SandboxWorld()) { api in
            try await api.giveSiteToSeller()
            let order = try await api.cardOrder()
            try await api.pay(payout: api.requestEarnings())
            try await expectEqual(api.post(order + "/refunds", as: api.mia, Self.tenth).status, 201)
            try await expectEqual(api.refundAsAdmin(order, Self.tenth).status, 201)
            try await expectEqual(api.earnings(of: api.alan), -1_700)
            try await expectEqual(api.client.send(.get, "/v1/debts").json["items"].array?.first?["amount"].int, 1_700)

            let writeOff = #"{"currency": "USD", "reason": "Our mistake"}"#
            _ = try await api.client.send(.post, "/v1/users/\(api.alan.id)/debt/write-off", body: writeOff)
            try await api.runJobs()
            expect(try await api.list("kind", "/v1/notifications", as: api.alan).contains("earnings-debt-settled"))
        }
    }

    @Test func theSitesCharityRefundsAnOrderOfAnErasedAssociate() async throws {
        try await DispatchScene.run(sandbox: SandboxWorld()) { api in
            try await api.giveSiteToSeller()
            let order = try await api.cardOrder()
            try await api.pay(payout: api.requestEarnings())
            try await expectComparison(api.client.send(.delete, "/v1/users/\(api.alan.id)").status, <, 300)
            try await api.runJobs()
            try await expectEqual(api.post(order + "/refunds", as: api.mia).status, 201)
            try await api.runJobs()
            try await expectEqual(api.client.send(.get, "/v1/debts").json["items"].array?.first?["amount"].int, 8_500)
        }
    }

    @Test(arguments: [false, true])
    func aRefundOfTheSitesCharityVoidsOnlyTheUncoveredPayout(inDashboard: Bool) async throws {
        let sandbox = SandboxWorld()
        try await DispatchScene.run(sandbox: sandbox) { api in
            try await api.giveSiteToSeller()
            let order = try await api.cardOrder()
            for amount in [7_650, 850] { _ = try await api.requestEarnings(amount) }
            if inDashboard {
                let now = Int64(api.server.backend.estimatedNow.milliseconds)
                let charge = try require(sandbox.charges(at: now).first)
                let refund = try require(sandbox.refundInDashboard(charge.id, amount: 1_200, at: now))
                try await api.server.platform.refunds.heard(ofRefund: refund)
            } else {
                try await expectEqual(api.post(order + "/refunds", as: api.mia, Self.tenth).status, 201)
            }
            try await expectEqual(
                api.list("status", "/v1/associates/me/payouts", as: api.alan),
                ["cancelled", "requested"]
            )
            try await expectEqual(api.earnings(of: api.alan), 0)
        }
    }

    @Test(arguments: [false, true])
    func anyOtherSellerIsRefusedWithAdvice(siteHasCharity: Bool) async throws {
        try await DispatchScene.run(sandbox: SandboxWorld()) { api in
            let order = try await api.cardOrder()
            if siteHasCharity {
                let other = try await api.post("/v1/organizations", as: api.rita, #"{"name": "River Homes"}"#)
                try await api.client.configure("site.organization", "\"\(other.json["id"].string ?? "")\"")
            }
            _ = try await api.requestEarnings()
            let refused = try await api.post(order + "/refunds", as: api.mia, Self.tenth)
            expectEqual(refused.code, "insufficient-funds")
            expectContains(refused.text, "cancel an open payout")
            let admin = try await api.refundAsAdmin(order, Self.tenth)
            expectEqual(admin.status, 403)
            expectContains(admin.text, "dashboard")
        }
    }

    // MARK: Cash

    @Test(arguments: [false, true])
    func theAssociateOfTheSitesCharityOwesForDisputedCash(withdrawsDenial: Bool) async throws {
        try await DispatchScene.run { api in
            try await api.giveSiteToSeller()
            let order = try await api.billedOrder()
            try await api.post(order + "/cash", as: api.alan, Self.denied)
            let (user, button) = withdrawsDenial ? ("alan", "I have received the cash") : ("mia", "helper’s balance")
            try await api.pageText(String(order.dropFirst("/v1".count)), as: user).expect(has: button)
            let closed = try await api.post(order + "/cash", as: withdrawsDenial ? api.alan : api.mia, Self.received)
                .json
            expectEqual(closed["status"].string, "closed")
            expectNil(closed["payment"]["guarantorId"].string)
            try await expectEqual(api.earnings(of: api.alan), -3_500)
            try await expectEqual(api.earnings(of: api.mia), 0)
        }
    }

    @Test func aGuarantorFindsTheDebtInTheMenu() async throws {
        try await DispatchScene.run { api in
            try await api.closeWithGuarantor(api.billedOrder(), api.mia)
            try await api.pageText("/me", as: "mia").expect(has: "Earnings")
            try await api.pageText("/associate/money", as: "mia").expect(has: "You owe $35.00", "Tax collected in cash")
        }
    }

    @Test func aCallerIsTheBuyerAndCanBeRefunded() async throws {
        try await DispatchScene.run { api in
            try await api.request(api.service(), by: api.mia, #", "callerName": "Edith Marsh""#)
            let accepted = try await api.post(api.offer(to: api.alan) + "/accept", as: api.alan)
            let order = "/v1/orders/" + (try require(accepted.json["id"].string))
            let code = #"{"code": "\#(try await api.get(order, as: api.mia).json["code"].string ?? "")"}"#
            for step in ["/arrive", "/start"] { try await api.post(order + step, as: api.mia, code) }
            try await api.post(order + "/stop", as: api.mia)
            try await expectEqual(api.post(order + "/cash", as: api.alan, Self.received).status, 200)
            let refund = try await api.post(order + "/refunds", as: api.mia).json
            expectEqual(refund["creditNote"]["buyer"]["name"].string, "Edith Marsh")
            try await api.runJobs()
            expect(try await !api.list("kind", "/v1/notifications", as: api.mia).contains("refund"))
        }
    }

    // MARK: Net figures

    @Test func theOrderAndTheEntriesAgreeAfterEachReversal() async throws {
        let sandbox = SandboxWorld()
        try await DispatchScene.run(sandbox: sandbox) { api in
            let order = try await api.cardOrder()
            func check(_ settlement: String, earnings: Int) async throws {
                let found = try await api.get(order, as: api.alan).json
                expectEqual(found["payment"]["settlement"].string, settlement)
                expectEqual(found["netBill"]["earnings"].int, earnings)
                expectEqual(found["bill"]["earnings"].int, 8_500)
                try await expectEqual(api.earnings(of: api.alan), earnings)
                let entries = try await api.get("/v1/associates/me/entries", as: api.alan).json["items"].array ?? []
                expectEqual(entries.compactMap { $0["amount"].int }.reduce(0, +), earnings)
                expectAll(entries) { $0["orderId"] == found["id"] }
            }
            try await check("paid", earnings: 8_500)
            try await api.post(order + "/refunds", as: api.mia, Self.tenth)
            try await check("partly-refunded", earnings: 7_650)

            let now = Int64(api.server.backend.estimatedNow.milliseconds)
            let disputes = api.server.platform.registry[Disputes.self]
            let charge = try require(sandbox.charges(at: now).first)
            let dispute = try require(sandbox.dispute(charge.id, amount: 10_800, at: now))
            try await disputes.heard(ofDispute: dispute)
            try await check("charged-back", earnings: 0)
            sandbox.win(dispute: dispute, at: now)
            try await disputes.heard(ofDispute: dispute)
            try await check("partly-refunded", earnings: 7_650)
            try await api.post(order + "/refunds", as: api.mia)
            try await check("refunded", earnings: 0)

            expect(try await !api.get(order, as: api.rita).text.contains("earnings"))
            try await api.pageText("/associate/money", as: "alan")
                .expect(has: "Cheer", "+$100.00", "Refund: commission", "Chargeback reversed: payment without tax")
        }
    }

    @Test func aReportThatWasQueuedAtLevelSixKeepsItsColumns() async throws {
        try await DispatchScene.run { api in
            try await api.server.migrate("queued-order-report-of-level-6")
            func text(ofReport id: String?) async throws -> String {
                try await api.runJobs()
                return try await api.get("/v1/reports/\(id ?? "")/file", as: api.mia).pdfText
            }
            try await expectEqual(
                api.get(api.organization + "/order-tax", as: api.mia).json["items"][0]["amount"].int,
                2_000
            )
            let earlier = try await api.list("id", "/v1/reports?organizationId=\(api.sellerID)", as: api.mia).first
            try await text(ofReport: earlier).expect(has: "Total tax: 20.00", lacks: "net tax")
            let body = #"{"organizationId": "\#(api.sellerID)", "format": "pdf", "report": "orders"}"#
            let later = try await api.post("/v1/reports", as: api.mia, body).json["id"].string
            try await text(ofReport: later).expect(has: "Total net tax: 20.00")
        }
    }

    @Test func decisionsAboutMoneyAreInTheActivityLog() async throws {
        try await DispatchScene.run { api in
            try await api.giveSiteToSeller()
            let first = try await api.billedOrder()
            try await api.post(first + "/correct", as: api.mia, #"{"price": 9000, "reason": "Slow"}"#)
            for _ in 0..<2 { try await api.post(first + "/waive", as: api.mia, #"{"reason": "Gift"}"#) }
            let second = try await api.billedOrder()
            for user in [api.alan, api.mia] { try await api.post(second + "/cash", as: user, Self.denied) }
            try await api.post(second + "/cash", as: api.mia, Self.received)
            try await api.post(second + "/refunds", as: api.mia, Self.tenth)
            let actions = try await api.list("action", api.organization + "/activity", as: api.mia)
            let expected = ["refunded", "cash-confirmed", "cash-denied", "waived", "corrected"].map { "order-" + $0 }
            expectEqual(actions.filter { $0.hasPrefix("order-") }, expected)
        }
    }
}

extension DispatchScene {
    fileprivate func billedOrder() async throws -> String {
        try await finishedOrder(service(#", "baseFee": 10000, "taxBasisPoints": 2000"#), minutes: 1)
    }

    fileprivate func cardOrder() async throws -> String {
        let order = try await billedOrder()
        let paid = try await post(order + "/payment", as: rita, #"{"source": {"type": "card", "token": "tok_ok"}}"#)
        try requireComparison(paid.status, ==, 200, "\(paid.text)")
        return order
    }

    /// Returns the path of the payout.
    fileprivate func requestEarnings(_ amount: Int = 8_500) async throws -> String {
        let body = #"{"amount": \#(amount), "currency": "USD", "bankAccount": "DE02 1203"}"#
        let response = try await post("/v1/associates/me/payouts", as: alan, body)
        return try require(response.headers[.location], "\(response.text)")
    }

    fileprivate func pay(payout: String) async throws {
        for (step, body) in [("/approve", "{}"), ("/pay", #"{"bankReference": "R1"}"#)] {
            let response = try await client.send(.post, payout + step, body: body)
            try requireComparison(response.status, ==, 200, "\(response.text)")
        }
    }

    fileprivate func refundAsAdmin(_ order: String, _ body: String) async throws -> APIResponse {
        try await client.send(.post, order + "/refunds", [.idempotencyKey: "admin"], body: body)
    }

    fileprivate func earnings(of user: TestUser) async throws -> Int {
        let id = try require(UserID(user.id))
        let snapshot = try await server.platform.services.database.snapshot()
        return Int(try await snapshot.associateBalances(of: id).first?.amount ?? 0)
    }

    fileprivate func pageText(_ path: String, as name: String) async throws -> String {
        try await browser(name).open(path).text
    }
}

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
@testable import APITestSupport

@Suite struct OrderBookTests {
    private let march = TreasurerScene.march
    private let april = TreasurerScene.april

    @Test func aCardOrderHasIncomeTaxAndFeesAndNothingUnassigned() async throws {
        try await SellerScene.run { scene in
            let treasurer = scene.treasurer
            try await treasurer.ownSite()
            try await scene.sell()
            try await scene.payOut(8_500)
            let payout = try treasurer.runPayoutSchedule()
            for _ in 0..<2 { try await treasurer.reconcile() }

            let expected = [
                "assets:bank": "33.80 USD", "expenses:fees": "1.20 USD", "income:commission": "-15.00 USD",
                "liabilities:tax": "-20.00 USD",
            ]
            try await expectEqual(Hledger.balances(treasurer.journal(march)), expected)
            let rows = try await treasurer.rows(march, "Debit", "Credit", "Amount", "Method", "Reference")
            expectContains(
                rows,
                JournalRow(
                    debit: "online",
                    credit: "helpers",
                    amount: "100.00",
                    method: "card",
                    reference: "2031-000001"
                )
            )
            expectNotContains("\(rows)", "unassigned")

            let browser = try await scene.browser()
            let books = "/organizations/\(treasurer.organization)/books"
            try await browser.open(books).text.expect(has: "Owed to helpers", "Tax owed on orders", "Net income $13.80")
            let page = try await browser.open("\(books)/payouts/\(payout.id)").text
            expectContains(page, "chargebacks and fees $118.80")
            expectNotContains(page, "top-ups")
        }
    }

    @Test(arguments: [false, true]) func aQueryHasTheOrdersThatNobodyHasBookedYet(isReport: Bool) async throws {
        try await SellerScene.run { scene in
            try await scene.treasurer.ownSite()
            try await scene.sell()
            let query = "select sum(net) from books where currency = 'USD' and kind = 'order' and asset = 'online'"
            let treasurer = scene.treasurer
            let members = #""organizationId": "\#(treasurer.organization)", "query": "\#(query)""#
            let result: APIResponse
            if isReport {
                let report = try await treasurer.create("/v1/reports", #"{\#(members), "format": "json"}"#)
                try await treasurer.runDelayedJobs()
                result = try await treasurer.client.send(.get, "/v1/reports/\(report)/file", as: treasurer.owner)
            } else {
                result = try await treasurer.post("/v1/queries", "{\(members)}")
            }
            expectEqual(result.json["rows"].array?.first?.array?.first?.int, 12_000, "\(result.text)")
        }
    }

    @Test func tipsDiscountsRefundsAndChargebacksAreBooked() async throws {
        try await SellerScene.run { scene in
            try await scene.treasurer.ownSite()
            let code = """
                {"code": "TEN", "organizationId": "\(scene.treasurer.organization)", "currency": "USD", \
                "amountOff": 1000, "budget": 1000}
                """
            try await scene.administer("/v1/dispatch/promo-codes", code)
            let tipped = #"{"source": {"type": "card", "token": "tok_ok"}, "tip": 1200}"#
            try await scene.refund(6_000, of: scene.sell(tipped, #", "promoCode": "TEN""#))
            let half = ["online": 6_000, "helpers": -4_850, "tax": -900, "commission": -750, "discounts": 500]
            try await expectEqual(scene.balances(), half)

            let dispute = try await scene.chargeBack(6_000)
            try await expectEqual(scene.balances().keys.sorted(), ["fees", "online"])
            scene.treasurer.sandbox.win(dispute: dispute, at: scene.treasurer.now)
            try await scene.treasurer.reconcile()
            let held = try require(scene.treasurer.gatewayBalances["USD"])
            try await expectEqual(scene.balances(), half.merging(["online": held, "fees": 6_000 - held]) { $1 })
        }
    }

    @Test func cashWalletsRepaymentsAndWriteOffsNeedNoReconciliation() async throws {
        try await SellerScene.run { scene in
            let alan = scene.api.alan
            let ten = #"{"amount": 1000, "currency": "USD"}"#
            try await scene.treasurer.ownSite()
            let order = try await scene.sellForCash()
            try await expectEqual(scene.balances(), ["helpers": 3_500, "tax": -2_000, "commission": -1_500])
            try await scene.topUp(1_000, of: alan)
            try await scene.treasurer.create("/v1/associates/me/repayments", ten, as: alan)
            let repaid = #"{"amount": 1000, "currency": "USD", "reason": "By transfer"}"#
            try await scene.administer("/v1/users/\(alan.id)/debt/repayment", repaid)
            try await scene.administer("/v1/users/\(alan.id)/debt/write-off", #"{"currency": "USD", "reason": "Ill"}"#)
            try await expectEqual(scene.balances()["adjustments"], 1_500)
            try await scene.refund(12_000, of: order)
            try await expectEqual(scene.balances(), ["online": 1_000, "bank": 1_000, "helpers": -2_000])

            try await scene.topUp(12_000, of: scene.api.rita)
            try await scene.sell(#"{"source": {"type": "wallet"}}"#)
            try await scene.requestPayout(500)
            try await scene.treasurer.close("2031-03", early: true)
            try await expectEqual(scene.balances(april), ["online": 13_000, "helpers": -10_500])
        }
    }

    @Test func aConvertedOrderLeavesNothingUnassigned() async throws {
        try await SellerScene.run { scene in
            try await scene.treasurer.ownSite()
            scene.treasurer.sandbox.perform(.convert(currency: "USD", to: "EUR", rate: 870_000))
            try await scene.sell()
            try await scene.chargeBack(6_000)
            try await expectEqual(
                scene.balances().keys.sorted(),
                ["commission", "conversions", "fees", "helpers", "tax"]
            )
            try await expectEqual(scene.balances(in: "EUR").keys.sorted(), ["conversions", "online"])
        }
    }

    @Test func earlierOrdersAreReclassifiedOnceInTheFirstOpenMonth() async throws {
        try await SellerScene.run { scene in
            let treasurer = scene.treasurer
            // The sandbox gets the history that the stored rows have.
            try await treasurer.ownSite()
            try await scene.refund(3_000, of: scene.sell())
            try await scene.chargeBack(3_000)
            try await scene.sellForCash()
            try await scene.payOut(500)
            let held = try require(treasurer.gatewayBalances["USD"])
            try await treasurer.advance(to: "2031-05-10T15:00:00Z")
            try await scene.sell()

            try treasurer.server.load("orders-of-level-6")
            try await expectEqual(scene.balances(), ["online": held, "unassigned": -held])
            let closed = try await treasurer.everything(march)
            try await Backfills(treasurer.services.database, capabilities: Capabilities.all).complete()
            try await expectEqual(treasurer.everything(march), closed)
            // Reading a closed month has booked nothing.
            expect(try await !treasurer.services.database.snapshot().unbookedOrderMovements().batch.isEmpty)
            let reclassified = [
                "online": held, "unassigned": held, "fees": 6_000 - held, "commission": -2_250, "tax": -3_000,
                "helpers": -250, "bank": -500,
            ]
            let may = ["online": held + 11_880, "fees": 120, "commission": -1_500, "tax": -2_000, "helpers": -8_750]
            for _ in 0..<2 {
                try await expectEqual(treasurer.everything(march), closed)
                try await expectEqual(scene.balances(april), reclassified)
                try await expectEqual(scene.balances("from=2031-05-01"), may)
                try await expectEqual(
                    scene.tax(),
                    [MonthlyTax(month: "2031-03", amount: 3_000), MonthlyTax(month: "2031-05", amount: 2_000)]
                )
                try await treasurer.reconcile()
                // As on a node that repeats the scans.
                _ = try await treasurer.services.database.transact { $0.delete(Backfill.orderMovements.stateKey) }
                try await Backfills(treasurer.services.database, capabilities: Capabilities.all).complete()
            }
            let both = try await treasurer.journal(march) + treasurer.journal(april)
            try expectEqual(Hledger.balances(both, "unassigned", "equity"), [:])
        }
    }

    @Test func aPlatformShowsEachSellersTaxAndBooksOrdersOnceItIsACharitys() async throws {
        try await SellerScene.run { scene in
            let treasurer = scene.treasurer
            try await treasurer.put("/profile", CharityScene.profile)
            // It is still March in New York.
            try await treasurer.advance(to: "2031-04-01T02:00:00Z")
            let order = try await scene.sell()
            try await scene.sellForCash()
            try await treasurer.advance(to: "2031-04-02T15:00:00Z")
            try await scene.refund(600, of: order)
            try await scene.chargeBack(1_200)
            expect(try await scene.balances().isEmpty)
            try await expectEqual(
                scene.tax(),
                [MonthlyTax(month: "2031-03", amount: 4_000), MonthlyTax(month: "2031-04", amount: -300)]
            )
            expect(try await treasurer.items("/order-tax?year=2030").isEmpty)
            let others = "/v1/organizations/\(scene.api.rita.id)/order-tax"
            expect(try await scene.api.list("month", others, as: scene.api.rita).isEmpty)
            let all = try await scene.api.client.send(.get, "/v1/dispatch/order-tax").json["items"].array ?? []
            expectEqual(all.map { $0["organizationName"].string }, ["Helping Hands", "Helping Hands"])
            try await scene.browser().open("/dispatch/\(treasurer.organization)/tax").text.expect(
                has: "March $40.00",
                "Total $37.00"
            )

            try await treasurer.ownSite()
            try await treasurer.reconcile()
            let balances = try await scene.balances("from=2031-03-01&to=2031-04-30")
            expectEqual(balances["tax"], -3_700)
            expectNil(balances["unassigned"])
        }
    }

    @Test func theLinesOfAnotherSellersOrderNameThatSeller() async throws {
        try await SellerScene.run { scene in
            var charity = scene.treasurer
            charity.organization = try await charity.create("/v1/organizations", #"{"name": "River Homes"}"#)
            try await scene.sellForCash()
            try await charity.ownSite()
            let rows = try await charity.rows(march, "Kind", "Reference")
            expectContains(
                rows,
                JournalRow(kind: "tax", reference: "2031-000001 of seller " + scene.treasurer.organization)
            )
        }
    }

    @Test func verificationFindsAMissingMovement() async throws {
        try await SellerScene.run { scene in
            let database = scene.treasurer.services.database
            try await scene.sellForCash()
            let waiting = try await database.snapshot().unbookedOrderMovements().batch
            let tax = try require(waiting.first { $0.part == .cashTax })
            _ = try await database.transact { try await $0.remove(tax) }
            try await expectEqual(scene.treasurer.breaches().count, 2)
            _ = try await database.transact { try await $0.insert(tax) }
        }
    }
}

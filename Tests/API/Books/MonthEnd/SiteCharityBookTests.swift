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

@Suite struct SiteCharityBookTests {
    private let march = TreasurerScene.march
    private let april = TreasurerScene.april

    @Test func theGatewaysPayoutsAndFeesAreInTheBooks() async throws {
        try await TreasurerScene.run { scene in
            let usd = try require(Currency("USD"))
            try await scene.ownSite()
            try await scene.give(10_000)
            scene.sandbox.perform(.chargeFee(currency: "USD", amount: 200), at: scene.now)
            let payout = try scene.runPayoutSchedule(isReconciled: false)
            try await scene.give(5_000)
            let failed = try require(scene.sandbox.payOut(usd, amount: 1_000, at: scene.now))
            scene.sandbox.perform(.failPayout(failed), at: scene.now)
            for _ in 0..<2 { try await scene.reconcile() }

            let expected = [
                "assets:bank": "97.00 USD", "assets:online": "49.50 USD", "expenses:fees": "3.50 USD",
                "income:gifts": "-150.00 USD",
            ]
            try await expectEqual(Hledger.balances(scene.journal(march)), expected)
            expectEqual(scene.sandbox.balance(usd, at: scene.now), 4_950)
            try await expectContains(
                scene.rows(march, "Debit", "Amount", "Gateway ID"),
                JournalRow(debit: "bank", amount: "97.00", gatewayID: payout.id)
            )
            try await expectContains(
                scene.accounts("payout=" + failed),
                AccountSums(name: "online", opening: 0, debits: 16_000, credits: 11_050)
            )
        }
    }

    @Test func heldByStripeIsItsBalancePlusPayoutsOnTheirWay() async throws {
        try await TreasurerScene.run { scene in
            let day: Int64 = 86_400_000
            try await scene.ownSite()
            scene.sandbox.perform(.set(.delays(.init(pending: 2 * day, arrival: 3 * day))))
            scene.sandbox.perform(.receiveOtherIncome(currency: "USD", amount: 50_000), at: scene.now)
            try await scene.runDelayedJobs()
            try await scene.give(10_000)
            scene.sandbox.perform(.receiveOtherIncome(currency: "USD", amount: 20_000), at: scene.now)
            scene.sandbox.refundInDashboard(scene.lastIntent, amount: 3_000, at: scene.now)
            scene.sandbox.perform(.reserve(currency: "USD", amount: 700), at: scene.now)
            try await scene.advance(to: "2031-03-30T15:00:00Z")
            try await scene.give(5_000)
            let payout = try scene.runPayoutSchedule()
            for _ in 0..<2 { try await scene.reconcile() }

            expectEqual(payout.amount, 75_500)
            expectEqual(scene.gatewayBalances, ["USD": 4_950])
            let expected = [
                "assets:online": "804.50 USD", "equity:opening": "-495.00 USD", "expenses:fees": "3.50 USD",
                "income:gifts": "-150.00 USD", "income:otherIncome": "-170.00 USD",
                "liabilities:unassigned": "7.00 USD",
            ]
            try await expectEqual(Hledger.balances(scene.journal(march)), expected)
            try await expectEqual(scene.balances(of: "online", april), scene.gatewayBalances)
        }
    }

    @Test func aConvertedGiftIsHeldInTheGatewaysCurrency() async throws {
        try await TreasurerScene.run { scene in
            try await scene.ownSite()
            scene.sandbox.perform(.convert(currency: "USD", to: "EUR", rate: 870_000))
            try await scene.refund(2_000, of: scene.give(10_055))
            for _ in 0..<2 { try await scene.reconcile() }
            expectEqual(scene.gatewayBalances, ["EUR": 6_921])
            try await expectEqual(scene.balances(of: "online", march), scene.gatewayBalances)
            try await expectEqual(scene.balances(of: "conversions", march), ["EUR": -6_921, "USD": 7_955])
            try await expectEqual(scene.balances(of: "unassigned", march), [:])
        }
    }

    @Test func aWalletsMoneyIsUnassignedUntilItIsGiven() async throws {
        try await TreasurerScene.run { scene in
            try await scene.create("/v1/wallet/top-ups", #"{"amount": 5000, "currency": "USD", "source": "tok_ok"}"#)
            try await scene.ownSite()
            _ = try scene.runPayoutSchedule()
            try await scene.reconcile()
            try await expectEqual(scene.balances(of: "unassigned", march), ["USD": -4_950])
            let gift = """
                {"allocations": [{"eventId": "\(scene.event)", "amount": 2000}], "currency": "USD", \
                "source": {"type": "wallet"}}
                """
            try await scene.create("/v1/donations", gift)
            try await scene.reconcile()
            try await expectEqual(scene.balances(of: "unassigned", march), ["USD": -2_950])
            try await expectEqual(scene.balances(of: "online", march), [:])
        }
    }

    @Test func overlappingRunsAddEarlierIncomeOnceAndLeaveClosedMonthsAlone() async throws {
        try await TreasurerScene.run { scene in
            // The sandbox gets the history that the stored rows have.
            try await scene.create("/v1/wallet/top-ups", #"{"amount": 5000, "currency": "USD", "source": "tok_ok"}"#)
            try await scene.ownSite()
            for _ in 0..<30 {
                scene.sandbox.perform(.receiveOtherIncome(currency: "USD", amount: 1_000), at: scene.now)
            }
            _ = try scene.runPayoutSchedule()
            try scene.server.load("other-income-of-level-5")
            let closed = try await scene.everything(march)
            try await expectEqual(scene.balances(of: "online", april), ["USD": -34_650])

            try await Backfills(scene.services.database, capabilities: Capabilities.all).complete()
            await withTaskGroup { group in
                for _ in 0..<3 { group.addTask { _ = try? await scene.server.platform.reconciliation.run() } }
            }
            try await expectEqual(scene.everything(march), closed)
            try await expectEqual(scene.balances(of: "otherIncome", april), ["USD": -30_000])
            try await expectEqual(scene.balances(of: "online", april), [:])
        }
    }

    @Test func closedMonthsGetOneAdjustmentThatNetsPayoutsRecordedByHand() async throws {
        try await TreasurerScene.run { scene in
            for amount in [10_000, 20_000] {
                try await scene.give(amount)
                _ = try scene.runPayoutSchedule()
            }
            try await scene.payOut(9_900, reference: "TR-1")
            try await scene.reconcile()
            try await scene.advance(to: "2031-04-03T15:00:00Z")
            try await scene.close("2031-03")
            let closed = try await scene.everything(march)
            try await scene.give(3_000)
            _ = try scene.runPayoutSchedule()
            try await scene.payOut(2_000, reference: "TR-2")

            try await scene.ownSite()
            for _ in 0..<2 { try await scene.reconcile() }
            try await expectEqual(scene.everything(march), closed)
            let rows = try await scene.rows(april, "Booked on", "Debit", "Credit", "Amount", "Reference")
            expectEqual(
                rows.filter { $0.reference.contains("closed") },
                [
                    JournalRow(
                        bookedOn: "2031-04-01",
                        debit: "bank",
                        credit: "online",
                        amount: "198.00",
                        reference: "Adjustment for closed months"
                    )
                ]
            )
            let both = try await scene.journal(march) + scene.journal(april)
            try expectEqual(Hledger.balances(both, "assets"), ["assets:bank": "326.70 USD"])
        }
    }
}

extension TreasurerScene {
    var gatewayBalances: [String: Int] {
        sandbox.with { $0.balance(at: now) }.reduce(into: [:]) { $0[$1.currency] = Int($1.amount) }
    }

    /// Returns the closing balances that are not zero, by currency.
    fileprivate func balances(of account: String, _ query: String) async throws -> [String: Int] {
        let accounts = try await get("/books?" + query).json["accounts"].array ?? []
        return accounts.filter { $0["account"].string == account && $0["closing"].int != 0 }
            .reduce(into: [:]) { $0[$1["currency"].string ?? ""] = $1["closing"].int }
    }

    func ownSite() async throws { try await client.configure("site.organization", "\"\(organization)\"") }
}

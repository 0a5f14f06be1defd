import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APIPlatform
@testable import APITestSupport

@Suite struct SiteCharityBookTests {
    private let march = TreasurerScene.march
    private let april = TreasurerScene.april

    @Test func theGatewaysPayoutsAndFeesAreInTheBooks() async throws {
        try await TreasurerScene.run { scene in
            let usd = try #require(Currency("USD"))
            try await scene.ownSite()
            try await scene.give(10_000)
            scene.sandbox.perform(.chargeFee(currency: "USD", amount: 200), at: scene.now)
            let payout = try scene.runPayoutSchedule(isReconciled: false)
            try await scene.give(5_000)
            let failed = try #require(scene.sandbox.payOut(usd, amount: 1_000, at: scene.now))
            scene.sandbox.perform(.failPayout(failed), at: scene.now)
            for _ in 0..<2 { try await scene.reconcile() }

            let expected = [
                "assets:bank": "97.00 USD", "assets:online": "49.50 USD", "expenses:fees": "3.50 USD",
                "income:gifts": "-150.00 USD",
            ]
            expect(try await Hledger.balances(scene.journal(march)) == expected)
            #expect(scene.sandbox.balance(usd, at: scene.now) == 4_950)
            expect(try await scene.rows(march, "Debit", "Amount", "Gateway ID").contains("bank 97.00 \(payout.id)"))
            expect(try await scene.accounts("payout=" + failed).contains("online 0 16000 11050"))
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
            expect(try await scene.everything(march) == closed)
            let rows = try await scene.rows(april, "Booked on", "Debit", "Credit", "Amount", "Reference")
            #expect(
                rows.filter { $0.contains("closed") } == ["2031-04-01 bank online 198.00 Adjustment for closed months"]
            )
            let both = try await scene.journal(march) + scene.journal(april)
            expect(try Hledger.balances(both, "assets") == ["assets:bank": "326.70 USD"])
        }
    }
}

extension TreasurerScene {
    fileprivate func ownSite() async throws { try await client.configure("site.organization", "\"\(organization)\"") }
}

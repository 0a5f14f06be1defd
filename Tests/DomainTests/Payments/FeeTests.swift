import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainPayments

@Suite struct FeeTests {
    private let platform = PaymentFixture.withFees()

    private func convert() throws {
        platform.world.convert(TestDomain.usd, to: try require(Currency("EUR")), rate: 1.25)
    }

    @Test func thePayableAmountIsWhatTheGatewayNets() async throws {
        let event = try await platform.event()
        try await platform.refund(platform.give([(event, 15_000)]), .init(event: event, amount: 1_000))
        try await platform.give([(event, 2_000)])
        let dispute = try await platform.chargeBack()
        platform.world.lose(dispute: dispute)
        try await platform.hear(dispute)
        try await expectEqual(platform.payable(of: event), 12_330)
        expectEqual(platform.world.balance(TestDomain.usd), 12_330)
        try await expectEqual(platform.raised(by: event), 14_000)
        try await expectEqual(platform.balance(of: event).gifts.received, 17_000)
        try await expectEqual(platform.balance(of: .gatewayFees), 0)
        try await expectEqual(platform.breaches(), [])
    }

    @Test(arguments: ["recipient", "platform"], [false, true])
    func standaloneFeesAreAnIncidentIfCausesShouldBearThem(bearer: String, areStandalone: Bool) async throws {
        platform.setBearer(bearer)
        platform.world.perform(.set(.standaloneFees(areStandalone)))
        try await platform.give([(platform.event(), 10_000)])
        platform.world.perform(.chargeFee(currency: "USD", amount: 300))
        try await expectEqual(platform.breaches(), [])
        let expected = areStandalone && bearer == "recipient" ? ["gateway-fees"] : []
        await expectEqual(platform.payments.incidents.open().map(\.name), expected)
    }

    @Test func aCoveredFeeLeavesTheCauseTheIntendedAmountEvenBeforeItIsDeducted() async throws {
        let event = try await platform.event()
        try await platform.give([(event, 10_101)])
        try await expectEqual(platform.requestPayout(10_001, of: event, key: "more").refusal, "insufficient-funds")
        try await platform.payOut(10_000, of: event)
        try await expectEqual(platform.breaches(), [])
        try await expectEqual(platform.funds(of: event), 0)
    }

    @Test func theLargestRemaindersGetTheOddUnits() async throws {
        var parts: [(EventID, Int64)] = []
        for index in 0..<Gift.allocationsLimit { parts.append((try await platform.event(), index < 50 ? 140 : 160)) }
        try await platform.give(parts)
        try await expectEqual(platform.breaches(), [])
        for (event, amount) in parts { try await expectEqual(platform.fees(of: event), amount == 140 ? 1 : 2) }
    }

    @Test func theFeesOfTheLargestGiftsFitIntoTransactions() async throws {
        try convert()
        for _ in 0..<10 {
            var parts: [(EventID, Int64)] = []
            for _ in 0..<Gift.allocationsLimit { parts.append((try await platform.event(), 100)) }
            try await platform.give(parts)
        }
        _ = try await platform.node.registry[Reconciliation.self].run()
        let dispute = try await platform.chargeBack()
        try await expectEqual(platform.balance(of: .gatewayFees), 1_000 + 1_200)
        platform.world.win(dispute: dispute)
        try await platform.hear(dispute)
        try await expectEqual(platform.balance(of: .gatewayFees), 1_000)
    }

    @Test(arguments: [["platform", "recipient"], ["recipient", "platform"]])
    func theBearerIsFixedWhenThePaymentBegins(bearers: [String]) async throws {
        let event = try await platform.event()
        platform.setBearer(bearers[0])
        try await platform.give([(event, 10_000)], from: "tok_late")
        try await expectEqual(platform.lastPayment().status, .processing)
        platform.setBearer(bearers[1])
        try await platform.runJobs(after: .seconds(60))
        try await expectEqual(platform.payable(of: event), bearers[0] == "recipient" ? 9_900 : 10_000)
    }

    @Test func thePlatformBearsTheFeesOfTopUps() async throws {
        let event = try await platform.event()
        try await platform.topUp(10_000)
        try await platform.give([(event, 10_000)], from: nil)
        try await expectEqual(platform.breaches(), [])
        try await expectEqual(platform.payable(of: event), 10_000)
        try await expectEqual(platform.balance(of: .gatewayFees), -100)
    }

    @Test func moneyWaitsForItsFeeWhichIsConvertedAtThePaymentsRate() async throws {
        let event = try await platform.event()
        try convert()
        try await platform.give([(event, 10_000)])
        try await platform.runJobs()
        try await expectEqual(platform.balance(of: event).gifts.awaitingFees, 10_000)
        try await expectEqual(platform.requestPayout(1, of: event, key: "early").refusal, "insufficient-funds")
        platform.world.convert(TestDomain.usd, to: try require(Currency("EUR")), rate: 2)
        try await platform.chargeBack(1_000)
        try await expectEqual(platform.breaches(), [])
        try await expectEqual(platform.fees(of: event), 100 + 1_200)
        try await expectEqual(platform.payable(of: event), 7_700)
    }

    @Test func anUnknownFeeDelaysAnOpenPayoutWithoutVoidingIt() async throws {
        let event = try await platform.event()
        try await platform.give([(event, 10_000)])
        let payout = try await platform.requestPayout(5_000, of: event, key: "payout")
        try convert()
        try await platform.give([(event, 10_000)])
        try await platform.chargeBack()
        try await expectEqual(platform.decide(payout, .approve), "payout-uncovered")
        try await expectEqual(platform.breaches(), [])
        try await expectEqual(platform.decide(payout, .approve), "approved")
    }

    @Test func aFeeThatIsNotReportedWithinADayIsZeroUntilItIs() async throws {
        let event = try await platform.event()
        try convert()
        try await platform.give([(event, 10_000)])
        try await platform.runJobs(after: .seconds(86_500))
        try await platform.payOut(10_000, of: event)
        try await expectEqual(platform.breaches(), [])
        try await expectEqual(platform.listedDebts(), [.event(event): 100])
    }

    @Test func aDebtOfFeesBlocksNoRefundAndFlagsNoWallet() async throws {
        let event = try await platform.event()
        let other = try await platform.event()
        try await platform.topUp(5_000)
        let gifts = [try await platform.give([(event, 10_000)]), try await platform.give([(event, 5_000)], from: nil)]
        try await platform.runJobs()
        for gift in gifts { try await expectEqual(platform.refund(gift).status, 201) }
        try await expectEqual(platform.listedDebts(), [.event(event): 100])
        try await platform.give([(other, 5_000)], from: nil)
        let payout = try await platform.payout(platform.requestPayout(5_000, of: other, key: "other"))
        try await expectEqual(platform.payouts.review(payout).warnings.map(\.reason), ["event-debt"])
        try await platform.settle(.event(event), key: "off")
        expect(try await platform.payouts.review(payout).warnings.isEmpty)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aRefundOverdrawsByNoMoreThanTheFees() async throws {
        let event = try await platform.event()
        let gift = try await platform.give([(event, 10_000)])
        try await platform.runJobs()
        try await platform.payOut(1, of: event)
        try await expectEqual(platform.refund(gift).refusal, "insufficient-funds")
        try await expectEqual(platform.refund(gift, .init(event: event, amount: 9_999)).status, 201)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aReturnedFeeReversesItsWriteOff() async throws {
        let event = try await platform.event()
        try await platform.give([(event, 1_000)])
        let dispute = try await platform.chargeBack()
        try await expectEqual(platform.funds(of: event), -1_510)
        try await platform.settle(.event(event), key: "off")
        platform.world.win(dispute: dispute)
        try await platform.hear(dispute)
        try await expectEqual(platform.funds(of: event), 990)
        try await expectEqual(platform.balance(of: .disputeLoss), 0)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func manyLateFeesOverdrawAnEventTogether() async throws {
        let event = try await platform.event()
        try convert()
        for _ in 0..<6 {
            try await platform.refund(platform.give([(event, 10_000)]), .init(event: event, amount: 9_950))
        }
        try await expectEqual(platform.breaches(), [])
        for _ in 0..<3 { try await platform.runJobs(after: .seconds(60)) }
        try await expectEqual(platform.listedDebts(), [.event(event): 300])
    }

    @Test func verifyFindsAFeeThatWasNotMoved() async throws {
        let event = try await platform.event()
        try await platform.give([(event, 10_000)])
        let old = try await platform.lastPayment()
        var payment = old
        payment.fees?.shares[0].deducted = 100
        _ = try await platform.services.database.transact { try await $0.save(payment, replacing: old) }
        let breaches = try await Verification(platform.services.database).run().breaches
        expectEqual(breaches.map(\.rule).sorted(), ["event-funds", "fees", "fees"])
    }
}

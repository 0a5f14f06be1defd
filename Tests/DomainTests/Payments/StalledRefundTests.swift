import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

/// Refunds that the operator's account holds up. Each is reported, and reaches the card once.
@Suite struct StalledRefundTests {
    private let platform = CardFixture()
    private var world: SandboxWorld { platform.world }

    /// Refunds a part of a gift, so that the gateway would accept a second refund.
    private func refund(while change: SandboxConditions.Change) async throws {
        let event = try await platform.money.cause()
        let id = try require(try await platform.give([(event, 10_000)], key: "g").ids.first)
        world.perform(.set(change))
        try await platform.refund(id, [(event, 3_000)], key: "r")
    }

    private func passAnHour() async throws {
        platform.model.advance(by: .seconds(3_600))
        try await platform.runJobsEachSecond(for: 2)
    }

    private func incidents() async -> [String] { await platform.payments.incidents.open().map(\.name) }

    private func expectArrival() async throws {
        try await passAnHour()
        expectEqual(world.charges().map(\.refunded), [3_000])
        try await expectEqual(platform.gatewayRefunds().last?.status, .succeeded)
        try await expectEqual(platform.wallet(), 0)
        let report = try await Reconciliation(
            platform.services,
            payments: platform.payments,
            refunds: platform.refunds,
            disputes: platform.disputes
        ).run()
        expectEmpty(report.differences)
        expectEqual(report.totals.waitingCount, 0)
        try await expectEqual(platform.breaches(), [])
    }

    @Test(arguments: 0...2) func aRefundWaitsForFundsAndIsRepeated(failures: Int) async throws {
        try await refund(while: .lacksFunds(true))
        for _ in 0..<failures {
            world.perform(.expireRefunds)
            try await platform.callBack()
            try await passAnHour()
        }
        await expectEqual(incidents(), ["refund-funds"])
        try await expectEqual(platform.gatewayRefunds().count, failures + 1)
        world.perform(.topUp(currency: "USD", amount: 5_000))
        try await platform.callBack()
        await expectEqual(incidents(), [])
        try await expectArrival()
    }

    @Test func anUnfundedDashboardRefundIsSentToTheCardAgain() async throws {
        try await platform.give([(platform.money.cause(), 10_000)], key: "g")
        world.perform(.set(.lacksFunds(true)))
        let id = try await platform.refundInDashboard(3_000)
        try await platform.hear(id)
        await expectEqual(incidents(), ["refund-funds"])
        world.perform(.expireRefunds)
        try await platform.hear(id)
        world.perform(.set(.lacksFunds(false)))
        try await expectArrival()
    }

    @Test func aMissingPermissionIsReported() async throws {
        try await refund(while: .denied(["refunds"]))
        await expectEqual(incidents(), ["gateway-permissions"])
        world.perform(.set(.denied([])))
        try await expectArrival()
    }

    @Test func aStoredServerErrorIsReportedAndNotBypassedWithANewKey() async throws {
        try await refund(while: .refundsFailing(true))
        world.perform(.set(.refundsFailing(false)))
        await expectEqual(incidents(), [])
        try await passAnHour()
        await expectEqual(incidents(), ["refund-delayed"])
        expect(try await platform.gatewayRefunds().isEmpty)
        world.perform(.expireErrors)
        try await expectArrival()
        await expectEqual(incidents(), [])
    }
}

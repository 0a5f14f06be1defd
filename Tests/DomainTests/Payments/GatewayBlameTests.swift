import Domain
import DomainHarness
import KVStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainPayments

@Suite struct GatewayBlameTests {
    private let platform = CardFixture()

    @Test(
        arguments: [
            (400, nil, "Your account cannot currently make live charges.", .account),
            (400, "account_invalid", "", .account),
            (403, nil, "", .account), (400, "balance_insufficient", "", .account),
            (400, "amount_too_small", "", .payer),
            (429, nil, "", .throttle), (503, nil, "", .outage),
            (400, "resource_missing", "account cannot currently", nil),
        ] as [(Int, String?, String, FailureParty?)]
    )
    func errorsHaveAParty(status: Int, code: String?, message: String, party: FailureParty?) {
        expectEqual(GatewayError(status: status, code: code, message: message).party, party)
    }

    @Test func aLostCancellationDoesNotTurnAPausedAccountIntoADecline() async throws {
        platform.world.perform(.set(.paused(true)))
        // Create, confirm, fetch, cancel.
        platform.behaviors.set([.healthy, .healthy, .healthy, .responseLost])
        try await platform.give([(platform.money.cause(), 500)], key: "g")
        try await platform.runJobsEachSecond(for: 10)
        try await expectEqual(platform.lastPayment().cause?.isAboutCard, false)
    }

    @Test(arguments: [(nil, .unavailable), ("resource_missing", .rejected)] as [(String?, DeclineCause)])
    func aRenewalCountsOnlyARejectionOfItsCard(code: String?, cause: DeclineCause) async throws {
        let money = Money(500, TestDomain.usd)
        var order = CardOrder(payer: TestDomain.donor, money: money, source: "pm_1", for: .init(.donation, id: 1))
        order.keptCard = KeptCard(method: "pm_1", customer: "cus_1")
        let payment = try await platform.payments.prepare(order)
        platform.behaviors.set([.healthy, .refusing(GatewayError(status: 400, code: code, message: "No."))])
        await expectEqual(platform.payments.advanceCharge(of: payment, timeout: .seconds(5)).cause, cause)
        await expectEqual(platform.payments.incidents.open().map(\.name), code == nil ? ["renewal-refused"] : [])
    }

    @Test(arguments: [false, true]) func anOpenPageIsPolledLessWhileCallbacksArrive(arrive: Bool) async throws {
        if arrive { await platform.payments.recordValidCallback() }
        let part = Gift.Allocation(event: try await platform.money.cause(), amount: 500)
        let gift = Gift(donor: TestDomain.donor, allocations: [part], currency: TestDomain.usd)
        let source = CardSource.checkout(returnURL: "https://example.org/")
        _ = try await platform.donations.give(gift, by: source, once: TestDomain.key("g")) { _ in
            RecordedResponse(status: 202, content: [])
        }
        platform.behaviors.set(Array(repeating: .healthy, count: 5))
        try await platform.runJobsEachSecond(for: 45)
        expectEqual(platform.behaviors.remaining, arrive ? 5 : 0)
        // Its own callback is lost.
        platform.world.pay(session: try require(platform.world.sessions().first).id)
        try await platform.runJobsEachSecond(for: 25)
        try await expectEqual(platform.lastPayment().status, .succeeded)
    }
}

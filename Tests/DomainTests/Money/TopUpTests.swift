import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainLedger
@testable import DomainPayments

@Suite struct TopUpTests {
    private let platform = TestDomain()

    @Test func aTopUpIsCreditedOnceAndReplayed() async throws {
        let first = try await platform.take(500, key: "a")
        expectEqual(first.status, 201)
        expect(!first.isReplay)
        let again = try await platform.take(500, key: "a")
        expect(again.isReplay)
        expectEqual(again.conclusion, first.conclusion)
        try await expectEqual(platform.available(), 500)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aDeclinedTopUpCreditsNothing() async throws {
        let first = try await platform.take(500, from: "tok_declined", key: "a")
        expectEqual(first.refusal, "payment-declined")
        let again = try await platform.take(500, from: "tok_declined", key: "a")
        expect(again.isReplay)
        expectEqual(again.conclusion, first.conclusion)
        try await expectEqual(platform.wallets.balances(of: TestDomain.donor), [])
        try await expectEqual(platform.wallets.entries(of: TestDomain.donor, PageRequest()).items, [])
        try await expectEqual(platform.breaches(), [])
    }

    @Test(arguments: ["tok_late", "tok_timeout", "tok_twice"])
    func aTopUpStaysProcessingUntilTheGatewayDecides(source: String) async throws {
        let first = try await platform.take(500, from: source, key: "a")
        expectEqual(first.status, 202)
        let id = TransferID(first.ids[0])
        let balance = try await platform.wallets.balances(of: TestDomain.donor)[0]
        expectEqual(balance.available.amount, 0)
        expectEqual(balance.incoming, 500)
        try await expectEqual(platform.breaches(), [])
        platform.model.advance(by: .seconds(3))
        for _ in 0..<3 {
            try await expectEqual(platform.topUps.look(at: id, of: TestDomain.donor).status, .succeeded)
        }
        try await expectEqual(platform.available(), 500)
        let again = try await platform.take(500, from: source, key: "a")
        expect(again.isReplay)
        expectEqual(again.conclusion, first.conclusion)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func pollingDoesNotSettleAnUndecidedTopUp() async throws {
        let id = TransferID(try await platform.take(500, from: "tok_late", key: "a").ids[0])
        try await expectEqual(platform.topUps.look(at: id, of: TestDomain.donor).status, .processing)
    }

    @Test func aRetryAfterACrashResumesTheSameTopUp() async throws {
        let failing = TestDomain(platform.model, gateway: StoreFailingGateway(model: platform.model))
        await expectThrows(TransactionError.unknown) { try await failing.take(500, key: "a") }
        platform.model.failures = .none
        let outcome = try await Requests(platform.services).outcome(
            caller: TestDomain.donor,
            route: "POST /v1/wallet/top-ups",
            key: "a"
        )
        guard case .begun(.some) = outcome else {
            Issue.record("the request has not begun: \(outcome)")
            return
        }
        try await expectEqual(platform.breaches(), [])
        try await expectEqual(platform.take(500, key: "a").status, 201)
        expect(try await platform.take(500, key: "a").isReplay)
        try await expectEqual(platform.available(), 500)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func amountsAndSourcesAreValidated() async throws {
        for amount in [Int64.min, -1, 0, Money.greatestAmount + 1, .max] {
            await expectThrows(DomainError.self) { try await platform.take(amount, key: "a") }
        }
        await expectThrows(DomainError.self) { try await platform.take(1, from: "tok_other", key: "a") }
        expectEmpty(platform.model.contents)
    }

    @Test func aFullClearingAccountRefusesTopUps() async throws {
        // The first top-up's id identifies the home of the clearing account.
        let id = TransferID(try await platform.take(1, key: "a").ids[0])
        let clearing = LedgerAccount.platform(.gatewayClearing, Home(namedBy: id))
        platform.model.damage(LedgerKeys.balance(of: clearing, TestDomain.usd).bytes, .counter(-.max + 5))
        let full = try await platform.take(6, key: "b")
        expectEqual(full.refusal, "balance-limit")
        expect(try await platform.take(6, key: "b").isReplay)
        try await expectEqual(platform.take(5, key: "c").status, 201)
        try await expectEqual(platform.available(), 6)
    }

    @Test func topUpsAreHiddenFromOtherUsers() async throws {
        let id = TransferID(try await platform.take(500, key: "a").ids[0])
        await expectThrows(DomainError.notFound) { try await platform.topUps.look(at: id, of: UserID(8)) }
    }

    @Test func eachCurrencyHasItsOwnBalance() async throws {
        try await platform.take(500, key: "a")
        try await platform.take(700, TestDomain.jpy, key: "b")
        let balances = try await platform.wallets.balances(of: TestDomain.donor).map(\.available)
        expectEqual(balances, [Money(700, TestDomain.jpy), Money(500, TestDomain.usd)])
    }
}

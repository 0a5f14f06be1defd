import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainPayments

extension CardFixture {
    /// One node's payment services over a shared store.
    ///
    /// - Parameter world: The account behind a live gateway, or nil for the built-in gateway.
    init(_ money: TestDomain, live world: SandboxWorld?, policy: SecurityPolicy = SecurityPolicy()) {
        world?.mode = .live
        self.init(money, world: world ?? SandboxWorld(), policy: policy, gateway: { world == nil ? nil : $0 })
    }

    @discardableResult
    fileprivate func topUp(
        _ source: String = "tok_ok",
        by user: UserID = TestDomain.donor,
        key: String
    ) async throws -> IdempotentResult {
        try await topUps.take(Money(1_000, TestDomain.usd), from: source, once: TestDomain.key(key, user)) { _ in
            RecordedResponse(status: 201, content: [])
        }
    }
}

@Suite struct LedgerIdentityTests {
    let money = TestDomain()
    let world = SandboxWorld()

    @Test func allNodesAgreeOnOneLedgerID() async throws {
        let a = CardFixture(money, live: world).payments.ledger
        let b = CardFixture(money, live: world).payments.ledger
        async let first = a.id()
        async let second = b.id()
        let id = try await first
        try await expectEqual(second, id)
        expect(try await CardFixture(money, live: nil).payments.ledger.owns(id))
        expect(try await !a.owns("another"))
        expect(try await !a.owns(nil))
        try await expectNil(a.storedMode())
    }

    @Test func theBuiltInGatewayCannotCreateMoneyOnALiveCluster() async throws {
        let live = CardFixture(money, live: world)
        let builtIn = CardFixture(money, live: nil)
        expect(await builtIn.payments.ledger.isTestMode)
        try await live.topUp(key: "a")
        await expectThrows(GatewayUnavailable.self) { try await builtIn.topUp(key: "b") }
        expect(await !builtIn.payments.ledger.isTestMode)
        try await expectEqual(money.available(), 1_000)
        // The refusal is not recorded under the key, and an earlier request is still replayed.
        try await expectEqual(live.topUp(key: "b").status, 201)
        expect(try await builtIn.topUp(key: "a").isReplay)
    }

    @Test func aLiveGatewayChargesNoCardForALedgerWithTestMoney() async throws {
        try await CardFixture(money, live: nil).topUp(key: "a")
        let live = CardFixture(money, live: world)
        await expectThrows(GatewayUnavailable.self) { try await live.topUp(key: "b") }
        expect(await live.payments.ledger.isTestMode)
        expectEmpty(world.with { $0.balance(at: 0) })
    }

    @Test func earlierDataTakesTheGatewaysModeOnlyIfItHasMoney() async throws {
        let live = CardFixture(money, live: world).payments.ledger
        try await expectNil(live.adoptEarlierData())
        try await FrozenRows("built-in-top-ups").migrate(in: money.model, money.services)
        try await expectEqual(live.adoptEarlierData(), .live)
        try await expectEqual(CardFixture(money, live: nil).payments.ledger.adoptEarlierData(), .live)
    }
}

@Suite struct CardTestingTests {
    let money = TestDomain()
    let world = SandboxWorld()

    @Test func theEleventhCardOfAUserIsRefusedOnEveryNodeUntilTheWindowPasses() async throws {
        let nodes = [CardFixture(money, live: world), CardFixture(money, live: world)]
        for number in 0..<10 {
            try await expectEqual(nodes[number % 2].topUp("tok_declined", key: "\(number)").refusal, "payment-declined")
            money.model.advance(by: .seconds(10))
        }
        let refusal = await expectThrows(TooManyDeclines.self) { try await nodes[0].topUp(key: "good") }
        expect((499...501).contains(refusal?.retryAfterSeconds ?? 0), "\(refusal?.retryAfterSeconds ?? 0)")
        try await expectEqual(nodes[0].payments.history(of: TestDomain.donor, PageRequest()).items.count, 10)
        expect(try await nodes[1].topUp("tok_declined", key: "9").isReplay)
        try await expectEqual(nodes[1].topUp(by: UserID(8), key: "good").status, 201)
        money.model.advance(by: .seconds(501))
        try await expectEqual(nodes[1].topUp(key: "good").status, 201)
    }

    @Test func anAddressIsLimited() async throws {
        var policy = SecurityPolicy()
        policy.declinesPerAddress = 3
        let node = CardFixture(money, live: world, policy: policy)
        func pay(_ source: String, by user: UInt64, from network: String) async throws -> Int? {
            try await CardTesting.$clientNetwork.withValue(network) {
                try await node.topUp(source, by: UserID(user), key: "a").status
            }
        }
        // A decline that arrives after the response counts too.
        for user: UInt64 in 1...3 { _ = try await pay("tok_late_declined", by: user, from: "192.0.2.1") }
        money.model.advance(by: .seconds(10))
        try await node.runJobs()
        try await expectEqual(pay("tok_ok", by: 4, from: "192.0.2.2"), 201)
        expectNil(try? await pay("tok_ok", by: 5, from: "192.0.2.1"))
    }

    @Test func inTestModeTheLimitsAreOffUnlessSet() {
        var policy = SecurityPolicy()
        let test = CardTesting(money.services, policy: policy, mode: .test)
        let live = CardTesting(money.services, policy: policy, mode: .live)
        expectEqual([test.perUser, test.perAddress, live.perUser, live.perAddress], [nil, nil, 10, 50])
        policy.declinesPerUser = 2
        expectEqual(CardTesting(money.services, policy: policy, mode: .test).perUser, 2)
    }

    @Test func declinesAreCountedForTheirEventAndThenDeleted() async throws {
        let node = CardFixture(money, live: world)
        let event = try await money.cause()
        let gift = Gift(
            donor: TestDomain.donor,
            allocations: [.init(event: event, amount: 500)],
            currency: TestDomain.usd
        )
        _ = try await node.donations.give(gift, from: "tok_declined", returnURL: nil, once: TestDomain.key("a")) {
            _ in
            RecordedResponse(status: 201, content: [])
        }
        func rows() async throws -> Int {
            let prefix = CardTesting.declines(of: TestDomain.donor)
            return try await money.services.database.snapshot().allRecords(DeclinedCard.self, under: prefix).count
        }
        money.model.advance(by: .seconds(1))
        try await node.runJobs()
        await expectEqual(
            node.payments.cardTesting.counts.byEvent.map { [$0.event.rawValue, UInt64($0.count)] },
            [
                [event.rawValue, 1]
            ]
        )
        try await expectEqual(rows(), 1)
        money.model.advance(by: CardTesting.window)
        try await node.runJobs()
        try await expectEqual(rows(), 0)
        try await expectEqual(money.breaches(), [])
    }

    @Test func theNumberOfEventLabelsIsBounded() async {
        let counts = DeclineCounts()
        for event: UInt64 in 1...200 { await counts.count(for: [EventID(event)], at: Instant(milliseconds: event)) }
        await expectEqual(counts.byEvent.map(\.event.rawValue), Array(151...200))
        await expectEqual(counts.total, 200)
    }
}

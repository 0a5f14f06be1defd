import Domain
import DomainHarness
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainPayments

@Suite struct GatewayBudgetTests {
    private static let source = CardSource.checkout(returnURL: "https://example.org/")
    private let node = CardFixture()
    private var world: SandboxWorld { node.world }

    private func otherNode() -> CardFixture { CardFixture(node.money, world: world) }

    private func checkout(_ user: UInt64 = 100, by topUps: TopUps? = nil) async throws -> Payment {
        let key = TestDomain.key("k", UserID(user))
        _ = try await (topUps ?? node.topUps).take(Money(500, TestDomain.usd), by: Self.source, once: key) { _ in
            RecordedResponse(status: 202, content: [])
        }
        return try require(try await node.payments.history(of: UserID(user), PageRequest()).items.first).record
    }

    @discardableResult
    private func read(
        _ payment: Payment,
        as reader: PaymentReader,
        on other: CardFixture? = nil
    ) async throws -> Payment {
        try await PaymentReader.$current.withValue(reader) {
            try await (other ?? node).payments.payment(payment.id, for: payment.payer)
        }
    }

    private func stored(_ payment: Payment) async throws -> Payment {
        try require(try await node.payments.stored(payment.id, of: payment.payer))
    }

    @discardableResult
    private func pay(_ payment: Payment) throws -> String {
        let session = try require(payment.checkout?.session)
        expect(world.pay(session: session))
        return session
    }

    @Test func aCheckoutCostsTwoCallsAndThreeCommits() async throws {
        await node.payments.recordValidCallback()
        try await node.payments.ledger.requireMatchingMode()
        let before = node.model.commits
        let payment = try await checkout()
        try await read(payment, as: .forwardingPage)
        try await node.runJobsEachSecond(for: 25)
        try pay(payment)
        try await node.callBack()
        try await expectEqual(read(payment, as: .returnPage).fee, 5)
        node.model.advance(by: .seconds(120))
        try await node.runJobsEachSecond(for: 1)
        expectEqual(world.calls, [.checkout, .settlement])
        expectEqual(node.model.commits - before, 3)
        try await expectEqual(node.breaches(), [])
    }

    @Test func theIntentsCallbackIsDroppedOnEveryNode() async throws {
        let payment = try await checkout()
        try pay(payment)
        try await otherNode().payments.heard(ofIntent: require(world.sessions().first?.intent), payment: payment.id)
        expectEqual(world.calls, [.checkout])
    }

    @Test func oneOfManyReadersCreatesTheSession() async throws {
        node.behaviors.set([.requestLost, .requestLost])
        let payment = try await checkout()
        try await read(payment, as: .forwardingPage)
        expectEqual(world.calls.count, 1)
        node.model.advance(by: .seconds(6))
        try await read(payment, as: .forwardingPage)
        // Neither a node that read the payment before that claim, nor a reload, nor the job repeats the call.
        _ = try await otherNode().payments.refresh(payment)
        try await read(payment, as: .forwardingPage, on: otherNode())
        try await node.runJobsEachSecond(for: 1)
        expectEqual(world.calls.count, 2)
        try await node.runJobsEachSecond(for: 15)
        expect(try await stored(payment).nextAction != nil)
        expectEqual(world.sessions().count, 1)
    }

    @Test func aSlowNodeDoesNotRepeatACreationWhoseClaimExpires() async throws {
        node.behaviors.set([.requestLost])
        let payment = try await checkout()
        node.model.advance(by: .seconds(6))
        let hasStalled = NIOLockedValueBox(false)
        let stallAfterTheClaim: @Sendable () async -> Void = {
            await ModelBackend.$beforeTimestamp.withValue(nil) {
                guard !hasStalled.withLockedValue({ $0 }), (try? await stored(payment))?.checkout?.claimedUntil != nil
                else { return }
                hasStalled.withLockedValue { $0 = true }
                node.model.advance(by: .seconds(60))
                _ = try? await read(payment, as: .forwardingPage)
            }
        }
        try await ModelBackend.$beforeTimestamp.withValue(stallAfterTheClaim) {
            _ = try await read(payment, as: .forwardingPage)
        }
        expect(hasStalled.withLockedValue { $0 })
        expect(try await stored(payment).nextAction != nil)
        expectEqual(world.sessions().count, 1)
    }

    @Test func aSessionWhoseCommitFailedIsStoredByTheNextReader() async throws {
        node.behaviors.set([.requestLost])
        let payment = try await checkout()
        node.model.advance(by: .seconds(6))
        let unstored = await node.payments.advanceCharge(of: payment, timeout: .seconds(3))
        node.model.advance(by: .seconds(60))
        try await read(payment, as: .forwardingPage)
        try await expectEqual(stored(payment).checkout?.session, unstored.session)
        expect(unstored.opensSession)
        expectEqual(world.sessions().count, 1)
    }

    @Test func repeatedClaimsBackOff() async throws {
        node.behaviors.set(Array(repeating: .requestLost, count: 100))
        let payment = try await checkout()
        for _ in 0..<120 {
            node.model.advance(by: .seconds(1))
            try await read(payment, as: .forwardingPage)
        }
        expectEqual(world.calls.count, 7)
    }

    @Test func concurrentReadersShareOneCall() async throws {
        let payment = try await checkout()
        let reads = node.payments.reads
        try pay(payment)
        await reads.begin(payment.id)
        async let joined = read(payment, as: .client)
        while await reads.waiting(for: payment.id) == 0, world.calls.count == 1 { await Task.yield() }
        _ = try await reads.ending(payment.id) { try await node.payments.refresh(payment) }
        try await expectEqual(joined.status, .succeeded)
        expectEqual(world.calls.count, 2)
    }

    @Test func aCallbackDoesNotJoinAnEarlierRead() async throws {
        let payment = try await checkout()
        let reads = node.payments.reads
        await reads.begin(payment.id)
        let session = try pay(payment)
        async let heard: Void = node.payments.heard(ofSession: session, payment: payment.id)
        while await reads.waiting(for: payment.id) == 0, world.calls.count == 1 { await Task.yield() }
        // The earlier read has found the session open.
        try await reads.ending(payment.id) {}
        try await heard
        try await expectEqual(stored(payment).status, .succeeded)
    }

    @Test func theReturnPageLearnsOfACallbackOnAnotherNode() async throws {
        await node.payments.recordValidCallback()
        let payment = try await checkout()
        try pay(payment)
        let snapshot = try await node.services.database.snapshot()
        async let shown = PaymentReader.$current.withValue(.returnPage) {
            try await node.payments.payment(payment.id, of: payment.payer, from: snapshot)
        }
        try await otherNode().callBack()
        try await expectEqual(shown.status, .succeeded)
        expectEqual(world.calls, [.checkout, .settlement])
    }

    @Test func theReturnPageAsksIfNoCallbackComes() async throws {
        await node.payments.recordValidCallback()
        let payment = try await checkout()
        try pay(payment)
        async let shown = read(payment, as: .returnPage)
        while world.calls.count == 1 {
            node.model.advance(by: .milliseconds(100))
            try await Task.sleep(for: .milliseconds(1))
        }
        try await expectEqual(shown.status, .succeeded)
    }

    @Test func aLostCallbackIsMadeUpForByOnePoll() async throws {
        await node.payments.recordValidCallback()
        let payment = try await checkout()
        try pay(payment)
        node.model.advance(by: PaymentJob.relaxedPollDelay)
        try await node.runJobsEachSecond(for: 1)
        try await expectEqual(stored(payment).status, .succeeded)
        expectEqual(world.calls, [.checkout, .poll])
    }

    @Test(arguments: [false, true]) func aRequestReadsAfreshAfterItsOwnCallOrAnothers(joins: Bool) async throws {
        let payment = try await checkout()
        let reads = node.payments.reads
        if joins { await reads.begin(payment.id) }
        async let seen = ReadScope.run(on: node.services.database) { () async throws -> Bool in
            let first = try await node.services.database.snapshot().timestamp
            try await read(payment, as: .client)
            return try await node.services.database.snapshot().timestamp > first
        }
        if joins {
            while await reads.waiting(for: payment.id) == 0 { await Task.yield() }
            try await reads.ending(payment.id) {}
        }
        expect(try await seen)
        expectEqual(world.calls.count, joins ? 1 : 2)
    }

    @Test(arguments: [0, 1]) func aCrowdIsHardlyPolledBeforeItsFirstCallback(callMilliseconds: Int) async throws {
        world.callInterval = .milliseconds(callMilliseconds)
        for user: UInt64 in 100..<130 { _ = try await checkout(user) }
        try await node.runJobsEachSecond(for: 6)
        expect((5...6).contains(world.calls.count { $0 == .poll }), "\(world.calls.count { $0 == .poll })")
    }

    @Test func beyondTheRatePayersWaitInOrderAndCallsDoNotRise() async throws {
        world.callInterval = .milliseconds(800)
        var payments: [Payment] = []
        for user: UInt64 in 100..<105 { payments.append(try await checkout(user)) }
        expectEqual(payments.map { $0.turn != nil }, [false, true, true, true, true])
        // The node that gave out the turns is gone, and the last payers reload first.
        let other = otherNode()
        for opened in 1...5 {
            for payment in payments.reversed() { try await read(payment, as: .forwardingPage, on: other) }
            expectEqual(world.calls.count, opened)
            expect(try await stored(payments[opened - 1]).nextAction != nil)
            node.model.advance(by: .seconds(2))
        }
        for payment in payments { try pay(await stored(payment)) }
        try await other.callBack()
        expectEqual(world.calls.count, 10)
        expectEqual(world.charges().count, 5)
        try await expectEqual(node.breaches(), [])
    }

    @Test func theJobTakesATurnThatItsPayerMisses() async throws {
        world.callInterval = .milliseconds(800)
        _ = try await checkout(100)
        let waiting = try await checkout(101)
        let leaving = try await checkout(102)
        try await expectEqual(node.payments.cancel(leaving.id, by: leaving.payer).status, .declined)
        try await node.runJobsEachSecond(for: 15)
        expect(try await stored(waiting).nextAction != nil)
        expectEqual(world.sessions().count, 2)
    }

    @Test(arguments: [0, 8]) func aHallThatPaysMayHaveMoreDeclines(paid: UInt64) async throws {
        var policy = SecurityPolicy()
        policy.declinesPerAddress = 3
        var payments = node.payments
        payments.cardTesting = CardTesting(node.services, policy: policy, mode: .test)
        let topUps = TopUps(node.services, gateway: SandboxGateway(), payments: payments)
        func begin(_ user: UInt64) async throws -> Payment {
            try await CardTesting.$clientNetwork.withValue("192.0.2.1") { try await checkout(user, by: topUps) }
        }
        for user in 100..<100 + paid {
            let payment = try await begin(user)
            try await payments.heard(ofSession: pay(payment), payment: payment.id)
        }
        let ledger = try await payments.ledger.id()
        for user in 200..<203 + paid / 4 {
            try await payments.heard(ofDeclineIn: begin(user).id, ledger: ledger, event: "evt", at: node.services.now)
        }
        await expectThrows(TooManyDeclines.self) { try await begin(300) }
    }
}

import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainLedger
@testable import DomainPayments

/// Payments with a late gateway result settle even if no client polls them.
@Suite struct ReconciliationTests {
    private let platform = TestDomain()

    /// Runs one full pass.
    private func reconcile(_ platform: TestDomain, limit: Int = 100) async throws -> TopUps.Reconciled {
        var all = TopUps.Reconciled()
        repeat {
            let step = try await platform.topUps.reconcile(from: all.next, limit: limit)
            expectComparison(step.settled + step.waiting + step.failed, <=, limit)
            all.settled += step.settled
            all.waiting += step.waiting
            all.failed += step.failed
            all.next = step.next
        } while all.next != nil
        return all
    }

    @Test(arguments: ["tok_late", "tok_timeout", "tok_twice"])
    func aLatePaymentSettlesWithoutPolling(source: String) async throws {
        let first = try await platform.take(500, from: source, key: "a")
        expectEqual(first.status, 202)
        // The original request may still be running.
        try await expectEqual(reconcile(platform).waiting, 1)
        platform.model.advance(by: .seconds(3))
        try await expectEqual(reconcile(platform).settled, 1)
        try await expectEqual(platform.available(), 500)
        try await expectEqual(reconcile(platform), TopUps.Reconciled())
        let again = try await platform.take(500, from: source, key: "a")
        expect(again.isReplay)
        expectEqual(again.conclusion, first.conclusion)
        try await expectEqual(platform.available(), 500)
        try await expectEqual(platform.breaches(), [])
    }

    /// Leaves each charge processing, and returns `result` for every status query.
    private struct FixedStatusGateway: BuiltInGateway {
        let result: ChargeResult
        let sources = "tok_any"

        func accepts(_ source: String) -> Bool { true }
        func charge(_ charge: Charge) async -> ChargeResult { .processing }
        func status(of charge: Charge, age: Duration) async -> ChargeResult { result }
    }

    @Test func anUndecidedPaymentNeverTimesOut() async throws {
        let platform = TestDomain(gateway: FixedStatusGateway(result: .processing))
        let id = TransferID(try await platform.take(500, key: "a").ids[0])
        platform.model.advance(by: .seconds(365 * 86_400))
        try await expectEqual(reconcile(platform).waiting, 1)
        try await expectEqual(platform.topUps.look(at: id, of: TestDomain.donor).status, .processing)
        try await expectEqual(platform.wallets.balances(of: TestDomain.donor).map(\.incoming), [500])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aLateDeclineCreditsNothing() async throws {
        let platform = TestDomain(gateway: FixedStatusGateway(result: .declined(reason: "No.")))
        let id = TransferID(try await platform.take(500, key: "a").ids[0])
        platform.model.advance(by: .seconds(3))
        try await expectEqual(reconcile(platform).settled, 1)
        try await expectEqual(platform.topUps.look(at: id, of: TestDomain.donor).status, .declined)
        try await expectEqual(platform.wallets.balances(of: TestDomain.donor), [])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func anotherNodeSettlesATopUpInterruptedBetweenCommits() async throws {
        let failing = TestDomain(platform.model, gateway: StoreFailingGateway(model: platform.model))
        await expectThrows(TransactionError.unknown) { try await failing.take(500, key: "a") }
        platform.model.failures = .none
        platform.model.advance(by: .seconds(3))
        try await expectEqual(reconcile(platform).settled, 1)
        try await expectEqual(platform.available(), 500)
        try await expectEqual(platform.take(500, key: "a").status, 201)
        try await expectEqual(platform.available(), 500)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func concurrentNodesSettleEachPaymentOnceDespiteFailures() async throws {
        for user in 1...30 as ClosedRange<UInt64> {
            try await platform.take(Int64(user), from: "tok_late", by: UserID(user), key: "a")
        }
        platform.model.advance(by: .seconds(3))
        platform.model.failures = .each(perMille: 50)
        await withTaskGroup(of: Void.self) { group in
            for _ in 0..<8 {
                group.addTask {
                    for _ in 0..<10 { _ = try? await platform.topUps.reconcile() }
                }
            }
        }
        platform.model.failures = .none
        platform.model.settle()
        try await expectEqual(reconcile(platform).failed, 0)
        for user in 1...30 as ClosedRange<UInt64> {
            try await expectEqual(platform.available(UserID(user)), Int64(user))
        }
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aScanIsBoundedAndResumable() async throws {
        for user in 1...100 as ClosedRange<UInt64> {
            for key in ["a", "b"] { try await platform.take(5, from: "tok_late", by: UserID(user), key: key) }
        }
        platform.model.advance(by: .seconds(3))
        try await expectEqual(platform.topUps.reconcile(limit: 70).settled, 70)
        try await expectEqual(reconcile(platform, limit: 7).settled, 130)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func repeatedScansSkipSettledTopUps() async throws {
        let old = TransferID(try await platform.take(5, from: "tok_late", key: "a").ids[0])
        let ended = TransferID(try await platform.take(5, key: "b").ids[0])
        var since = ReconciledSince()
        for number in 1...UInt64(2 * ReconciledSince.looks) {
            let looked = try await platform.topUps.reconcile(since: since.since)
            // No time has passed, so the original request counts as still running.
            expectEqual(looked.waiting, 1)
            expectEqual(looked.oldest, old)
            expectNil(looked.next)
            since.looked(oldest: looked.oldest, id: TransferID(ended.rawValue + number))
            expectEqual(since.since, number > UInt64(ReconciledSince.looks) ? old : nil)
        }
        platform.model.advance(by: .seconds(3))
        let looked = try await platform.topUps.reconcile(since: since.since)
        expectEqual(looked.settled, 1)
        expectNil(looked.oldest)
        since.looked(oldest: looked.oldest, id: TransferID(ended.rawValue + 1_000))
        let bound = try require(since.since)
        expectComparison(bound, >, ended)
        // A top-up that is begun later has a greater id, whichever node minted it.
        var newer = TransferID(1)
        while newer <= bound { newer = TransferID(try await platform.services.ids.mint(1)[0]) }
        try await platform.take(5, from: "tok_late", key: "c")
        try await expectEqual(platform.topUps.reconcile(since: bound).waiting, 1)
    }

    @Test func aPassEndsDespiteNewTopUps() async throws {
        try await platform.take(5, from: "tok_late", key: "a")
        try await platform.take(5, from: "tok_late", by: UserID(8), key: "b")
        expectComparison(Home(of: TestDomain.donor), <, Home(of: UserID(8)))
        let bound = TransferID(try await platform.services.ids.mint(1)[0])
        platform.model.advance(by: .seconds(3))
        var place: TopUps.Place?
        var looked = 0
        var settled = 0
        repeat {
            // Two more in the first home, which would keep an unbounded pass there.
            for more in ["c", "d"] { try await platform.take(5, from: "tok_late", key: "\(more)\(looked)") }
            let step = try await platform.topUps.reconcile(from: place, until: bound, limit: 1)
            settled += step.settled
            looked += 1
            place = step.next
        } while place != nil && looked < 100
        expectNil(place)
        expectEqual(settled, 2)
    }

    @Test func anUnreadablePaymentBlocksNoOthers() async throws {
        let damaged = TransferID(try await platform.take(5, from: "tok_late", key: "a").ids[0])
        try await platform.take(7, from: "tok_late", by: UserID(8), key: "b")
        platform.model.damage(WalletKeys.topUp(damaged, of: TestDomain.donor).bytes, .bytes([9]))
        platform.model.advance(by: .seconds(3))
        let looked = try await reconcile(platform)
        expectEqual(looked.settled, 1)
        expectEqual(looked.failed, 1)
        try await expectEqual(platform.available(UserID(8)), 7)
    }

    @Test func anUnreadableHoldBlocksNoOthers() async throws {
        let damaged = TransferID(try await platform.take(5, from: "tok_late", key: "a").ids[0])
        // One in the same home, and one in a later home.
        try await platform.take(6, from: "tok_late", key: "b")
        try await platform.take(7, from: "tok_late", by: UserID(8), key: "c")
        expectComparison(Home(of: TestDomain.donor), <, Home(of: UserID(8)))
        let clearing = LedgerAccount.platform(.gatewayClearing, Home(namedBy: damaged))
        platform.model.damage(LedgerKeys.hold(at: clearing, damaged).bytes, .bytes([9]))
        platform.model.advance(by: .seconds(3))
        let looked = try await platform.topUps.reconcile()
        expectEqual(looked.settled, 2)
        expectEqual(looked.failed, 1)
        expectNil(looked.next)
        expectEqual(looked.oldest, damaged)
        try await expectEqual(platform.available(), 6)
        try await expectEqual(platform.available(UserID(8)), 7)
        try await expectEqual(reconcile(platform).failed, 1)
    }

    @Test func anUnavailableHomeBlocksNoOthers() async throws {
        for user in 1...30 as ClosedRange<UInt64> {
            try await platform.take(5, from: "tok_late", by: UserID(user), key: "a")
        }
        platform.model.advance(by: .seconds(3))
        let store = DegradedBackend(platform.model, at: Home(of: TestDomain.donor))
        let services = Services(database: Database(store), ids: platform.services.ids)
        let topUps = TopUps(services, gateway: SandboxGateway())
        let first = try await topUps.reconcile()
        expect(first.hasPassedOver)
        expectEqual(first.failed, 1)
        expect(first.next != nil)
        let rest = try await topUps.reconcile(from: first.next)
        expect(!rest.hasPassedOver)
        expectEqual(rest.failed, 0)
        expectNil(rest.next)
        expectEqual(first.settled + rest.settled, 29)
        // Later scans must not treat the skipped home as settled.
        var since = ReconciledSince()
        for number in 0...UInt64(ReconciledSince.looks) {
            since.looked(oldest: first.oldest, id: TransferID(1_000_000 + number))
        }
        try await expectEqual(platform.topUps.reconcile(since: since.since).settled, 1)
        try await expectEqual(platform.available(), 5)
        try await expectEqual(platform.breaches(), [])
    }
}

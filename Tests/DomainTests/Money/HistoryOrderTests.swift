import Domain
import DomainHarness
import KVStore
import ModelStore
import Raft
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainLedger
@testable import DomainPayments

/// Histories are append-only, in the order of balance changes.
@Suite struct HistoryOrderTests {
    private let platform = TestDomain()

    private func history(of account: LedgerAccount = .wallet(TestDomain.donor)) async throws -> [Posting] {
        let snapshot = try await platform.services.database.snapshot()
        return try await snapshot.entries(of: account, PageRequest(limit: PageRequest.limits.upperBound)).items
    }

    private func settle() async throws {
        platform.model.advance(by: .seconds(3))
        _ = try await platform.topUps.reconcile()
    }

    @Test func aLateTopUpIsListedAtItsSettlement() async throws {
        let cause = try await platform.cause()
        let late = TransferID(try await platform.take(500, from: "tok_late", key: "late").ids[0])
        let early = TransferID(try await platform.take(700, key: "early").ids[0])
        let given = TransferID(try await platform.give([(cause, 100)], key: "gift").ids[1])
        let wallets = platform.wallets
        let first = try await wallets.entries(of: TestDomain.donor, PageRequest(limit: 1))
        expectEqual(first.items.map(\.transfer), [given])
        try await settle()
        // Resuming from the cursor returns only the entries that existed before.
        let second = try await wallets.entries(of: TestDomain.donor, PageRequest(limit: 10, after: first.next))
        expectEqual(second.items.map(\.transfer), [early])
        expectNil(second.next)
        // A new listing has the new entry first.
        let all = try await wallets.entries(of: TestDomain.donor, PageRequest())
        expectEqual(all.items.map(\.transfer), [late, given, early])
        expectEqual(all.items.map(\.at), all.items.map(\.at).sorted(by: >))
        expectEqual(all.items[0].entry.reference, late.rawValue)
        expectEqual(all.items[0].entry.money.amount, 500)
        let clearing = try await history(of: .platform(.gatewayClearing, Home(namedBy: late)))
        expectEqual(clearing.map(\.transfer), [late, early])
        expect(try await platform.causes.transaction(late, for: TestDomain.donor, isPrivileged: false).isGiver)
        try await expectEqual(platform.breaches(), [])
    }

    @Test(arguments: UInt64(1)...10)
    func historiesAreAppendOnly(seed: UInt64) async throws {
        var generator = SeededGenerator(seed: seed)
        let cause = try await platform.cause()
        try await platform.take(1_000, key: "opening")
        var known = try await history()
        for step in 0..<60 {
            switch generator.next() % 5 {
            case 0: try await platform.take(5, key: "\(step)")
            case 1: try await platform.give([(cause, 3)], key: "\(step)")
            case 2: try await settle()
            default: try await platform.take(5, from: "tok_late", key: "\(step)")
            }
            let now = try await history()
            expectEqual(Array(now.suffix(known.count)), known)
            expectEqual(now.map(\.at), now.map(\.at).sorted(by: >))
            known = now
        }
        try await expectEqual(platform.breaches(), [])
    }

    /// Level 1 has stored an entry under its transfer's id.
    @Test func entriesOfTheFirstReleaseKeepTheirKeys() async throws {
        try await FrozenRows("top-ups-without-entry-ids").migrate(in: platform.model, platform.services)
        let topUps = try await platform.services.database.snapshot()
            .allRecords(TopUp.self, under: Table.topUps.rows(of: TestDomain.donor)).map(\.record)
        func id(of amount: Int64) throws -> TransferID { try require(topUps.first { $0.money.amount == amount }).id }
        let late = try id(of: 500)
        let early = try id(of: 700)
        let pending = try id(of: 900)
        for transfer in [late, early] {
            let entry = LedgerKeys.entry(of: .wallet(TestDomain.donor), EntryID(transfer.rawValue))
            expect(try await platform.services.database.snapshot().get(entry.bytes) != nil)
        }
        try await expectEqual(history().map(\.transfer), [early, late])
        let newest = TransferID(try await platform.take(1, key: "d").ids[0])
        _ = try await platform.topUps.look(at: pending, of: TestDomain.donor)
        try await expectEqual(history().map(\.transfer), [pending, newest, early, late])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func anEntryUnderTheWrongKeyIsFound() async throws {
        let late = TransferID(try await platform.take(500, from: "tok_late", key: "a").ids[0])
        try await settle()
        let wallet = LedgerAccount.wallet(TestDomain.donor)
        let transfer = try require(try await platform.services.database.snapshot().transfer(late)?.record)
        expectComparison(transfer.entry.rawValue, >, late.rawValue)
        let right = LedgerKeys.entry(of: wallet, transfer.entry)
        let content = try await platform.services.database.snapshot().get(right.bytes)?.content
        platform.model.damage(right.bytes, nil)
        platform.model.damage(LedgerKeys.entry(of: wallet, EntryID(late.rawValue)).bytes, content)
        let report = try await Verification(platform.services.database).run()
        expectEqual(Set(report.breaches.map(\.rule)), ["side-has-transfer", "transfer-has-sides"])
    }
}

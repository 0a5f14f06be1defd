import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Concurrent puts to one key.
@Suite struct HotKeyTests {
    private static let key = OperatorKeys.stored([1])

    private static func value(_ number: UInt8, created: Timestamp = .zero, writes: UInt64 = 1) -> [UInt8] {
        var value: [UInt8] = [1]
        value.appendOrdered(created.rawValue)
        value.appendOrdered(writes)
        return value + [number]
    }

    private static func counted(_ number: UInt8, at key: [UInt8] = key) -> TransactionDraft.Change {
        var change = TransactionDraft.Change(key: key, .put(value(number)))
        change.isCounted = true
        return change
    }

    /// Commits all changes at once, through all nodes, and returns their versions and the operations on the disks.
    private func commit(
        _ changes: [TransactionDraft.Change],
        _ started: StartedCluster
    ) throws -> (versions: [Timestamp], diskOperations: Int) {
        let cluster = started.cluster
        func operations() -> Int { cluster.ids.reduce(0) { $0 + cluster.node($1.rawValue).disk.operations } }
        let before = operations()
        var results: [Int: Result<Timestamp, TransactionError>] = [:]
        for (index, change) in changes.enumerated() {
            let loop = cluster.loop(UInt64(index % 3 + 1))
            loop.commit(TransactionDraft(changes: [change]), loop.transactionAttempt(age: nil), patience: .seconds(5)) {
                results[index] = $0
            }
        }
        try require(cluster.run(milliseconds: 20_000) { results.count == changes.count })
        return (try results.sorted { $0.key < $1.key }.map { try $0.value.get() }, operations() - before)
    }

    @Test func putsToOneKeyShareSyncsAndEachIsCounted() throws {
        let started = try StartedCluster(partitions: 2)
        defer { started.cluster.end() }
        started.cluster.run(milliseconds: 3_000)
        let spread = try commit((0..<120).map { Self.counted($0, at: Self.key + [$0]) }, started)
        let hot = try commit((0..<120).map { Self.counted($0) }, started)
        expectComparison(hot.diskOperations, <=, 2 * spread.diskOperations)
        expectComparison(hot.diskOperations, <, 120)
        let ordered = hot.versions.enumerated().sorted { $0.element < $1.element }
        for (earlier, (number, version)) in ordered.enumerated() {
            let created = earlier == 0 ? .zero : ordered[0].element
            let expected = Self.value(UInt8(number), created: created, writes: UInt64(earlier + 1))
            try expectEqual(started.read([Self.key], at: version), [StoredEntry(.bytes(expected), version: version)])
        }
    }

    @Test func writesAreCountedAcrossPartitionsAndAnewAfterADelete() throws {
        let started = try StartedCluster(partitions: 2)
        defer { started.cluster.end() }
        let keys = [Self.key, [KeySpace.domain, 0x20, 0, 1]]
        let created = try started.committed(keys.map { Self.counted(1, at: $0) })
        _ = try started.committed(keys.map { Self.counted(2, at: $0) }, at: 2)
        for key in keys {
            try expectEqual(started.latest(key)?.content, .bytes(Self.value(2, created: created, writes: 2)))
            _ = try started.committed([.init(key: key, .delete)])
            _ = try started.committed([Self.counted(3, at: key)])
            try expectEqual(started.latest(key)?.content, .bytes(Self.value(3)))
        }
    }

    @Test(arguments: [
        draft(.delete("k")), draft(.insert("k", "1")), draft(.add("k", 1)),
        draft(checks: [.exists("k")], .put("k", "1")), draft(start: 1, reads: ["k"], .put("k", "1")),
        draft(start: 1, ranges: [("a", "z")], .put("k", "1")),
    ])
    func aPutSharesItsLatchWithNothingElse(other: TransactionDraft) {
        let claims = [draft(.put("k", "2")), other].map { Claims(ofOneRound: DraftParts($0)) }
        for (held, wanted) in zip(claims, claims.reversed()) {
            var latches = LatchTable()
            latches.acquire(held, for: 1)
            expectEqual(latches.conflict(with: wanted)?.0, 1)
        }
    }

    @Test func aPutThatWasOvertakenNeedsANewerTimestamp() throws {
        let machine = try open(EngineFixture(.memory).engine)
        let outcomes = try machine.steps(once(at: 20, draft(.put("k", "2"))), once(at: 10, draft(.put("k", "1"))))
        expectEqual(outcomes, [committed(20), needsNewer("k")])
    }
}

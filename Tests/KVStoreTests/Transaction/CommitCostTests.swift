import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// The log entries and engine rows of transactions in two partitions, on three loops.
@Suite struct CommitCostTests {
    private static let primary: [UInt8] = [KeySpace.domain, 0x20, 0]
    private static let other: [UInt8] = [KeySpace.domain, 0xE0, 0]

    private func started() throws -> StartedCluster {
        let started = try StartedCluster(options: StoreLoopOptions())
        started.cluster.run(milliseconds: 10_000)
        return started
    }

    private func machine(of key: [UInt8], _ started: StartedCluster) throws -> StateMachine {
        let loop = started.cluster.loop(1)
        return try require(loop.routing.partition(of: key).flatMap { loop.store.machine(of: $0) })
    }

    private func entries(_ started: StartedCluster) throws -> UInt64 {
        try [Self.primary, Self.other].reduce(0) { try $0 + machine(of: $1, started).state.position.index.rawValue }
    }

    private func unsettled(_ started: StartedCluster) throws -> Int {
        let reader = try machine(of: Self.primary, started).reader
        return try reader.unsettled(from: GarbageCollectionCursor(key: []), before: .max, limit: 1_000).found.count
    }

    /// In each partition, the transaction checks one key and inserts four. The applied state's row is not counted.
    @Test func entriesAndRowsOfATransaction() throws {
        let started = try started()
        func commit(_ number: UInt8) throws {
            var draft = TransactionDraft()
            for prefix in [Self.primary, Self.other] {
                draft.checks.append(.init(key: prefix + [0], .isAbsent))
                for key: UInt8 in 1...4 { draft.changes.append(.init(key: prefix + [number, key], .insert([1]))) }
            }
            _ = try require(started.commit(draft)).get()
            started.cluster.run(milliseconds: 700)
        }
        try commit(1)
        let ranges = try [Self.primary, Self.other].map { try machine(of: $0, started).keys.afterState }
        var rows = 0
        started.cluster.node(1).failing?.onWrite = { batch in
            for operation in batch.operations {
                switch operation {
                case .put(let key, _), .delete(let key): rows += ranges.count { $0.contains(key) }
                case .deleteRange: break
                }
            }
        }
        let before = try entries(started)
        for number: UInt8 in 2...6 { try commit(number) }
        try expectEqual(entries(started) - before, 5 * 3)
        expectEqual(rows, 5 * 13)
        started.cluster.run(milliseconds: 3_000)
        try expectEqual(unsettled(started), 0)
        started.cluster.end()
    }

    @Test func concurrentTransactionsShareTheirCleanup() throws {
        let started = try started()
        let loop = started.cluster.loop(1)
        let before = try entries(started)
        for number: UInt8 in 1...100 {
            let draft = TransactionDraft(changes: [
                .init(key: Self.primary + [number], .put([1])), .init(key: Self.other, .add(.init(1))),
            ])
            loop.commit(draft, loop.transactionAttempt(age: nil), patience: .seconds(5)) { _ in }
        }
        started.cluster.run(milliseconds: 4_000)
        // Two batches of resolutions, and two of settlements.
        try expectEqual(entries(started) - before, 204)
        try expectEqual(started.latest(Self.other)?.content, .counter(100))
        try expectEqual(unsettled(started), 0)
        started.cluster.end()
    }

    @Test func batchingDoesNotDelayTheReaderOfATotal() throws {
        let started = try started()
        let partition = try machine(of: Self.other, started).keys.partition
        let node = try require(started.cluster.loop(1).store.leader(of: partition)).rawValue
        let loop = started.cluster.loop(node)
        let draft = TransactionDraft(changes: [
            .init(key: Self.primary, .put([1])), .init(key: Self.other, .add(.init(1))),
        ])
        var proposed: UInt64?
        loop.commit(draft, loop.transactionAttempt(age: nil), patience: .seconds(5)) { _ in
            func lastIndex() -> UInt64 { loop.store.replicas[partition]?.core.termHistory.lastIndex.rawValue ?? 0 }
            let before = lastIndex()
            started.cluster.at(started.cluster.nanoseconds + 1) { proposed = lastIndex() - before }
        }
        started.cluster.run(milliseconds: 1_000) { proposed != nil }
        expectEqual(proposed, 1, "the resolution is proposed before any simulated time passes")
        try expectEqual(started.latest(Self.other)?.content, .counter(1))
        started.cluster.end()
    }
}

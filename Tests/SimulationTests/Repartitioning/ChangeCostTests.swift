import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

/// The work that backups cause on a leader.
@Suite struct ChangeCostTests {
    private let parent = ScriptedCluster.parent
    private let right = ScriptedCluster.rightKey
    private let range = KeyRange(ScriptedCluster.cut, [KeySpace.domain, 0xFF])

    private func cluster() throws -> ScriptedCluster {
        try ScriptedCluster.withKeys { options in
            options.loop.store.keptEntries = 10_000
            options.loop.store.journalBytes = 1 << 20
            options.loop.transactions.loopScanEntries = 64
            options.loop.placement?.calmTicks = 100_000
        }
    }

    private func changes(_ cluster: ScriptedCluster, after cursor: Timestamp) throws -> [[UInt8]] {
        try cluster.result(at: 1) { $0.changes(in: [range], after: cursor, limit: 9, wait: .zero, reply: $1) }
            .get().entries.map(\.key)
    }

    @Test func aNewLeaderReportsChangesWithoutAScanUnlessItHasRestarted() throws {
        let cluster = try cluster()
        let cursor = try cluster.timestamp()
        try cluster.put(2, at: [right + [1]])
        for node in 1...3 as ClosedRange<UInt64> {
            cluster.lead(parent, at: node)
            try expectEqual(changes(cluster, after: cursor), [right + [1]])
            try expectEqual(cluster.loop(node).transactionCounts.changeScans, 0)
        }
        cluster.kill(2)
        cluster.start(2)
        cluster.run(seconds: 3)
        cluster.lead(parent, at: 2)
        try expectEqual(changes(cluster, after: cursor), [right + [1]])
        try expectEqual(cluster.loop(2).transactionCounts.changeScans, 1)
    }

    @Test func aLongScanLeavesTheLoop() throws {
        let cluster = try cluster()
        let keys = (0..<20 as Range<UInt8>).map { right + [$0] }
        try cluster.put(1, at: keys)
        let time = try cluster.timestamp()
        try cluster.put(2, at: keys + [right + [99]])
        cluster.lead(parent, at: 1)
        let loop = try cluster.loop(1)
        var result: Result<EntryPage, TransactionError>?
        loop.scan(range, at: time, limit: ScanLimit(entries: 65), patience: .seconds(5)) { result = $0 }
        cluster.run { loop.readPool.runningCount == 1 }
        cluster.run { result != nil }
        let page = try require(result).get()
        expectEqual(page.entries.map(\.key), [right] + keys)
        expectNil(page.next)
        expectAll(page.entries) { $0.entry.content == .bytes([1]) }
    }
}

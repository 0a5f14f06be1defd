import Raft
import SimulationTestSupport
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

/// Requests for rows that are not cached, on disks whose reads take a virtual millisecond.
@Suite struct ColdRowsTests {
    private let cluster: ScriptedCluster
    private let keys = (0..<200 as Range<UInt8>).map { ScriptedCluster.rightKey + [$0] }
    private let range = KeyRange(ScriptedCluster.rightKey + [0], ScriptedCluster.rightKey + [255])

    init() throws {
        cluster = try ScriptedCluster.withKeys { options in
            options.coldRows = ColdRowsMix(readMicroseconds: 1_000...1_000)
            options.clients = 0
            options.loop.store.keptEntries = 10_000
            options.loop.placement?.calmTicks = 100_000
            options.loop.transactions.collection.waitTicks = 100
        }
        cluster.lead(ScriptedCluster.parent, at: 1)
        try cluster.put(1, at: keys)
        evict()
    }

    private func evict() {
        cluster.run(seconds: 0.2)
        for machine in cluster.world.machines {
            machine.engine?.cache?.evict(PartitionKeys(ScriptedCluster.parent).afterState)
            machine.process?.loop?.store.versions.removeAll()
        }
    }

    private func setReadTime(milliseconds: Int) {
        cluster[1].coldRows?.readMicroseconds = milliseconds * 1_000...milliseconds * 1_000
    }

    /// Checks that the work misses the cache and that no loop reads the disk. Returns its virtual duration.
    @discardableResult
    private func offTheLoop(
        sourceLocation: SourceLocation = #_sourceLocation,
        _ work: () throws -> Void
    ) rethrows -> Duration {
        let caches = cluster.world.machines.compactMap(\.engine?.cache)
        let misses = caches.map(\.misses)
        let loopReads = caches.map(\.loopDiskReads)
        let start = cluster.world.scheduler.now
        try work()
        let duration = cluster.world.scheduler.now - start
        cluster.run(seconds: 0.2)
        expectComparison(caches.map(\.misses), !=, misses, sourceLocation: sourceLocation)
        expectEqual(caches.map(\.loopDiskReads), loopReads, sourceLocation: sourceLocation)
        return duration
    }

    @Test func theKeysOfARequestAreReadConcurrently() throws {
        let time = try cluster.timestamp()
        let duration = try offTheLoop {
            let entries = try cluster.result(at: 1) {
                $0.entries(of: keys + [range.upper], at: time, patience: .seconds(5), reply: $1)
            }
            try expectEqual(entries.get().map { $0?.content }, keys.map { _ in .bytes([1]) } + [nil])
        }
        expectComparison(duration, <, .milliseconds(50))
        evict()
        try expectComparison(offTheLoop { try cluster.put(2, at: keys) }, <, .milliseconds(50))
    }

    @Test func scansAndFeedsLeaveTheLoop() throws {
        let time = try cluster.timestamp()
        try cluster.put(2, at: keys)
        evict()
        try offTheLoop {
            let page = try cluster.result(at: 1) {
                $0.scan(range, at: time, limit: ScanLimit(entries: 500), patience: .seconds(5), reply: $1)
            }
            try expectEqual(page.get().entries.map(\.entry.content), keys.map { _ in .bytes([1]) })
        }
        evict()
        try offTheLoop {
            let changes = try cluster.result(at: 1) {
                $0.changes(in: [range], after: time, limit: 500, wait: .zero, reply: $1)
            }
            try expectEqual(changes.get().entries.map(\.key), keys)
        }
    }

    @Test func garbageCollectionLeavesTheLoop() throws {
        try cluster.put(2, at: keys)
        evict()
        let loop = try cluster.loop(1)
        loop.transactions.options.collection.retention = .milliseconds(100)
        offTheLoop { cluster.run { loop.store.machine(of: ScriptedCluster.parent)?.garbage.collectedBytes ?? 0 > 0 } }
    }

    @Test func otherPartitionsGoOnWhileOneWaitsForItsRows() throws {
        try cluster.put(1, at: [ScriptedCluster.operatorKey])
        cluster.lead(cluster.partition, at: 1)
        setReadTime(milliseconds: 300)
        let loop = try cluster.loop(1)
        var result: Result<Timestamp, TransactionError>?
        let draft = TransactionDraft(changes: [.init(key: keys[0], .put([2]))])
        loop.commit(draft, loop.transactionAttempt(age: nil), patience: .seconds(5)) { result = $0 }
        cluster.run { loop.store.replicas[ScriptedCluster.parent]?.prefetch.awaited != nil }
        try cluster.put(2, at: [ScriptedCluster.operatorKey])
        expectNil(result)
        cluster.run { result != nil }
        try expectEqual(cluster.get(keys[0]), .bytes([2]))
    }

    @Test func aReadThatOutlastsASplitFindsItsKeys() throws {
        let loop = try cluster.loop(1)
        var results: [StoredEntry.Content?] = []
        setReadTime(milliseconds: 8_000)
        for key in keys.prefix(8) {
            loop.latest(of: key, patience: .seconds(20)) { results.append((try? $0.get())?.content) }
        }
        cluster.run { loop.readPool.runningCount >= 8 }
        setReadTime(milliseconds: 1)
        try cluster.split()
        cluster.run { results.count == 8 }
        expectAll(results) { $0 == .bytes([1]) }
    }

    @Test(arguments: 0..<3 as Range<UInt64>)
    func seedsWithColdRowsPass(offset: UInt64) {
        let runner = SeedRunner("repartitioning", simulate: SimulationRun.repartitioning)
        let run = runner.run(ColdRowsMix.firstColdSeed + offset, seconds: 2)
        expect(run.coverage.figures.contains { $0.name == "cache misses" && $0.count > 0 })
    }
}

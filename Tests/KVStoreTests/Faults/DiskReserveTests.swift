import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Clusters whose disks are full, and how they get their space back.
@Suite struct DiskReserveTests {
    private let keys = FaultCluster.keys
    private var puts: [TransactionDraft.Change] { keys.map { .init(key: $0, .put([1])) } }
    private var deletes: [TransactionDraft.Change] { keys.map { .init(key: $0, .delete) } }

    private func large(_ number: UInt8) -> [UInt8] { keys[0] + [number] }

    private func writeLarge(_ count: UInt8, kibibytes: Int = 100, _ nodes: FaultCluster) throws {
        let value = [UInt8](repeating: 7, count: kibibytes << 10)
        for number in 0..<count { try expectNil(nodes.commit([.init(key: large(number), .put(value))])) }
    }

    @Test(arguments: [[1, 2, 3], [2, 3]] as [[UInt64]])
    func aFullClusterAcceptsDeletesAndOperatorWrites(full: [UInt64]) throws {
        let nodes = try FaultCluster()
        try expectNil(nodes.commit(puts))
        nodes.leave(900 << 10, on: full)
        nodes.run(seconds: 4)
        try expectEqual(nodes.commit(puts), .diskFull)
        try expectEqual(nodes.commit([deletes[0], puts[1]]), .diskFull)
        try expectNil(nodes.commit([deletes[0]]))
        try expectNil(nodes.commit(deletes, at: 2))
        try expectNil(nodes.commit([puts[0]], mayUseReserve: true, at: 3))
        try expectNil(nodes.commit(puts, mayUseReserve: true))
        let timestamp = try nodes.timestamp().get()
        try nodes.ask { nodes.loops[0].pin(timestamp, reply: $0) }.get()
    }

    @Test func theLowerHalfOfTheReserveIsLeftForGarbageCollection() throws {
        let nodes = try FaultCluster()
        nodes.leave(500 << 10)
        nodes.run(seconds: 3)
        try expectEqual(nodes.commit(deletes), .diskFull)
        try expectEqual(nodes.commit(puts, mayUseReserve: true), .diskFull)
        _ = try nodes.timestamp().get()
    }

    @Test func deletesWaitForTheCollectionOfEarlierOnesWhichDoesNotWaitForTheRetention() throws {
        let nodes = try FaultCluster { options in
            options.transactions.collection.fullDiskRetention = .seconds(5)
            options.transactions.collection.fullDiskWaitTicks = 100
        }
        try writeLarge(5, kibibytes: 30, nodes)
        nodes.modelEngines(bytes: 150 << 10, spareBytes: 1_000 << 10)
        nodes.run(seconds: 3)
        try expectNil(nodes.commit((0..<4).map { .init(key: large($0), .delete) }))
        try expectEqual(nodes.commit([.init(key: large(4), .delete)]), .diskFull)
        nodes.run(seconds: 1)
        expectAll(nodes.loops) { $0.diskLevel(of: NodeID(1)) == .collecting }
        // A lease's renewal does not wait with them.
        try expectNil(nodes.commit(puts, mayUseReserve: true))
        nodes.run(seconds: 9)
        try expectEqual(nodes.rows(PartitionKeys.Space.history, near: keys[0]), 0)
        try expectNil(nodes.commit([.init(key: large(4), .delete)]))
    }

    @Test func spaceForCompactionsIsKeptFree() throws {
        let nodes = try FaultCluster()
        nodes.leave(4 << 20)
        nodes.run(seconds: 2)
        try expectNil(nodes.commit(puts))
        nodes.setEngineBytes(3_200 << 10)
        nodes.run(seconds: 3)
        try expectEqual(nodes.commit(puts), .diskFull)
        try expectNil(nodes.commit(deletes))
    }

    @Test func aCompactionThatFitsItsSpaceChangesNoLevel() throws {
        let nodes = try FaultCluster()
        nodes.setEngineBytes(4 << 20)
        for mebibytes in 0...4 {
            for id in nodes.cluster.ids { nodes.cluster.node(id.rawValue).failing?.borrowedBytes = mebibytes << 20 }
            nodes.leave((8_700 << 10) - (mebibytes << 20))
            nodes.run(seconds: 2)
            expectAll(nodes.loops) { $0.store.diskLevel == .ample }
        }
        // What it takes beyond that space is missing.
        for id in nodes.cluster.ids { nodes.cluster.node(id.rawValue).failing?.borrowedBytes = 6 << 20 }
        nodes.leave(2_556 << 10)
        nodes.run(seconds: 2)
        expectAll(nodes.loops) { $0.store.diskLevel == .tight }
    }

    @Test func historyIsShortenedAsSoonAsApplicationsAreRefused() throws {
        let nodes = try FaultCluster { options in
            options.transactions.collection.fullDiskRetention = .seconds(5)
            options.transactions.collection.fullDiskWaitTicks = 100
        }
        for _ in 0..<2 { try writeLarge(5, kibibytes: 30, nodes) }
        for (freeMebibytes, level, rows) in [(5, DiskLevel.low, 5), (3, .tight, 0)] {
            nodes.leave(freeMebibytes << 20)
            nodes.run(seconds: 12)
            expectAll(nodes.loops) { $0.store.diskLevel == level }
            try expectEqual(nodes.rows(PartitionKeys.Space.history, near: keys[0]), rows)
        }
    }

    @Test func deletesThatCannotFreeSpaceAreRefusedUntilTheReportedSpaceIsAdded() throws {
        let nodes = try FaultCluster()
        try expectNil(nodes.commit(puts))
        let freeBytes = 1_000 << 10
        nodes.setEngineBytes(900 << 10)
        nodes.leave(freeBytes)
        nodes.run(seconds: 3)
        for delete in deletes { try expectEqual(nodes.commit([delete]), .diskFull) }
        // A renewal, and the revocation of access to the site.
        try expectNil(nodes.commit([puts[0]], mayUseReserve: true))
        try expectNil(nodes.commit([deletes[1]], mayUseReserve: true))

        let missingBytes = try require(nodes.loops[0].missingBytes(of: NodeID(2)))
        expectComparison(missingBytes, <, 4_200 << 10)
        nodes.leave(freeBytes + missingBytes)
        nodes.run(seconds: 3)
        try expectNil(nodes.commit([deletes[0]]))
        try expectNil(nodes.commit(puts))
        expectEqual(nodes.loops[0].diskLevel(of: NodeID(2)), .low)
        expectNil(nodes.loops[0].missingBytes(of: NodeID(2)))
    }

    @Test func deletedDataIsCompactedOutOfEngineAndLogOnEveryNode() throws {
        let nodes = try FaultCluster { options in
            options.transactions.collection.retention = .seconds(3)
            options.transactions.collection.waitTicks = 100
            options.reclaimTicks = 100
            options.reclaimBytes = 200 << 10
        }
        let partition = try nodes.partition(of: keys[0])
        let engines = nodes.cluster.ids.compactMap { nodes.cluster.node($0.rawValue).failing }
        try writeLarge(3, nodes)
        nodes.run(seconds: 2)
        expectEqual(engines.map(\.reclaimed), [[], [], []])
        try expectNil(nodes.commit((0..<3).map { .init(key: large($0), .delete) }))
        nodes.run(seconds: 12)
        // Once for the overwritten values, and once for their copies in the history.
        let range = PartitionKeys(partition).range
        expectEqual(engines.map(\.reclaimed), Array(repeating: [range, range], count: 3))
        try expectEqual(nodes.rows(PartitionKeys.Space.current, near: keys[0]), 0)
        for loop in nodes.loops {
            expectComparison(try require(loop.store.status(of: partition)).base.index, >, LogIndex(4))
        }
    }

    @Test func aNodeWithoutAnAllowanceCompactsEvenALittleDeletedData() throws {
        let nodes = try FaultCluster { options in
            options.reclaimTicks = 100
            options.reclaimBytes = 1 << 20
        }
        let engine = try require(nodes.cluster.node(3).failing)
        try writeLarge(1, nodes)
        try expectNil(nodes.commit([.init(key: large(0), .delete)]))
        nodes.run(seconds: 3)
        expectEmpty(engine.reclaimed)
        engine.fileBytes = 900 << 10
        nodes.leave((900 + 740) << 10, on: [3])
        nodes.run(seconds: 4)
        try expectEqual(engine.reclaimed, [PartitionKeys(nodes.partition(of: keys[0])).range])
    }

    @Test(arguments: [(3, 1), (4, 0)])
    func aLongRunOfCollectedRowsIsCompactedOnce(minRows: Int, compactions: Int) throws {
        let nodes = try FaultCluster { options in
            options.transactions.collection.retention = .seconds(1)
            options.transactions.collection.waitTicks = 100
            options.reclaimTicks = 50
            options.clearedRowsToCompact = minRows
        }
        try expectNil(nodes.commit((0..<3).map { .init(key: large($0), .put([1])) }))
        try expectNil(nodes.commit((0..<3).map { .init(key: large($0), .delete) }))
        nodes.run(seconds: 12)
        let history = PartitionKeys(try nodes.partition(of: keys[0])).all(PartitionKeys.Space.history)
        for id in nodes.cluster.ids {
            let ranges = try require(nodes.cluster.node(id.rawValue).failing).reclaimed
            expectEqual(ranges.count, compactions)
            expectAll(ranges) { history.contains($0.lower) && history.contains($0.upper) }
        }
    }

    /// - Parameter isStuck: Whether the full nodes have already failed to write their logs.
    @Test(arguments: [[1, 2], [2, 3], [1, 2, 3]] as [[UInt64]], [false, true])
    func aMajorityOfFullDisksIsReportedAtOnce(full: [UInt64], isStuck: Bool) throws {
        let nodes = try FaultCluster { if isStuck { $0.criticalDiskBytes = 0 } }
        nodes.leave(0, on: full)
        if isStuck {
            var random = SeededGenerator(seed: 1)
            let value = (0..<100_000).map { _ in UInt8.random(in: 0...255, using: &random) }
            // More than a segment of the log holds.
            let loop = nodes.loops[0]
            for number in UInt8(0)..<4 {
                let draft = TransactionDraft(changes: [.init(key: large(number), .put(value))])
                loop.commit(draft, loop.transactionAttempt(age: nil), patience: .seconds(1)) { _ in }
            }
            nodes.run(seconds: 1)
            expect(nodes.loops.contains { $0.store.awaitsSpace })
        }
        nodes.run(seconds: 4)
        let start = nodes.cluster.milliseconds
        for node in UInt64(1)...3 {
            try expectEqual(nodes.commit([puts[0]], at: node), .diskFull)
            try expectEqual(nodes.commit(puts, at: node), .diskFull)
            try expectEqual(nodes.commit(deletes, at: node), .diskFull)
            if !isStuck { try expectEqual(nodes.timestamp(at: node), .failure(.diskFull)) }
        }
        expectComparison(nodes.cluster.milliseconds - start, <, 200)
        nodes.leave(nil)
        nodes.run(seconds: 5)
        try expectNil(nodes.commit(puts))
    }

    @Test func oneFullDiskRefusesNothingEvenOnItsOwnNode() throws {
        let nodes = try FaultCluster()
        nodes.leave(100 << 10, on: [1])
        nodes.run(seconds: 4)
        try expectNil(nodes.commit(puts, at: 2))
        try expectNil(nodes.commit(puts, at: 1))
    }
}

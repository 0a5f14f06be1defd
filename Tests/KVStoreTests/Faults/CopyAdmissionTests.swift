import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Admission by the bytes that a step copies. A `FaultCluster` may copy half of its free space beyond 768 KiB.
@Suite struct CopyAdmissionTests {
    private static let valueBytes = 6 << 10
    private let nodes: FaultCluster

    init() throws {
        nodes = try FaultCluster { options in
            options.diskRecoveryTicks = 2_000
            options.transactions.collection.retention = .seconds(8)
            options.transactions.collection.waitTicks = 100
            options.transactions.collection.longestWaitTicks = 100
            options.transactions.collection.fullDiskRetention = .seconds(4)
            options.transactions.collection.fullDiskWaitTicks = 100
        }
    }

    /// Writes values to one of the two partitions, and returns their deletions.
    private func fill(
        _ count: UInt8,
        in partition: Int = 0,
        bytes: () -> Int = { valueBytes }
    ) throws -> [TransactionDraft.Change] {
        try (0..<count).map { number in
            let key = FaultCluster.keys[partition] + [number]
            try expectNil(nodes.commit([.init(key: key, .put([UInt8](repeating: 7, count: bytes())))]))
            return .init(key: key, .delete)
        }
    }

    private func leave(kibibytes: Int, on short: [UInt64] = [1, 2, 3]) {
        nodes.leave(kibibytes << 10, on: short)
        nodes.run(seconds: 2)
    }

    /// Commits the drafts concurrently, and returns their errors in order.
    private func commit(_ drafts: [TransactionDraft]) throws -> [TransactionError?] {
        var errors = [TransactionError?](repeating: nil, count: drafts.count)
        var pending = drafts.count
        for (index, draft) in drafts.enumerated() {
            let loop = nodes.loops[index % 3]
            loop.commit(draft, loop.transactionAttempt(age: nil), patience: .seconds(5)) { result in
                if case .failure(let error) = result { errors[index] = error }
                pending -= 1
            }
        }
        nodes.cluster.run(milliseconds: 10_000) { pending == 0 }
        try requireComparison(pending, ==, 0)
        return errors
    }

    @Test(arguments: [(1_000, 15), (1_280, 40)])
    func aDeletionIsAdmittedOnlyIfItsCopiesFit(kibibytes: Int, fitting: Int) throws {
        let deletes = try fill(50)
        leave(kibibytes: kibibytes)
        let start = nodes.cluster.milliseconds
        for node in UInt64(1)...3 { try expectEqual(nodes.commit(deletes, at: node), .diskFull) }
        expectComparison(nodes.cluster.milliseconds - start, <, 200)
        try expectNil(nodes.commit(Array(deletes.prefix(fitting))))
    }

    @Test func overwritesCopyToo() throws {
        let puts = try fill(50).map { TransactionDraft.Change(key: $0.key, .put([1])) }
        leave(kibibytes: 1_280)
        try expectEqual(nodes.commit(puts), .diskFull)
        try expectNil(nodes.commit(Array(puts.prefix(30))))
    }

    @Test func thePartsOfATransactionCountTogether() throws {
        let first = try fill(12)
        let second = try fill(12, in: 1)
        leave(kibibytes: 1_000)
        try expectEqual(nodes.commit(first + second), .diskFull)
        try expectNil(nodes.commit(first + second.prefix(4)))
        nodes.run(seconds: 1)
        expectEqual(nodes.loops.map(\.transactions.copies.reservedBytes), [0, 0, 0])
    }

    @Test(arguments: [false, true])
    func concurrentDeletionsCountTogether(haveOneLeader: Bool) throws {
        let deletes = haveOneLeader ? try fill(24) : try fill(12) + fill(12, in: 1)
        leave(kibibytes: 1_000)
        for (key, target) in zip(FaultCluster.keys, nodes.cluster.ids) {
            let partition = try nodes.partition(of: key)
            for loop in nodes.loops { try? loop.store.transferLeadership(of: partition, to: target) }
        }
        nodes.run(seconds: 1)
        let leaders = try deletes.map { nodes.loops[0].leader(of: try nodes.partition(of: $0.key)) }
        expectEqual(Set(leaders).count, haveOneLeader ? 1 : 2)
        let errors = try commit([deletes[..<12], deletes[12...]].map { TransactionDraft(changes: Array($0)) })
        expectEqual(Set(errors), [nil, .diskFull])
    }

    @Test func aFollowerThatCannotRecoverRefusesLargeDeletionsButNotBatchesOrTheDomains() throws {
        let deletes = try fill(24)
        let domain = try fill(24, in: 1)
        try require(nodes.cluster.node(3).failing).fileBytes = 900 << 10
        leave(kibibytes: 1_000, on: [3])
        try expectEqual(nodes.commit(deletes), .diskFull)
        for start in stride(from: 0, to: 24, by: 2) {
            try expectNil(nodes.commit(Array(deletes[start..<start + 2])))
        }
        try expectNil(nodes.commit(domain))
    }

    @Test func deletesWaitForAFollowerThatIsLateWithItsCompaction() throws {
        let deletes = try fill(3)
        let domain = try fill(1, in: 1)
        let engine = try require(nodes.cluster.node(3).failing)
        // The follower has no allowance left, but its compaction fits above the floor of 704 KiB.
        engine.fileBytes = 900 << 10
        leave(kibibytes: 900 + 740, on: [3])
        try expectEqual(nodes.commit([deletes[0]]), .diskFull)
        try expectNil(nodes.commit(domain))

        engine.borrowedBytes = 640 << 10
        leave(kibibytes: 1_000, on: [3])
        try expectEqual(nodes.commit([deletes[0]]), .diskFull)

        engine.borrowedBytes = 0
        engine.fileBytes = 300 << 10
        leave(kibibytes: 1_500 + 740, on: [3])
        try expectNil(nodes.commit(deletes))
    }

    @Test func deletesStopWaitingForAFollowerThatHasNothingToFree() throws {
        let deletes = try fill(1)
        try require(nodes.cluster.node(3).failing).fileBytes = 900 << 10
        leave(kibibytes: 900 + 740, on: [3])
        try expectEqual(nodes.commit(deletes), .diskFull)
        for _ in 0..<10 { leave(kibibytes: 900 + 740, on: [3]) }
        try expectNil(nodes.commit(deletes))
    }

    @Test func aLateFollowerDoesNotWaitForTheRetention() throws {
        try expectNil(nodes.commit(fill(3)))
        try require(nodes.cluster.node(3).failing).fileBytes = 900 << 10
        leave(kibibytes: 900 + 740, on: [3])
        nodes.run(seconds: 4)
        try expectEqual(nodes.rows(PartitionKeys.Space.history, near: FaultCluster.keys[0]), 0)
    }

    @Test func essentialWritesTakeOnlyTheirMarginFromALateFollower() throws {
        let deletes = try fill(4)
        try require(nodes.cluster.node(3).failing).fileBytes = 900 << 10
        let errors = try deletes.flatMap { delete in
            leave(kibibytes: 900 + 740, on: [3])
            var expiry = TransactionDraft(changes: [delete])
            expiry.isExpiry = true
            return try commit([expiry])
        }
        expectEqual(errors, [nil, nil, nil, .diskFull])
    }

    @Test func aShortFollowerThatMissesAPollStillCounts() throws {
        leave(kibibytes: 1_000, on: [3])
        let loop = nodes.loops[0]
        let follower = nodes.loops[2].node
        let allowedBytes = try require(loop.copySpace(of: follower)).allowedBytes
        loop.placement.note(nil, of: follower, at: loop.ticks)
        expectEqual(loop.copySpace(of: follower)?.allowedBytes, allowedBytes)
        expectEqual(loop.unmeasuredCopyShare, 0)
    }

    @Test func aRestartedClusterMeasuresItsDisksFirst() throws {
        // They exceed the allowance even after the restart has freed the rest of the log's segment.
        let deletes = try fill(50)
        leave(kibibytes: 1_000)
        let options = nodes.loops[0].options
        nodes.cluster.end()
        try nodes.cluster.startAll(options)
        try expectEqual(nodes.commit(deletes), .diskFull)
    }

    /// The allowance is used up by deletes, or other files have taken far more than it.
    @Test(arguments: [(spareKibibytes: 1_000, deleted: 20), (spareKibibytes: 200, deleted: 0)])
    func aLeaseEndsWhileDeletesAreRefused(spareKibibytes: Int, deleted: Int) throws {
        let deletes = try fill(30)
        nodes.modelEngines(bytes: 600 << 10, spareBytes: spareKibibytes << 10)
        nodes.run(seconds: 2)
        if deleted > 0 { try expectNil(nodes.commit(Array(deletes[..<deleted]))) }
        nodes.run(seconds: 1)
        try expectEqual(nodes.commit([deletes[20]]), .diskFull)
        var expiry = TransactionDraft(changes: Array(deletes[20...]))
        expiry.isExpiry = true
        try expectEqual(commit([expiry]), [.diskFull])
        // Renewals copy more than the 16 KiB for essential writes, but do not count against them.
        let renewal = TransactionDraft.Change(key: FaultCluster.keys[0], .put([UInt8](repeating: 1, count: 1 << 10)))
        for _ in 0..<30 { try expectNil(nodes.commit([renewal], mayUseReserve: true)) }
        nodes.run(seconds: 1)
        let errors = try deletes[20..<24].flatMap { delete in
            expiry.changes = [delete]
            defer { nodes.run(seconds: 1) }
            return try commit([expiry])
        }
        // Garbage collection lets deletes resume only in the first case.
        expectEqual(Array(errors.prefix(deleted == 0 ? 4 : 1)), deleted == 0 ? [nil, nil, nil, .diskFull] : [nil])
    }

    @Test(arguments: [(kibibytes: 10_000, fits: false), (kibibytes: 10_500, fits: true)])
    func aPartitionIsSplitOnlyIfEachDiskCanCopyIt(kibibytes: Int, fits: Bool) throws {
        nodes.setEngineBytes(1_000 << 10)
        leave(kibibytes: kibibytes, on: [3])
        try expectEqual(nodes.loops[0].hasSpaceToSplit(nodes.partition(of: FaultCluster.keys[0])), fits)
    }

    @Test func ampleDisksMeasureNothing() throws {
        try expectNil(nodes.commit(fill(5)))
        expectEqual(nodes.loops.map(\.transactions.copies.reservedBytes), [0, 0, 0])
    }

    @Test(
        arguments: [(DiskLevel.ample, 9_000), (.low, 4_200), (.tight, 1_200), (.reserve, 1_000), (.reserve, 800)],
        1...3
    )
    func everythingCanBeDeletedAndACompactionAlwaysFits(start: (level: DiskLevel, kibibytes: Int), seed: Int) throws {
        var random = SeededGenerator(seed: UInt64(start.kibibytes + seed))
        let (count, maxBytes) = seed == 3 ? (UInt8(120), 4 << 10) : (40, 20 << 10)
        var batches = try [0, 1].map { partition in
            try fill(count, in: partition) { Int.random(in: 1...maxBytes, using: &random) }
        }
        if seed == 3 { batches = batches.joined().map { [$0] } }
        if seed == 2 { batches = [batches.joined().shuffled(using: &random)] }
        nodes.modelEngines(bytes: Int(count) * maxBytes, spareBytes: start.kibibytes << 10)
        nodes.run(seconds: 2)
        expectEqual(nodes.loops[0].store.diskLevel, start.level)
        for _ in 0..<100 where !batches.isEmpty {
            let errors = try commit(batches.map { TransactionDraft(changes: $0) })
            expect(Set(errors).isSubset(of: [nil, .diskFull]))
            batches = zip(batches, errors).filter { $1 != nil }.flatMap { batch, _ in
                let cut = Int.random(in: 1...batch.count, using: &random)
                return [Array(batch[..<cut]), Array(batch[cut...])].filter { !$0.isEmpty }
            }
            nodes.run(seconds: 1)
        }
        expectEmpty(batches)
        expectComparison(nodes.leastSpareBytes, >=, nodes.loops[0].options.compactionFloorBytes)
        nodes.run(seconds: 12)
        for key in FaultCluster.keys {
            try expectEqual(nodes.rows(PartitionKeys.Space.current, near: key), 0)
            try expectEqual(nodes.rows(PartitionKeys.Space.history, near: key), 0)
        }
    }
}

import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

/// Leadership and writers on disks that are busy or stalled.
@Suite struct BusyDiskTests {
    private let cluster = ScriptedCluster(nodes: 3) {
        $0.clients = 0
        $0.loop.store.raft.quiesceTicks = 200
        $0.loop.log.segmentBytes = 1 << 20
        $0.loop.log.batchBytes = 256 << 10
    }

    private final class Write {
        var result: Result<Timestamp, TransactionError>?

        var isCommitted: Bool { (try? result?.get()) != nil }
    }

    private func write(_ key: [UInt8], bytes: Int = 1, at node: UInt64 = 1, seconds: Int = 5) throws -> Write {
        let loop = try cluster.loop(node)
        let write = Write()
        let draft = TransactionDraft(changes: [.init(key: key, .put([UInt8](repeating: 1, count: bytes)))])
        loop.commit(draft, loop.transactionAttempt(age: nil), patience: .seconds(seconds)) { write.result = $0 }
        return write
    }

    private func key(_ number: UInt8, inNamespace id: UInt8 = 1) -> [UInt8] {
        [KeySpace.namespaces, 0, 0, 0, 0, 0, 0, 0, id, 0, number]
    }

    private var terms: [Term?] { cluster.world.systemPartitions.map { cluster.world.leader(of: $0)?.1.term } }

    private var leader: UInt64? { cluster.world.leader(of: cluster.partition)?.0.node.rawValue }

    private func setBacklogs(_ backlog: WriteBacklog) {
        for machine in cluster.world.machines { machine.engine?.writeBacklog = backlog }
    }

    /// Leaderships are balanced by then, and the idle groups have quiesced.
    init() { cluster.run(seconds: 5) }

    @Test func slowSyncsCostNoLeadership() throws {
        let before = terms
        for machine in cluster.world.machines { machine.usualDiskMicroseconds = 1_000_000...2_000_000 }
        let write = try write(key(0), seconds: 25)
        cluster.run { write.result != nil }
        expect(write.isCommitted)
        expectEqual(terms, before)
    }

    @Test func fullBuffersEverywhereStopApplyingButCostNoLeadership() throws {
        let before = terms
        let store = try cluster.loop(1).store
        let metaIndex = store.appliedPosition(of: StoreLoop.metaPartition)
        setBacklogs(WriteBacklog(buffers: .reserved))
        let patient = try write(key(0), seconds: 20)
        let hasty = try write(key(1), seconds: 1)
        cluster.run(seconds: 8)
        expectNil(patient.result)
        expectEqual(hasty.result, .failure(.unknown))
        expectComparison(store.writeStallTicks, >, 0)
        expectComparison(store.appliedPosition(of: StoreLoop.metaPartition), !=, metaIndex)
        setBacklogs(WriteBacklog())
        cluster.run { patient.result != nil }
        expect(patient.isCommitted)
        expectEqual(terms, before)
    }

    @Test func largeCopiesLeaveTheLastBufferToOtherPartitions() throws {
        let keys = (UInt8(0)..<120).map { key($0) }
        for key in keys {
            let put = try write(key, bytes: 60 << 10)
            cluster.run { put.result != nil }
        }
        setBacklogs(WriteBacklog(isLastBuffer: true))
        let loop = try cluster.loop(1)
        let deletion = Write()
        let draft = TransactionDraft(changes: keys.map { .init(key: $0, .delete) })
        loop.commit(draft, loop.transactionAttempt(age: nil), patience: .seconds(10)) { deletion.result = $0 }
        cluster.run(seconds: 1)
        let gift = try write([KeySpace.domain, 0xFF, 0, 0])
        cluster.run { gift.result != nil }
        expect(gift.isCommitted)
        expectNil(deletion.result)
        setBacklogs(WriteBacklog())
        cluster.run { deletion.result != nil }
        expect(deletion.isCommitted)
    }

    @Test(arguments: [WriteBacklog.Buffers.reserved, .full])
    func aLeaderThatCannotApplyMakesWay(buffers: WriteBacklog.Buffers) throws {
        let old = try require(leader)
        cluster[old].engine?.writeBacklog = WriteBacklog(buffers: buffers)
        let write = try write(key(0), at: old % 3 + 1, seconds: 15)
        cluster.run(seconds: 2.5)
        expectEqual(leader, old)
        cluster.run { write.result != nil }
        cluster.run(seconds: 3)
        expect(write.isCommitted)
        expectComparison(leader, !=, old)
    }

    @Test func onlyTheHeavyWriterWaits() throws {
        let partition = try require(cluster.loop(1).routing.partition(of: key(0)))
        let leader = try require(cluster.world.leader(of: partition)).0.node.rawValue
        let follower = leader % 3 + 1
        setBacklogs(WriteBacklog(maxBytesPerSecond: 10_000))
        cluster.run(seconds: 0.1)
        let heavy = try (0..<4).map { (number: UInt8) in
            // The puts of one turn would share a request, and be admitted together.
            cluster.run(seconds: 0.002)
            return try write(key(number), bytes: 10_000, at: follower)
        }
        cluster.run(seconds: 0.2)
        let late = try write(key(9), at: leader, seconds: 1)
        let forwarded = try write(key(10), at: follower, seconds: 1)
        let light = try (0..<3).map { try write(key($0, inNamespace: 2)) }
        let site = try (0..<3).map { try write([KeySpace.domain, 0, 0, $0], bytes: 5_000) }
        cluster.run(seconds: 0.2)
        expectAll(light + site) { $0.isCommitted }
        expectEqual(heavy.count(where: \.isCommitted), 1)
        cluster.run(seconds: 3.5)
        expectAll(heavy) { $0.isCommitted }
        expectEqual(late.result, .failure(.overloaded))
        try expectNil(cluster.get(key(9)))
        // A follower sends a waiting write again, and then cannot know that every copy was refused.
        expectEqual(forwarded.result, .failure(.unknown))
        try expectNil(cluster.get(key(10)))
    }
}

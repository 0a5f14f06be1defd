import KVStore
import Raft
import TestAssertions
import Testing

@testable import KVStoreHarness

/// A replica with a damaged log runs only if it has applied all damaged entries.
@Suite struct DamagedReplicaTests {
    private let node = SimulatedNode(NodeID(1), options: StoreOptions(), seed: 1)

    init() throws {
        try node.start()
        try node.store?.create(partition, initial: Configuration(voters: [NodeID(1)]))
        try lead()
    }

    private func lead() throws {
        for _ in 0..<200 {
            node.store?.tick()
            _ = try node.settle()
        }
        expectEqual(node.store?.status(of: partition)?.role, .leader)
    }

    private func write(_ numbers: ClosedRange<UInt128>) throws {
        for number in numbers {
            let change = put("key \(number)", "needle \(number)")
            try node.store?.submit(command(number, change), to: partition, token: RequestToken(1))
            try expectEqual(node.settle().count, 1)
        }
    }

    private func value(_ key: String) throws -> [UInt8]? {
        try node.store?.reader(of: partition)?.value(of: bytes(key)[...])
    }

    /// Stops the process, corrupts a written value on disk, and restarts.
    private func restart(damaging number: Int?) throws {
        node.crash(power: nil)
        if let number {
            let needle = bytes("needle \(number)")
            var found = 0
            for name in node.disk.fileNames("log") where name.hasSuffix(".segment") {
                let contents = node.disk.contents("log", name) ?? []
                for offset in contents.indices where contents[offset...].starts(with: needle) {
                    node.disk.corrupt("log", name, at: offset, mask: 0x10)
                    found += 1
                }
            }
            expectEqual(found, 1)
        }
        try node.start()
    }

    @Test(arguments: 1...5)
    func damageToAppliedAndFlushedEntriesIsTolerated(number: Int) throws {
        try write(1...5)
        let last = try require(node.store?.status(of: partition)).last
        try node.engine?.flush()
        try restart(damaging: number)
        expectEqual(node.store?.recovery.failures, [])
        expectEqual(node.store?.status(of: partition)?.base, last)
        try lead()
        try expectEqual(value("key \(number)"), bytes("needle \(number)"))
        try write(6...7)
        // The repair was persisted and is not repeated.
        try restart(damaging: nil)
        let disk = node.disk.copy(seed: 1)
        disk.kill()
        expectEqual(node.store?.recovery.failures, [])
        let opened = try WriteAheadLog.open(in: disk.directory("log"), options: .small)
        expectEqual(opened.recovery.groups.map(\.floor), [nil])
        try lead()
        try expectEqual(value("key 7"), bytes("needle 7"))
    }

    @Test(arguments: [1, 3, 5])
    func ifUnflushedEntriesFollowTheDamageTheReplicaDoesNotRunAndReportsWhy(number: Int) throws {
        try write(1...2)
        try node.engine?.flush()
        try write(3...5)
        let last = try require(node.store?.status(of: partition)).last
        try restart(damaging: number)
        expectEqual(node.store?.partitions, [])
        let failure = try require(node.store?.recovery.failures.first)
        expectEqual(failure.partition, partition)
        expectEqual(failure.reason, .logDamaged(.position(last)))
        expectContains("\(failure.reason)", "entry \(last.index) of term \(last.term)")
        let heartbeat = Message.heartbeat(Heartbeat(commit: .zero, readRound: .none))
        node.store?.receive(
            .raft(Envelope(partition: partition, from: NodeID(2), to: NodeID(1), term: Term(9), message: heartbeat))
        )
        expectEqual(node.store?.drops.notRunning, 1)
        // The state persists, although the entries after the damage may be gone by now.
        try restart(damaging: nil)
        expectEqual(node.store?.recovery.failures.map(\.reason), [.logDamaged(.position(last))])
    }
}

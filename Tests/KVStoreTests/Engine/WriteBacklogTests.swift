import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite(.timeLimit(.minutes(5))) struct WriteBacklogTests {
    @Test func anEngineSlowsAndThenStopsItsWritersBeforeAWriteBlocks() throws {
        var options = RocksOptions(directory: "\(try TemporaryDirectory.make())/data")
        options.writeBufferBytes = 16 << 10
        let gate = FlushGate(.begun)
        let engine = try RocksEngine(options) { gate.pass($0) }
        var steps = [engine.writeBacklog]
        while engine.writeBacklog.buffers < .full {
            try engine.put("key", String(repeating: "v", count: 1_000))
            if steps.last != engine.writeBacklog { steps.append(engine.writeBacklog) }
        }
        gate.open()
        expectEqual(steps.map(\.buffers), [.available, .available, .available, .reserved, .full])
        let rates: [Int?] = steps.prefix(3).map { $0.maxBytesPerSecond.map { $0 >> 20 } }
        expectEqual(rates, [nil, 16, 2])
        expectEqual(steps.map(\.isLastBuffer), [false, false, true, true, true])
        try engine.flush()
        expectEqual(engine.writeBacklog, WriteBacklog())
    }

    @Test func aFollowerKeepsItsUnappliedEntriesOnDisk() throws {
        var options = StoreOptions()
        options.raft.entryCacheBytes = 4_000
        let trio = try StoreTrio(options)
        try trio.live(300)
        let leader = try require(trio.leader)
        let follower = try require(trio.nodes.first { $0.id != leader.id })
        let before = trio.applied(follower)
        follower.engine?.writeBacklog = WriteBacklog(buffers: .full)
        for number in UInt64(1)...40 {
            let write = command(UInt128(number), put("a", String(repeating: "v", count: 1_000)))
            try leader.store?.submit(write, to: partition, token: RequestToken(number))
            try trio.live(2)
        }
        let core = try require(follower.store?.replicas[partition]?.core)
        expectEqual(trio.applied(follower), before)
        expectComparison(core.cachedBytes, <=, 4_000)
        follower.engine?.writeBacklog = WriteBacklog()
        try trio.live(20)
        expectEqual(trio.applied(follower), trio.applied(leader))
    }

    @Test func theQueueOfWritesIsBounded() {
        var queue = WriteQueue<Int>()
        _ = queue.tick(bytesPerTick: 1)
        let verdicts = (0..<4).map { queue.offer($0, bytes: WriteQueue<Int>.maxBytes / 2, by: [1]) }
        expectEqual(verdicts, [.admitted, .queued, .queued, .refused])
        expectEqual(queue.offer(4, bytes: 1, by: [2]), .admitted)
        expectEqual(queue.tick(bytesPerTick: nil), [1, 2])
    }
}

import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Three loops with two partitions, whose clocks and disks a test breaks.
final class FaultCluster {
    /// One key in each partition.
    static let keys = [OperatorKeys.stored([1]), [KeySpace.domain, 0x20, 0x00, 1]]

    let cluster = LoopCluster(3)
    private let options: StoreLoopOptions
    /// The least that a compaction would have left free since ``modelEngines(bytes:spareBytes:)``.
    private(set) var leastSpareBytes = Int.max

    init(_ adjust: (inout StoreLoopOptions) -> Void = { _ in }) throws {
        var options = StoreLoopOptions()
        options.criticalDiskBytes = 256 << 10
        options.reservedDiskBytes = 1 << 20
        options.resumeDiskBytes = 2 << 20
        options.log.segmentBytes = 256 << 10
        options.log.batchBytes = 128 << 10
        options.log.zeroAheadBytes = 2 << 10
        options.placement = PlacementOptions()
        options.placement?.partitions = 2
        adjust(&options)
        self.options = options
        try cluster.startAll(options)
        cluster.create(StoreLoop.metaPartition)
        try awaitService()
    }

    deinit { cluster.end() }

    var loops: [StoreLoop] { cluster.ids.compactMap { cluster.node($0.rawValue).loop } }

    private func awaitService() throws {
        let isReady = cluster.run(milliseconds: 20_000) {
            loops.allSatisfy { loop in
                loop.routing.isComplete && loop.clusterTime > .zero && loop.store.partitions.count == 3
                    && loop.store.partitions.allSatisfy { loop.store.leader(of: $0) != nil }
            }
        }
        try require(isReady)
        run(seconds: 2)
    }

    func run(seconds: UInt64) { cluster.run(milliseconds: 1_000 * seconds) }

    /// Stops all nodes, and starts them again after `pause` with clocks that are wrong by `clockError`.
    func restart(after pause: Duration = .zero, clockError: Duration = .zero) throws {
        cluster.end()
        cluster.run(milliseconds: UInt64(pause.nanoseconds / 1_000_000))
        setClocks(wrongBy: clockError)
        try cluster.startAll(options)
        try awaitService()
    }

    /// Stops some nodes, and starts them again after `pause`. The others keep running.
    func restart(only nodes: [UInt64], after pause: Duration = .zero) throws {
        for node in nodes { cluster.node(node).kill() }
        cluster.run(milliseconds: UInt64(pause.nanoseconds / 1_000_000))
        for node in nodes { try cluster.node(node).start(options) }
        try awaitService()
    }

    func setClocks(of nodes: [UInt64] = [1, 2, 3], wrongBy error: Duration) {
        for node in nodes { cluster.node(node).clockError = error.nanoseconds / 1_000_000 }
    }

    func leave(_ bytes: Int?, on nodes: [UInt64] = [1, 2, 3]) {
        for node in nodes {
            let disk = cluster.node(node).disk
            disk.capacityBytes = bytes.map { disk.usedBytes + $0 }
        }
    }

    /// Sets the size that each engine reports for its files.
    func setEngineBytes(_ bytes: Int) {
        for id in cluster.ids { cluster.node(id.rawValue).failing?.fileBytes = bytes }
    }

    /// Models the engines' files, which are not on the simulated disks. From now on, a copy takes its space at once.
    /// Garbage collection frees it and its original, if the disk has the space for a compaction of all files.
    ///
    /// - Parameter spareBytes: The free space in addition to `engineBytes`. The log's growth is not counted.
    func modelEngines(bytes engineBytes: Int = 0, spareBytes: Int) {
        var freedBytes: [NodeID: Int] = [:]
        var last = cluster.nanoseconds
        cluster.afterEachAction = { [unowned self] in
            // Often enough, because a flush takes a millisecond.
            guard cluster.nanoseconds > last else { return }
            last = cluster.nanoseconds
            for loop in loops {
                let counts = loop.store.partitions.compactMap { loop.store.machine(of: $0)?.garbage }
                let grownBytes = counts.reduce(0) { $0 + $1.versionBytes } - freedBytes[loop.node, default: 0]
                let fileBytes = max(0, engineBytes + grownBytes)
                let freeBytes = 2 * engineBytes + spareBytes - fileBytes
                cluster.node(loop.node.rawValue).failing?.fileBytes = fileBytes
                leave(freeBytes, on: [loop.node.rawValue])
                leastSpareBytes = min(leastSpareBytes, freeBytes - fileBytes)
                if freeBytes - fileBytes >= options.compactionFloorBytes {
                    freedBytes[loop.node] = 2 * counts.reduce(0) { $0 + $1.collectedBytes }
                }
            }
        }
    }

    /// Makes a request and runs the cluster until it completes.
    func ask<Value>(_ request: (@escaping (Value) -> Void) -> Void) throws -> Value {
        var answer: Value?
        request { answer = $0 }
        cluster.run(milliseconds: 20_000) { answer != nil }
        return try require(answer)
    }

    /// Returns the error, or nil if the changes were committed.
    func commit(
        _ changes: [TransactionDraft.Change],
        mayUseReserve: Bool = false,
        at node: UInt64 = 1
    ) throws -> TransactionError? {
        var draft = TransactionDraft(changes: changes)
        draft.mayUseReserve = mayUseReserve
        let loop = cluster.loop(node)
        let result = try ask { loop.commit(draft, loop.transactionAttempt(age: nil), patience: .seconds(5), reply: $0) }
        if case .failure(let error) = result { return error } else { return nil }
    }

    func timestamp(at node: UInt64 = 1) throws -> Result<Timestamp, TransactionError> {
        try ask { cluster.loop(node).timestamp(patience: .seconds(5), reply: $0) }
    }

    /// How far cluster time is ahead of the true time, in whole seconds.
    var timeError: Int64 {
        get throws { (Int64(try timestamp().get().milliseconds) - Int64(cluster.milliseconds)) / 1_000 }
    }

    func partition(of key: [UInt8]) throws -> PartitionID { try require(loops[0].routing.partition(of: key)) }

    /// Counts the rows that node 1 has in one space of a key's partition.
    func rows(_ space: UInt8, near key: [UInt8]) throws -> Int {
        let machine = try require(loops[0].store.machine(of: try partition(of: key)))
        let rows = try machine.engine.iterator(over: machine.keys.all(space))
        var count = 0
        var hasRow = try rows.seekToFirst()
        while hasRow {
            count += 1
            hasRow = try rows.next()
        }
        return count
    }
}

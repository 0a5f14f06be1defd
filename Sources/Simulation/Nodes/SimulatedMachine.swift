import KVStore
import Raft

/// A machine with a clock, at most one process, and disks that outlive the process.
final class SimulatedMachine {
    let id: NodeID
    private(set) var disk: SimulatedDisk
    var engineDisk = MemoryDisk()
    /// The other nodes, as its settings name them.
    var peers: [NodeID] = []
    /// Whether the cluster began with this node.
    var isFounder = true
    /// Whether the machine never starts again.
    var isRetired = false
    /// Why its last process must not take part in the cluster.
    var refusal: NodeRefusal?
    /// What has happened to its disks.
    var losses: [Casualty.Kind] = []
    /// Whether its disk was put back at a time when its peers could not know.
    var mayContradict = false
    /// Whether its processes are told that all nodes start from copies.
    var startsAsCopy = false
    /// Its disks as an earlier process left them.
    var copy: Copy?
    /// The id of each partition's replica when it was last inspected. Never iterated.
    var replicas: [PartitionID: NodeID] = [:]
    private(set) var engine: MemoryEngine?
    var process: SimulatedProcess?
    /// The newest feature level that the installed binary supports.
    var program = FeatureLevel.simulatedNewest
    /// The highest feature level that its processes have read from or written to its log.
    private(set) var logLevel = FeatureLevel.first
    var chance: Chance
    /// The clock's speed, in millionths of true time.
    let clockRate: Int64
    /// The wall clock at virtual time zero, in milliseconds since 1970. It may be off by an hour.
    var calendarStart: UInt64
    /// The normal disk write latency.
    var usualDiskMicroseconds: ClosedRange<Int>
    /// The latency multiplier during a slow-disk fault.
    var diskSlowness = 1
    var coldRows: ColdRowsMix?
    /// Whether an earlier process has ended, so that the current one is a restart.
    private(set) var hasRestarted = false
    private var earlierCacheMisses = 0
    private let onFailure: (StoreError?) -> Void

    struct Copy {
        let disk: SimulatedDisk
        let engineDisk: MemoryDisk
        let watermark: Watermark
    }

    init(
        _ id: NodeID,
        chance: Chance,
        clockRate: Int64,
        diskMicroseconds: ClosedRange<Int>,
        onFailure: @escaping (StoreError?) -> Void
    ) {
        self.id = id
        self.chance = chance
        self.clockRate = clockRate
        self.onFailure = onFailure
        usualDiskMicroseconds = diskMicroseconds
        calendarStart = 1_800_000_000_000 + UInt64(self.chance.from(0...7_200_000))
        disk = SimulatedDisk(seed: self.chance.bits())
    }

    /// Reports that the process ended because of `error` or, if nil, an injected crash.
    func processFailed(_ error: StoreError?) { onFailure(error) }

    func diskTime(_ worker: LoopWorker) -> Duration {
        let time = chance.microseconds(usualDiskMicroseconds)
        return .nanoseconds(time.nanoseconds * Int64(diskSlowness) * (worker == .engine ? 20 : 1))
    }

    var cacheMisses: Int { earlierCacheMisses + (engine?.cache?.misses ?? 0) }

    /// A few reads are slow enough to outlast a leadership, a split or a snapshot.
    func readTime() -> Duration {
        guard let coldRows else { return diskTime(.reader) }
        let isOutlier = chance.perMillion(coldRows.outliersPerMillion)
        return isOutlier ? chance.milliseconds(20...400) : chance.microseconds(coldRows.readMicroseconds) * diskSlowness
    }

    /// Ends the process, if any. With `power`, unsynced data may be lost.
    func endProcess(power: SimulatedDisk.Survival?) {
        if let loop = process?.loop { logLevel = max(logLevel, loop.levels.log) }
        hasRestarted = true
        process?.die()
        process = nil
        earlierCacheMisses = cacheMisses
        engine?.crash()
        engine = nil
        if let power { disk.losePower(power) } else { disk.kill() }
    }

    /// Copies the disks of a machine whose process has ended at the given watermark.
    func takeCopy(at watermark: Watermark) {
        copy = Copy(disk: disk.copy(seed: chance.bits()), engineDisk: engineDisk.copy("engine"), watermark: watermark)
    }

    func restore(_ copy: Copy?) {
        guard let copy else { preconditionFailure("there must be a copy") }
        disk = copy.disk.copy(seed: chance.bits())
        engineDisk = copy.engineDisk.copy("engine")
    }

    func wipe() {
        disk = SimulatedDisk(seed: chance.bits())
        engineDisk = MemoryDisk()
    }

    /// Flushes a random part of the engine's unflushed writes, as a real engine may at any time.
    func flushSome() {
        guard let engine, engine.writeNumber > engine.durableWriteNumber else { return }
        let number = engine.durableWriteNumber + 1 + chance.bits() % (engine.writeNumber - engine.durableWriteNumber)
        do {
            try engine.flush(through: number)
        } catch {
            preconditionFailure("an engine that is open can be flushed: \(error)")
        }
    }
}

extension SimulatedMachine: NodeStorage {
    func logDirectory() throws(DiskError) -> any DiskDirectory { disk.directory("log") }

    func openEngine() throws(EngineError) -> any Engine {
        let engine = try MemoryEngine(engineDisk, directory: "engine")
        if let coldRows {
            var evictions = chance.fork()
            engine.cache = SimulatedCache { evictions.percent(coldRows.evictionPercent) }
        }
        self.engine = engine
        return engine
    }
}

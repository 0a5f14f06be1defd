import KVStore
import Raft

/// The configuration of a run, drawn from its seed.
struct WorldOptions {
    var nodes: Int
    var partitions: Int
    var clients: Int
    var keys: Int
    /// The length of the fault phase.
    var faultDuration: Duration
    /// Whether messages are encoded and decoded, as between real machines.
    var usesWireFormat: Bool
    var loop = StoreLoopOptions()
    /// Nil if there are no transactions.
    var transactions: TransactionMix?
    /// Nil if all nodes run the newest binary from the start.
    var upgrade: UpgradeMix?
    /// Nil if all rows are cached.
    var coldRows: ColdRowsMix?
    /// Nil if the cluster keeps the nodes that it begins with.
    private(set) var membership: MembershipMix?
    /// Nil if the cluster keeps the partitions that it begins with.
    private(set) var repartitioning: RepartitionMix?
    /// Nil unless faults are aimed at splits and merges.
    private(set) var interruptions: InterruptionMix?
    /// The mean interval between steps of cluster time; nil for none.
    private(set) var clockStep: Duration?
    /// Whether nodes, disks and the network between nodes are free of faults. Clocks may still jump. A faulty cluster
    /// is often unavailable, so too few requests reach late steps, such as a refund, to race there.
    var isStable = false

    init(_ chance: inout Chance, faultSeconds: Int) {
        nodes = chance.pick([3, 3, 3, 4, 5, 5])
        partitions = chance.from(1...5)
        clients = chance.from(2...8)
        keys = chance.from(2...12)
        usesWireFormat = chance.percent(20)
        faultDuration = .milliseconds(chance.from(faultSeconds * 700...faultSeconds * 1300))
        loop.maintenanceTicks = chance.from(5...60)
        loop.maintenanceBytes = chance.pick([4 << 10, 1 << 20])
        loop.flushLogBytes = chance.pick([16 << 10, 64 << 10, 1 << 20])
        loop.reservedDiskBytes = 48 << 10
        loop.criticalDiskBytes = 12 << 10
        loop.resumeDiskBytes = 64 << 10
        loop.handOverTicks = 100
        drawStore(&chance)
        drawRaft(&chance)
        loop.log.segmentBytes = chance.pick([16 << 10, 64 << 10])
        loop.log.batchBytes = 8 << 10
        loop.log.zeroAheadBytes = chance.pick([512, 2 << 10, 8 << 10])
        loop.log.compressionBytes = chance.pick([64, 512])
    }

    /// Draws a run in which partitions change all the time and those changes are interrupted. Its ledger has enough
    /// clients and accounts for several unfinished transactions to have intents in one partition.
    init(interruptingChanges seed: UInt64, faultSeconds: Int) {
        var chance = Chance(seed: seed ^ 0x696E_7465_7272_7570)
        self.init(&chance, faultSeconds: faultSeconds)
        partitions = 1
        clients = 1
        var mix = TransactionMix(drawing: &chance)
        mix.hasLedger = true
        mix.hasLists = false
        mix.hasRegisters = false
        mix.clients = chance.from(12...20)
        mix.auditors = 4
        mix.accounts = 16...40
        mix.partitions = chance.from(2...4)
        mix.coordinatorDeathPercent = 0
        mix.oracleKill = nil
        take(mix)
        var changes = RepartitionMix(drawing: &chance)
        changes.order = .milliseconds(chance.from(50...200))
        changes.mergePercent = 30
        take(changes)
        interruptions = InterruptionMix(&chance)
        coldRows = .draw(seed: seed)
    }

    /// Draws the transaction options without affecting the seed's other choices.
    mutating func drawTransactions(seed: UInt64) {
        guard let mix = TransactionMix(Chance(seed: seed ^ 0x7472_616E_7361_6374)) else { return }
        take(mix)
        drawUpgrade(seed: seed)
        if let mix = MembershipMix(Chance(seed: seed ^ 0x6D65_6D62_6572_7321)) { take(mix) }
        drawRepartitioning(seed: seed)
    }

    private mutating func drawRepartitioning(seed: UInt64) {
        if let mix = RepartitionMix(Chance(seed: seed ^ 0x7370_6C69_7473_2121)) { take(mix) }
    }

    private mutating func take(_ mix: RepartitionMix) {
        repartitioning = mix
        loop.placement = loop.placement.map(mix.adjusting)
    }

    mutating func take(_ mix: MembershipMix) {
        membership = mix
        nodes = mix.founders
        loop.membership?.deadTicks = mix.deadTicks
        loop.store.snapshotBytesPerTick = mix.snapshotBytesPerTick
        if let ticks = mix.comparisonTicks {
            loop.membership?.comparisonTicks = ticks
            loop.membership?.comparisonBytesPerTick = 4 << 10
        }
        // A loss takes seconds to repair, and the next one waits for that.
        faultDuration *= 2
    }

    /// Draws the options for running services, and minimizes the other workloads.
    mutating func drawServices(seed: UInt64) {
        var chance = Chance(seed: seed ^ 0x7365_7276_6963_6573)
        isStable = chance.percent(40)
        var mix = TransactionMix(forServices: chance.fork())
        if isStable {
            mix.coordinatorDeathPercent = 0
            mix.oracleKill = nil
        }
        take(mix)
        // Services write the jobs of many donations in one commit, which must fit into a batch.
        loop.log.segmentBytes = 128 << 10
        loop.log.batchBytes = 64 << 10
        loop.store.toleratedLogBytes = 2 * loop.log.segmentBytes
        partitions = 1
        clients = 1
        if !isStable { drawUpgrade(seed: seed) }
        if !isStable { drawRepartitioning(seed: seed) }
    }

    /// Changes the options for services into those that ``ApplicationWorkload`` describes.
    mutating func draw(for workload: any ApplicationWorkload, seed: UInt64) {
        var chance = Chance(seed: seed ^ 0x6170_706C_6963_6174)
        upgrade = nil
        var changes = RepartitionMix(drawing: &chance)
        changes.order = .milliseconds(chance.from(300...1500))
        changes.mergePercent = 40
        take(changes)
        // Each commit makes every node poll every partition of a watched range, so small clusters run many more seeds.
        nodes = min(nodes, chance.pick([3, 3, 3, 5]))
        clients = 0
        loop.store.raft.heartbeatTicks = 5
        loop.store.raft.idleHeartbeatTicks = nil
        transactions?.partitions = 2
        loop.placement?.partitions = 2
        loop.placement?.maxPartitions = chance.pick([3, 4, 5, 7])
        var faults = InterruptionMix(&chance)
        faults.hasRandomFaults = !isStable
        faults.abandonPercent = 25
        faults.stalledRequestPercent = chance.pick([0, 0, 5])
        if isStable {
            faults.faultPercent = 0
            faults.stalledRequestPercent = 0
        }
        interruptions = faults
        if chance.percent(40) { clockStep = .milliseconds(chance.from(1500...6000)) }
        guard workload.keepsHistory else { return }
        transactions?.collection = nil
        loop.transactions.collection.retention = .seconds(365 * 86_400)
    }

    /// Changes the options for services into those that ``HealthyWorkload`` describes.
    mutating func makeHealthy() {
        isStable = true
        faultDuration = .zero
        upgrade = nil
        repartitioning = nil
        nodes = 3
        clients = 0
        coldRows = nil
        transactions?.coordinatorDeathPercent = 0
        transactions?.partitions = 2
        let defaults = StoreLoopOptions()
        loop.store = defaults.store
        loop.transactions = defaults.transactions
        loop.placement = PlacementOptions()
        loop.placement?.partitions = 2
        loop.placement?.settlingTicks = 30
    }

    private mutating func drawUpgrade(seed: UInt64) {
        upgrade = UpgradeMix(Chance(seed: seed ^ 0x7570_6772_6164_6573))
    }

    mutating func take(_ mix: TransactionMix) {
        transactions = mix
        loop.transactions.timeToLive = mix.timeToLive
        loop.transactions.collection = mix.garbageCollection
        loop.transactions.recentChangesBytes = mix.recentChangesBytes
        loop.transactions.scannedWrites = mix.scannedWrites
        loop.transactions.loopScanEntries = mix.loopScanEntries
        loop.store.journalBytes = mix.journalBytes
        // Tiny garbage collection batches keep the log busy, so followers would otherwise always lag by an entry.
        if mix.hasTinyBatches { loop.store.raft.announcesCommits = true }
        // Lists grow continuously.
        loop.log.segmentBytes = 64 << 10
        loop.log.batchBytes = 16 << 10
        loop.placement = PlacementOptions()
        loop.placement?.partitions = mix.partitions
        // Short enough to pass between two faults.
        loop.placement?.settlingTicks = 30
        loop.membership = MembershipOptions(cluster: ClusterID(1))
    }

    private mutating func drawStore(_ chance: inout Chance) {
        loop.store.keptEntries = chance.pick([0, 3, 20, 200])
        loop.store.applyBytesPerTurn = chance.pick([1, 500, 4 << 20])
        loop.store.snapshotChunkBytes = chance.pick([150, 400, 64 << 10])
        loop.store.snapshotRetryTicks = chance.from(5...20)
        loop.store.snapshotTimeoutTicks = chance.from(60...300)
        loop.store.maxOutgoingSnapshots = chance.from(1...3)
        loop.store.maxIncomingSnapshots = chance.from(1...3)
        loop.store.readTimeoutTicks = chance.from(20...100)
        if chance.percent(20) {
            loop.store.maxPendingCommands = chance.from(1...4)
            loop.store.maxPendingReads = chance.from(1...4)
        }
    }

    private mutating func drawRaft(_ chance: inout Chance) {
        loop.store.raft.heartbeatTicks = chance.from(2...5)
        loop.store.raft.electionTicks = chance.from(15...40)
        loop.store.raft.quiesceTicks = chance.percent(50) ? chance.from(5...60) : nil
        if loop.store.raft.quiesceTicks != nil, loop.store.raft.electionTicks >= 6 * loop.store.raft.heartbeatTicks {
            loop.store.raft.idleHeartbeatTicks = 2 * loop.store.raft.heartbeatTicks
        }
        loop.store.raft.sendsReadRoundsToQuorum = loop.store.raft.electionTicks % 4 != 0
        loop.store.raft.maxMessageEntries = chance.pick([1, 4, 1024])
        loop.store.raft.maxInflightMessages = chance.pick([1, 4, 64])
        loop.store.raft.entryCacheBytes = chance.pick([0, 400, 4 << 20])
        loop.store.raft.maxApplyBytes = chance.pick([1, 300, 1 << 20])
        loop.store.raft.promotionLagEntries = chance.pick([0, 10, 256])
        if chance.percent(20) { loop.store.raft.maxUncommittedBytes = 2000 }
        loop.store.raft.announcesCommits = chance.percent(30)
        loop.store.followerApplyTicks = chance.pick([0, 2, 6])
    }
}

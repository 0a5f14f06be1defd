import KVStore

/// A run's transaction workloads and their faults. Drawn independently of the seed's other choices.
struct TransactionMix {
    var hasLedger: Bool
    var hasLists: Bool
    var hasRegisters: Bool
    /// Clients of each workload.
    var clients: Int
    /// The bounds on the number of the ledger's accounts.
    var accounts = 2...8
    /// How many of the ledger's clients only read.
    var auditors = 0
    /// Partitions over which the keys of transactions are spread.
    var partitions: Int
    /// The percentage of commits during which the coordinator crashes.
    var coordinatorDeathPercent: Int
    /// The mean interval between crashes of the meta partition's leader, which hosts the timestamp oracle.
    var oracleKill: Duration?
    /// The mean interval between wall clock jumps of up to an hour.
    var calendarJump: Duration?
    /// The mean interval between forced garbage collections.
    var collection: Duration?
    var timeToLive: Duration
    /// The options of the leaders' automatic garbage collection.
    var garbageCollection = GarbageCollectionOptions()
    /// Whether there are change feed consumers.
    var hasSubscribers: Bool
    /// Limits of the change feed.
    var recentChangesBytes: Int
    var journalBytes: Int
    var loopScanEntries: Int
    var scannedWrites: Int
    /// The randomness of the transaction workloads.
    var chance: Chance

    /// Whether garbage collection examines only a few rows at a time.
    var hasTinyBatches: Bool { garbageCollection.pieceRows < 20 }

    /// Returns nil if the seed has no transactions.
    init?(_ drawn: Chance) {
        var chance = drawn
        guard chance.percent(70) else { return nil }
        self.init(drawing: &chance)
    }

    /// Creates a mix without store workloads, because services own the domain's keys.
    init(forServices drawn: Chance) {
        var chance = drawn
        self.init(drawing: &chance)
        hasLedger = false
        hasLists = false
        hasRegisters = false
        hasSubscribers = false
        // Requests, and thus their snapshots, last for seconds, and simulated clocks differ by up to 10%.
        garbageCollection.retention = max(garbageCollection.retention, .seconds(10))
    }

    init(drawing chance: inout Chance) {
        let first = chance.below(3)
        hasLedger = first == 0 || chance.percent(40)
        hasLists = first == 1 || chance.percent(40)
        hasRegisters = first == 2 || chance.percent(25)
        clients = chance.from(2...6)
        partitions = chance.pick([2, 3, 4, 6])
        coordinatorDeathPercent = chance.pick([0, 0, 1, 4])
        func sometimes(_ share: Int, _ milliseconds: ClosedRange<Int>) -> Duration? {
            chance.percent(share) ? .milliseconds(chance.from(milliseconds)) : nil
        }
        oracleKill = sometimes(30, 1000...6000)
        calendarJump = sometimes(40, 500...4000)
        collection = sometimes(40, 300...3000)
        timeToLive = .milliseconds(chance.pick([200, 600, 2000]))
        var later = chance.fork()
        garbageCollection.waitTicks = later.pick([20, 200, 6000])
        garbageCollection.stepTicks = later.from(1...5)
        garbageCollection.pieceRows = later.pick([2, 20, 250])
        garbageCollection.retention = .milliseconds(later.pick([500, 3000, 3_600_000]))
        garbageCollection.recordRetention = .milliseconds(later.pick([7000, 24 * 3_600_000]))
        hasSubscribers = later.percent(60)
        recentChangesBytes = later.pick([1000, 20_000, 32 << 20])
        scannedWrites = later.pick([1, 3, 10, 50_000])
        journalBytes = later.pick([0, 4000, 32 << 20])
        loopScanEntries = later.pick([1, 2000])
        self.chance = chance
    }

    /// Creates the workloads, each with its own clients.
    mutating func workloads() -> [any Workload] {
        var found: [any TransactionWorkload] = []
        if hasLedger { found.append(LedgerWorkload(&chance, accounts: accounts, auditors: auditors)) }
        if hasLists { found.append(ListWorkload(&chance)) }
        if hasRegisters { found.append(TransactionRegisterWorkload(&chance)) }
        let writers = found.map { TransactionClients($0, clients: clients, chance.fork()) }
        return hasSubscribers ? writers + [ChangeSubscribers(&chance)] : writers
    }
}

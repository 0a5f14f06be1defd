import KVStore
import Raft

/// Transaction faults and cleanup checks.
extension World {
    static let metaPartition = PartitionID(1)

    /// Returns the partitions for transactions, which the cluster creates itself.
    static func systemPartitions(_ mix: TransactionMix?) -> [PartitionID] {
        guard let mix else { return [] }
        return [metaPartition] + PartitionLayout(partitions: mix.partitions).descriptors.map(\.id)
    }

    /// Creates the meta partition, in which the cluster records all others.
    func createMetaPartition() {
        let members = machines.map(\.id)
        for id in members {
            machine(id).process?.loop?.create(Self.metaPartition, initial: Configuration(voters: members)) {
                [unowned self] in
                if let refusal = $0 { fail("\(id) refuses to make the meta partition: \(refusal)") }
            }
        }
    }

    func scheduleTransactionFaults() {
        guard let mix = options.transactions else { return }
        every(mix.oracleKill) { [unowned self] in
            guard let (process, _) = leader(of: Self.metaPartition) else { return }
            trace.note(.oracleKilled, process.node.rawValue, text: "\(process.node)")
            let machine = machine(process.node)
            end(machine, power: anyPower())
            startSoon(machine)
        }
        every(mix.calendarJump) { [unowned self] in
            let machine = anyMachine()
            let jump = chance.from(-3_600_000...3_600_000)
            machine.calendarStart = UInt64(Int64(machine.calendarStart) + Int64(jump))
            trace.note(.calendarJump, machine.id.rawValue, text: "\(machine.id), by \(jump) ms")
        }
        every(mix.collection) { [unowned self] in collect() }
        every(options.clockStep) { [unowned self] in stepClocks() }
    }

    /// Sets all wall clocks forward and confirms them, so that cluster time jumps.
    private func stepClocks() {
        let step = UInt64(chance.pick([3_000, 20_000, 600_000]))
        for machine in machines { machine.calendarStart += step }
        trace.note(.calendarJump, 0, step, text: "all nodes, by \(step) ms")
        guard let process = anyMachine().process else { return }
        process.run { [unowned self] in
            process.loop?.orderClockConfirmation(within: 0 ... .max, timeoutTicks: 100) { [unowned self] in
                if $0 == .done { repartitions.figures["clocks confirmed", default: 0] += 1 }
            }
        }
    }

    /// Called before a commit. Occasionally makes the coordinator crash in the middle of it.
    func coordinatorMayDie(_ process: SimulatedProcess) {
        guard isFaultPhase, let mix = options.transactions, chance.percent(mix.coordinatorDeathPercent) else { return }
        trace.note(.coordinatorKilled, process.node.rawValue, text: "\(process.node)")
        process.diesAfter(messages: chance.below(10))
    }

    /// Garbage-collects a partition up to a very recent safe point, so that some readers fall below it.
    private func collect() {
        let partition = chance.pick(systemPartitions.filter { $0 != Self.metaPartition })
        guard let (process, _) = leader(of: partition), let loop = process.loop else { return }
        let now = loop.clusterTime.milliseconds
        let age = UInt64(chance.pick([300, 2000, 6000]))
        guard now > age else { return }
        let safePoint = Timestamp(milliseconds: now - age)
        trace.note(
            .collected,
            partition.rawValue,
            safePoint.rawValue,
            text: "partition \(partition), below \(safePoint)"
        )
        collects += 1
        let command = Command(
            id: CommandID(UInt128(collects) | UInt128(1) << 127),
            mintedAt: .zero,
            transaction: .collect(safePoint: safePoint, records: .zero, from: [], limit: chance.pick([3, 1000]))
        )
        process.run {
            try? process.loop?.submit(command, to: partition) { _ in }
        }
    }

    // MARK: Cleanup

    /// A description of the state that transactions still hold or wait for on some node, or nil if there is none.
    var leftBehind: String? {
        for machine in machines {
            guard let loop = machine.process?.loop else { continue }
            let holdings = loop.transactionHoldings
            if !holdings.isEmpty { return "\(machine.id): \(holdings)" }
        }
        return nil
    }

    /// Adds the counters of all live processes to the totals.
    func countTransactions() {
        for machine in machines { if let process = machine.process { noteCounts(of: process) } }
    }

    /// Adds the counters of an ending process to the totals.
    func noteCounts(of process: SimulatedProcess) {
        guard let loop = process.loop else { return }
        counts.add(loop.transactionCounts)
        if loop.transactionCounts.sharedDrafts > 0, levelInForce < .sharedPuts {
            fail("\(process.node) has shared a log entry while level \(levelInForce) is in force")
        }
    }
}

/// Transaction counters of a run, from both clients and nodes.
struct WorldTransactionCounts {
    var committed = 0
    var refused = 0
    var unknown = 0
    var conflicts = 0
    var lockingAttempts = 0
    var resolvedDoubts = 0
    var nodes = TransactionCounts.none

    mutating func add(_ other: TransactionCounts) { nodes += other }

    /// All counters with their names, in a fixed order.
    var named: [(name: String, count: Int)] {
        [
            ("committed", committed), ("refused", refused), ("unknown", unknown), ("conflicts", conflicts),
            ("doubts resolved", resolvedDoubts), ("locking attempts", lockingAttempts),
            ("attempts", nodes.attempts), ("in one round", nodes.oneRound), ("commits", nodes.committed),
            ("shared drafts", nodes.sharedDrafts), ("shared puts", nodes.sharedPuts),
            ("separated puts", nodes.separatedPuts),
            ("waits", nodes.waits), ("deaths", nodes.deaths), ("questions", nodes.questions),
            ("resolutions", nodes.resolutions), ("retries", nodes.retries), ("timestamps", nodes.timestamps),
            ("pieces collected", nodes.collections), ("scans for subscribers", nodes.changeScans),
            ("shared reads", nodes.sharedReads), ("repeated reads", nodes.repeatedReads),
            ("rerouted reads", nodes.reroutedReads), ("reads without a timestamp", nodes.readsWithoutTimestamp),
            ("declined reads", nodes.declinedReads), ("reads with a timestamp", nodes.readsWithTimestamp),
            ("waits for a revision", nodes.revisionWaits),
        ]
    }
}

import KVStore
import Raft

/// A cluster and its clients, on one thread and in virtual time. The machines run the production store loop, with its
/// log, state machines and consensus. Only the interfaces of ``Environment`` are simulated.
///
///     fault phase    clients run while the plan's faults are injected
///     recovery       no more faults: every node restarts, and the cluster must converge
///     checks         every key is read once more; histories must be linearizable and replicas equal
final class World {
    let options: WorldOptions
    let plan: FaultPlan
    let scheduler = Scheduler()
    let trace: Trace
    var chance: Chance
    /// The machines that may run, ascending.
    private(set) var machines: [SimulatedMachine] = []
    /// Every machine that there has been, ascending.
    private(set) var allMachines: [SimulatedMachine] = []
    var nodes = NodeChanges()
    /// Whether the operator starts the nodes that have been given a number.
    var startsNewNodes = true
    private let diskMicroseconds: ClosedRange<Int>
    private(set) var network: SimulatedNetwork
    /// The register partitions. If the nodes change, they are the cluster's own; otherwise the simulation creates them
    /// and changes their members.
    let partitions: [PartitionID]
    /// The partitions that the cluster begins with; empty if there are no transactions.
    let firstPartitions: [PartitionID]
    var repartitions: Repartitions
    let registers: RegisterWorkload
    private(set) var workloads: [any Workload]
    var counts = WorldTransactionCounts()
    var collects: UInt64 = 0
    /// How long transaction state remained after all clients had finished.
    private(set) var slowestCleanup = Duration.zero
    /// The first violation.
    private(set) var violation: String?
    var isFaultPhase = true
    /// Whether services run on the nodes. They keep reading after their clients have finished.
    let hasServices: Bool

    /// The checksums seen so far, by partition and applied index.
    var checksums: [ChecksumKey: PartitionChecksum] = [:]
    /// Replicas that were permanently removed from their groups.
    var retired: Set<ReplicaID> = []
    /// The retired replicas that were durably destroyed.
    var destroyed: Set<ReplicaID> = []
    var restarts = Set<NodeID>()
    /// The highest feature level that was active on any node.
    var levelInForce = FeatureLevel.first

    struct ChecksumKey: Hashable {
        let partition: PartitionID
        let index: LogIndex
    }

    struct ReplicaID: Hashable {
        let partition: PartitionID
        let node: NodeID
    }

    /// - Parameter adjust: Changes the options that the seed has drawn.
    init(
        seed: UInt64,
        faultSeconds: Int,
        timelineLength: Int?,
        services: (any ServiceWorkload)? = nil,
        adjust: (inout WorldOptions) -> Void = { _ in }
    ) {
        var chance = Chance(seed: seed)
        var options = WorldOptions(&chance, faultSeconds: faultSeconds)
        if services == nil { options.drawTransactions(seed: seed) } else { options.drawServices(seed: seed) }
        options.coldRows = .draw(seed: seed)
        let conditions = (services as? any ConditionedWorkload)?.conditions
        if let conditions { options.apply(conditions) }
        if services is any UpgradeWorkload {
            options.isStable = false
            options.upgrade = options.upgrade ?? UpgradeMix()
            options.faultDuration *= 2
        }
        let application = services as? any ApplicationWorkload
        if let application { options.draw(for: application, seed: seed) }
        if services is any HealthyWorkload { options.makeHealthy() }
        adjust(&options)
        let hasRandomFaults = options.interruptions?.hasRandomFaults ?? !options.isStable
        var plan = hasRandomFaults ? FaultPlan(&chance, nodes: options.nodes) : FaultPlan()
        // A full disk shortens the retention.
        if application?.keepsHistory == true { plan.fullDisk = nil }
        self.plan = plan
        trace = Trace(scheduler, timelineLength: timelineLength)
        let first = options.transactions == nil ? 1 : 101
        firstPartitions = Self.systemPartitions(options.transactions)
        // Plain values end with their partition, and only the first one is never merged into another.
        let merges = !options.isStable && options.repartitioning?.mergePercent ?? 0 > 0
        let lasting = firstPartitions.dropFirst().prefix(merges ? 1 : .max)
        partitions =
            options.membership == nil
            ? (0..<options.partitions).map { PartitionID(UInt64(first + $0)) } : Array(lasting)
        registers = RegisterWorkload(options, partitions, chance.fork())
        workloads = [registers as any Workload] + (options.transactions?.workloads() ?? [])
        self.options = options
        hasServices = services != nil
        repartitions = Repartitions(
            wantedCuts: (services as? any SplittingWorkload)?.cuts ?? [],
            application: application
        )
        self.chance = chance.fork()
        var receive: (StoreMessage, UInt64) -> Void = { _, _ in }
        network = SimulatedNetwork(
            nodes: options.membership == nil ? options.nodes : NodeChanges.maxNumber,
            conditions: plan.conditions,
            scheduler,
            trace,
            chance.fork(),
            deliver: { receive($0, $1) }
        )
        diskMicroseconds = chance.pick([20...80, 50...500, 200...5000])
        receive = { [unowned self] in deliver($0, from: $1) }
        let founders = (1...options.nodes).map { NodeID(UInt64($0)) }
        for id in founders { addMachine(peers: founders.filter { $0 != id }, isFounder: true) }
        if let conditions { for machine in machines { machine.calendarStart = conditions.wallClock } }
        if let services { workloads.append(services.clients(in: self, self.chance.fork())) }
    }

    func fail(_ text: String) {
        guard violation == nil else { return }
        violation = text
        trace.note(.phase, text: "violated: \(text)")
    }

    /// Returns the machine of a node or of one of its replicas.
    func machine(_ id: NodeID) -> SimulatedMachine { allMachines[Int(id.node.rawValue) - 1] }

    /// Adds a machine with the next node number.
    @discardableResult
    func addMachine(peers: [NodeID], isFounder: Bool) -> SimulatedMachine {
        let id = NodeID(UInt64(allMachines.count + 1))
        let machine = SimulatedMachine(
            id,
            chance: chance.fork(),
            clockRate: Int64(chance.from(950_000...1_050_000)),
            diskMicroseconds: diskMicroseconds,
            onFailure: { [unowned self] in processFailed(id, $0) }
        )
        machine.peers = peers
        machine.coldRows = options.coldRows
        machine.isFounder = isFounder
        if isFounder, options.upgrade != nil { machine.program = .oldest }
        allMachines.append(machine)
        machines.append(machine)
        return machine
    }

    /// Stops a machine for good.
    func retire(_ machine: SimulatedMachine) {
        end(machine, power: nil)
        machine.isRetired = true
        machines.removeAll { $0 === machine }
    }

    // MARK: Running

    /// Runs all phases of the simulation.
    func run() {
        begin()
        scheduler.run(until: scheduler.now + options.faultDuration) { violation != nil }
        finish()
    }

    /// Starts the cluster, its clients and the faults.
    func begin() {
        for machine in machines { start(machine) }
        for (offset, partition) in ownPartitions.enumerated() { create(partition, at: offset) }
        if !systemPartitions.isEmpty { createMetaPartition() }
        for workload in workloads { workload.begin(self) }
        if workloads.contains(where: { $0.isOpening }) { awaitOpening() }
        scheduleFaults()
        scheduleTransactionFaults()
        scheduleUpgrade()
        scheduleMembership()
        scheduleRepartitioning()
        scheduleInterruptions()
        scheduleInspections()
    }

    /// Ends the faults, waits for the cluster to recover, and checks the histories.
    func finish() {
        if violation == nil { recover() }
        if violation == nil { for workload in workloads { workload.check(self) } }
    }

    /// Tears down the simulation, breaking the retain cycles between processes and their scheduled events.
    func end() {
        for machine in machines { machine.endProcess(power: nil) }
        for workload in workloads { workload.end() }
        scheduler.cancelAll()
    }

    /// Waits up to ten seconds for the workloads' setup.
    private func awaitOpening() {
        scheduler.run(until: scheduler.now + .seconds(10)) {
            violation != nil || !workloads.contains { $0.isOpening }
        }
    }

    /// Creates three replicas, on different nodes for each partition.
    private func create(_ partition: PartitionID, at offset: Int) {
        let members = (0..<3).map { machines[(offset + $0) % machines.count].id }
        for id in members {
            machine(id).process?.loop?.create(partition, initial: Configuration(voters: members)) { [unowned self] in
                if let refusal = $0 { fail("\(id) refuses to create partition \(partition): \(refusal)") }
            }
        }
    }

    /// Ends all faults and waits for the cluster to converge.
    private func recover() {
        trace.note(.phase, text: "no faults from here on")
        isFaultPhase = false
        network.healAll()
        network.conditions = SimulatedNetwork.Conditions()
        for machine in machines {
            machine.diskSlowness = 1
            machine.engine?.writeBacklog = WriteBacklog()
            machine.coldRows?.outliersPerMillion = 0
            machine.coldRows?.slowRestart = .zero
            machine.disk.capacityBytes = nil
            machine.disk.mendsItself()
            machine.process?.resume()
            startSoon(machine)
        }
        finishUpgrade()
        for workload in workloads { workload.finish(self) }
        let bound = workloads.map(\.settlingTime).max() ?? .seconds(60)
        // An operation that began on a slow disk is still a fault, and may last for a minute.
        let lastFault = machines.compactMap { $0.process?.diskIdleTime }.reduce(scheduler.now, max)
        let end = lastFault + bound
        var cleanupBegan: MonotonicTime?
        var change = nodes.topology?.change
        while violation == nil, scheduler.now < end {
            restoreBackgroundPace()
            scheduler.run(until: scheduler.now + .milliseconds(100)) { violation != nil }
            guard workloads.allSatisfy({ $0.isFinished }) else { continue }
            if hasServices, change != nodes.topology?.change {
                // Each split or merge makes the services follow their homes anew, which overlaps if changes are close.
                change = nodes.topology?.change
                cleanupBegan = nil
            }
            let since = scheduler.now < lastFault ? scheduler.now : cleanupBegan ?? scheduler.now
            cleanupBegan = since
            if let left = leftBehind {
                guard scheduler.now - since <= Self.cleanupTime else {
                    return fail("left behind by transactions: \(left)")
                }
                slowestCleanup = max(slowestCleanup, scheduler.now - since)
            } else if isRaised, hasSettledNodes, hasSettledPartitions, isConverged {
                return
            } else if hasServices {
                // State found by a later check belongs to a new service request, which gets its own cleanup time.
                cleanupBegan = nil
            }
        }
        if violation == nil { fail("not converged \(bound) after the last fault: \(statusReport)") }
    }

    /// How long a transaction's state may outlive it: its time to live, the time until others check it, and an
    /// election.
    private static let cleanupTime = Duration.seconds(8)

    // MARK: Messages

    private func deliver(_ sent: StoreMessage, from incarnation: UInt64) {
        guard let process = machine(sent.to).process else { return }
        let message = options.usesWireFormat ? roundTripped(sent) : sent
        process.run {
            guard let loop = process.loop else { return }
            if self.options.loop.membership != nil, !self.connect(message.from, incarnation, to: process) { return }
            // Only the sender's current incarnation completes a handshake; messages from older ones may still arrive.
            if let sender = self.machine(message.from).process?.loop, sender.incarnation == incarnation {
                loop.connected(to: message.from, incarnation: incarnation, levels: sender.levels)
            }
            loop.receive([message])
        }
    }

    /// Round-trips a message through the wire format.
    private func roundTripped(_ message: StoreMessage) -> StoreMessage {
        do {
            var encoder = FrameEncoder()
            try encoder.append(message)
            let bytes = encoder.takeBytes()
            var decoder = FrameDecoder()
            decoder.accept(version: encoder.version)
            let frame = try bytes.withUnsafeBytes { raw in
                var rest = raw[...]
                return try decoder.next(&rest)
            }
            guard case .messages(var batch)? = frame, let arrived = try batch.next(), arrived == message else {
                fail("a message changed in a wire format round trip: \(message)")
                return message
            }
            return arrived
        } catch {
            fail("a message cannot be encoded or decoded: \(error), \(message)")
            return message
        }
    }
}

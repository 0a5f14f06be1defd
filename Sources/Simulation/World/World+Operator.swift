import KVStore
import Raft

/// Operator actions and replica inspection.
extension World {
    /// Returns a running process that believes that it leads the partition.
    func leader(of partition: PartitionID) -> (SimulatedProcess, RaftStatus)? {
        for machine in machines {
            guard let process = machine.process, !process.isStopped,
                let status = process.loop?.store.status(of: partition), status.role == .leader
            else { continue }
            return (process, status)
        }
        return nil
    }

    /// The partitions that the simulation creates itself, and of which the cluster has no record.
    var ownPartitions: [PartitionID] { options.membership == nil ? partitions : [] }

    var allPartitions: [PartitionID] { ownPartitions + systemPartitions }

    func transferLeadership() {
        let partition = chance.pick(allPartitions)
        guard let (process, status) = leader(of: partition) else { return }
        let target = chance.pick(status.configuration.voters).node
        trace.note(.transfer, partition.rawValue, target.rawValue, text: "partition \(partition) to \(target)")
        try? process.loop?.transferLeadership(of: partition, to: target)
    }

    /// Adds a replica on a node that never had the partition, or removes a member.
    func changeMembership() {
        let partition = chance.pick(partitions)
        guard let (process, status) = leader(of: partition), !status.configuration.isJoint else { return }
        let members = status.configuration.members
        let newcomers = machines.map(\.id).filter {
            !members.contains($0) && !status.configuration.retired.contains($0)
        }
        if members.count > 3 || (members.count > 1 && newcomers.isEmpty && chance.percent(30)) {
            return propose(.remove(chance.pick(members)), process, partition)
        }
        guard !newcomers.isEmpty else { return }
        let newcomer = chance.pick(newcomers)
        guard let host = machine(newcomer).process else { return }
        host.run { [unowned self] in
            host.loop?.create(partition, initial: Configuration(voters: [])) { [unowned self] refusal in
                guard refusal == nil || refusal == .exists, !process.isDead else { return }
                propose(.add(newcomer), process, partition)
            }
        }
    }

    private func propose(_ step: MembershipChange.Step, _ process: SimulatedProcess, _ partition: PartitionID) {
        trace.note(.membership, partition.rawValue, step.id.rawValue, text: "partition \(partition): \(step)")
        process.run {
            try? process.loop?.changeMembership(of: partition, MembershipChange([step]))
        }
    }

    // MARK: Inspection

    func scheduleInspections() {
        scheduler.after(chance.milliseconds(100...400)) { [unowned self] in
            inspect(anyMachine(), chance.pick(allPartitions))
            if isFaultPhase { scheduleInspections() }
        }
    }

    /// Checks that replicas with the same applied index have the same checksum.
    private func inspect(_ machine: SimulatedMachine, _ partition: PartitionID) {
        guard let store = machine.process?.loop?.store, !machine.losses.contains(.changedData) else { return }
        // The check must not warm any rows.
        let cache = machine.engine?.cache.take()
        defer { machine.engine?.cache = cache }
        do throws(StoreError) {
            guard let sum = try store.checksum(of: partition), sum.position.index > .zero else { return }
            trace.note(.inspected, machine.id.rawValue, partition.rawValue, sum.position.index.rawValue)
            let key = ChecksumKey(partition: partition, index: sum.position.index)
            if let known = checksums[key], known != sum {
                fail("\(machine.id) differs in partition \(partition): \(sum) instead of \(known)")
            }
            checksums[key] = sum
        } catch {
            fail("\(machine.id) cannot be inspected: \(error)")
        }
    }

    /// True if every partition has one leader and all of its members have applied the whole log.
    var isConverged: Bool { allPartitions.allSatisfy(isConverged) }

    /// Ends the extreme settings of background work together with the faults.
    ///
    /// Tiny pages and batches keep it open for faults to interrupt, but would outlast the convergence bound. Passes of
    /// garbage collection with short waits would never end: the entries of frequent replica comparisons reset their
    /// backoff.
    func restoreBackgroundPace() {
        let usual = GarbageCollectionOptions()
        var collection = options.loop.transactions.collection
        if options.transactions?.hasTinyBatches == true { collection.pieceRows = usual.pieceRows }
        if !hasServices { collection.waitTicks = usual.waitTicks }
        for loop in machines.compactMap({ $0.process?.loop }) {
            loop.setCopyPageSize(bytes: PlacementOptions().copyBytes)
            if options.transactions != nil { loop.setCollectionOptions(collection) }
        }
    }

    private func isConverged(_ partition: PartitionID) -> Bool {
        guard let (_, status) = leader(of: partition), !status.configuration.isJoint else { return false }
        for id in status.configuration.members {
            guard let other = machine(id).process?.loop?.store.status(of: partition),
                other.applied == status.last.index, other.leader == status.leader,
                other.configuration == status.configuration
            else { return false }
            inspect(machine(id), partition)
        }
        return true
    }

    /// The status of every replica, for failure reports.
    var statusReport: String {
        var lines: [String] = ["", "workloads finished: \(workloads.map(\.isFinished))"]
        lines.append("settled: level \(isRaised), nodes \(hasSettledNodes), partitions \(hasSettledPartitions)")
        if let topology = nodes.topology {
            lines.append(
                "revision \(topology.revision), casualty \(nodes.casualty.map { "\($0.machine.id)" } ?? "none")"
            )
            lines.append(topology.nodes.map { "\($0.id) \($0.state)" }.joined(separator: ", "))
            if let change = topology.change { lines.append("under way: \(change)") }
            for group in topology.groups {
                let members = group.members.map { "\($0.id.node).\($0.id.generation) \($0.role) → \($0.goal)" }
                lines.append("partition \(group.partition): \(members.joined(separator: ", "))")
            }
        }
        for machine in machines {
            guard let store = machine.process?.loop?.store else {
                lines.append("\(machine.id): down")
                continue
            }
            let routed = machine.process?.loop?.routing.descriptors.map { "\($0.id) at epoch \($0.epoch)" } ?? []
            lines.append("\(machine.id) routes to \(routed.joined(separator: ", "))")
            for ownership in store.ownerships where ownership.keepsRows {
                lines.append("\(machine.id), partition \(ownership.descriptor.id): keeps the rows of a child")
            }
            for partition in store.partitions {
                guard let status = store.status(of: partition) else { continue }
                lines.append(
                    "\(machine.id), partition \(partition): \(status.role), term \(status.term), leader "
                        + "\(status.leader.map { "\($0)" } ?? "unknown"), applied \(status.applied) of "
                        + "\(status.committed), last \(status.last), \(status.configuration)"
                )
            }
        }
        return lines.joined(separator: "\n  ")
    }
}

import KVStore
import Raft

/// Process lifecycle.
extension World {
    /// Starts a machine's process, if there is none.
    func start(_ machine: SimulatedMachine) {
        guard machine.process == nil, !machine.isRetired else { return }
        let process = SimulatedProcess(machine, scheduler, network, trace)
        trace.note(.started, machine.id.rawValue, text: "\(machine.id)")
        machine.process = process
        do throws(StoreLoopError) {
            var options = options.loop
            options.membership?.isCopy = machine.startsAsCopy
            try process.start(peers: machine.peers, options: options) { [unowned self] in
                take($0, at: machine.id)
            } onLevel: { [unowned self] in
                checkPrograms($0, at: machine.id)
            }
        } catch {
            return startFailed(machine, error)
        }
        if let refusal = process.loop?.refusal { return refused(machine, refusal) }
        process.loop?.onMembership = { [unowned self, weak process] in
            if process?.isDead == false { take($0, at: machine) }
        }
        noteTopology(of: machine)
        checkPrograms(process.level, at: machine.id)
        checkLogLevel(of: machine)
        if machine.losses.contains(.wiped), machine.isFounder, !machine.peers.isEmpty { bootstrapAgain(machine) }
        if machine.losses.contains(where: \.healsItself) { return }
        guard let store = process.loop?.store, store.recovery.failures.isEmpty, !store.recovery.mayMissReplicas else {
            return fail("\(machine.id) does not start whole: \(String(describing: process.loop?.store.recovery))")
        }
        for partition in ownPartitions {
            let replica = ReplicaID(partition: partition, node: machine.id)
            if retired.contains(replica) { destroySoon(partition, at: machine.id) }
            if destroyed.contains(replica) { checkCannotRecreate(replica) }
        }
    }

    /// Does what `--bootstrap` does on an empty disk.
    private func bootstrapAgain(_ machine: SimulatedMachine) {
        let voters = Configuration(voters: machine.peers + [machine.id])
        machine.process?.loop?.create(Self.metaPartition, initial: voters) { _ in }
    }

    private func startFailed(_ machine: SimulatedMachine, _ error: StoreLoopError) {
        trace.note(.failed, machine.id.rawValue, text: "\(machine.id) does not start: \(error)")
        switch error {
        case .log(.disk(.poweredOff)), .store(.log(.disk(.poweredOff))), .log(.disk(.synchronization)),
            .store(.log(.disk(.synchronization))):
            end(machine, power: chance.percent(50) ? .some : nil)
        case .log(.noSpace), .store(.log(.noSpace)), .log(.disk(.noSpace)):
            end(machine, power: nil)
        case .log(.unknownLevel): return programRefused(machine)
        default:
            return fail("\(machine.id) does not start: \(error)")
        }
        startSoon(machine)
    }

    func startSoon(_ machine: SimulatedMachine) {
        guard machine.process == nil, !restarts.contains(machine.id) else { return }
        restarts.insert(machine.id)
        scheduler.after(isFaultPhase ? chance.milliseconds(20...3000) : chance.milliseconds(1...100)) {
            [unowned self] in
            restarts.remove(machine.id)
            start(machine)
        }
    }

    /// Handles a process that ended because of a store error or, if `error` is nil, an injected crash.
    func processFailed(_ id: NodeID, _ error: StoreError?) {
        let machine = machine(id)
        switch error {
        case nil, .log(.disk(.poweredOff)):
            end(machine, power: anyPower())
        case .log(.disk(.synchronization)), .log(.disk(.noSpace)), .log(.noSpace):
            end(machine, power: chance.percent(30) ? .some : nil)
        case let error?:
            return fail("\(id) ended by itself: \(error)")
        }
        startSoon(machine)
    }

    func anyPower() -> SimulatedDisk.Survival? { chance.pick([.nothing, .some, .everything, nil]) }

    /// Kills a process. Its peers notice the broken connection after a delay, or not at all.
    func end(_ machine: SimulatedMachine, power: SimulatedDisk.Survival?) {
        guard let process = machine.process else { return }
        trace.note(
            power == nil ? .killed : .powerLost,
            machine.id.rawValue,
            text: "\(machine.id)\(power.map { ", the disk keeps \($0) of the unsynced data" } ?? "")"
        )
        noteCounts(of: process)
        let watermark = process.loop.flatMap { dependsOnPeers($0) ? $0.watermark : nil }
        machine.endProcess(power: power)
        if options.membership?.casualty != nil, machine.losses.isEmpty, machine.logLevel == .simulatedNewest,
            let watermark,
            machine.copy == nil || chance.percent(30)
        {
            machine.takeCopy(at: watermark)
        }
        lost(process)
        for other in machines where other !== machine && chance.percent(80) {
            breakConnection(of: other, to: machine.id)
        }
    }

    /// False if a copy of the node's disk could be a majority by itself, in which case no peer could stop it in time.
    private func dependsOnPeers(_ loop: StoreLoop) -> Bool {
        guard let topology = loop.topology, topology.isSteady else { return false }
        return topology.groups.allSatisfy { loop.store.status(of: $0.partition)?.configuration.voters.count ?? 0 >= 3 }
    }

    /// Breaks the connections of the clients that are waiting for a process.
    func lost(_ process: SimulatedProcess) {
        for workload in workloads { workload.lost(process, self) }
    }

    /// Notifies `machine` that its connection to `other` ended without a goodbye.
    func breakConnection(of machine: SimulatedMachine, to other: NodeID) {
        guard let process = machine.process, !network.isCut(other, machine.id) else { return }
        let delay = chance.microseconds(network.conditions.delayMicroseconds)
        scheduler.after(delay) {
            process.run { process.loop?.connectionLost(to: other) }
        }
    }

    // MARK: Notices

    private func take(_ notice: StoreNotice, at node: NodeID) {
        switch notice.notice {
        case .becameLeader(let term):
            trace.note(
                .leader,
                node.rawValue,
                notice.partition.rawValue,
                term.rawValue,
                text: "\(node) leads partition \(notice.partition) in term \(term)"
            )
        case .configurationSettled(let configuration):
            for id in configuration.retired {
                let replica = ReplicaID(partition: notice.partition, node: id)
                if !ownPartitions.contains(notice.partition) {
                    nodes.released.insert(replica)
                } else if retired.insert(replica).inserted {
                    destroySoon(notice.partition, at: id)
                }
            }
        default: break
        }
    }

    /// Destroys a replica that was removed from its group.
    private func destroySoon(_ partition: PartitionID, at node: NodeID) {
        scheduler.after(chance.milliseconds(1...2000)) { [unowned self] in
            guard let process = machine(node).process else { return }
            trace.note(.destroyed, node.rawValue, partition.rawValue, text: "partition \(partition) at \(node)")
            process.run {
                process.loop?.destroy(partition) { [unowned self] in
                    let replica = ReplicaID(partition: partition, node: node)
                    destroyed.insert(replica)
                    checkCannotRecreate(replica)
                }
            }
        }
    }

    /// Checks that a destroyed replica cannot be recreated. A new one would not know the old one's votes and
    /// acknowledgements.
    private func checkCannotRecreate(_ gone: ReplicaID) {
        machine(gone.node).process?.loop?.create(gone.partition, initial: Configuration(voters: [])) {
            [unowned self] refusal in
            // A full disk is reported first.
            if refusal == .destroyed || refusal == .diskFull { return }
            let outcome = refusal.map { "returned \($0)" } ?? "created it"
            fail("\(gone.node) must refuse to recreate destroyed partition \(gone.partition), but \(outcome)")
        }
    }
}

public import Raft

/// The problems that a store found during recovery.
public struct StoreRecovery: Sendable, Hashable {
    /// The replicas that failed to start, ordered by partition.
    public internal(set) var failures: [Failure] = []
    /// True if the log may have lost all record of some replicas.
    public internal(set) var mayMissReplicas = false

    /// A replica that failed to start.
    public struct Failure: Sendable, Hashable {
        public let partition: PartitionID
        public let reason: StartFailure
    }
}

extension Store {
    /// Reconciles the log with the engine and starts the replicas.
    func recover(_ found: LogRecovery) throws(StoreError) {
        recovery.mayMissReplicas = found.mayMissGroups
        var starts: [(ReplicaStart, StateMachine)] = []
        for group in found.groups {
            generations[group.group] = group.generation
            switch group.lifecycle {
            case .destroyed:
                tombstones.insert(group.group)
                try finishDestruction(of: group.group)
            case .live:
                do throws(StartFailure) {
                    starts.append(try start(of: group))
                } catch {
                    recovery.failures.append(StoreRecovery.Failure(partition: group.group, reason: error))
                }
            }
        }
        for (start, _) in starts {
            try callLog { () throws(LogError) in try log.append(start.records) }
        }
        try callLog { () throws(LogError) in try log.sync() }
        for (start, machine) in starts { run(start, machine) }
    }

    private func start(of group: RecoveredGroup) throws(StartFailure) -> (ReplicaStart, StateMachine) {
        let machine: StateMachine
        do {
            let initial = ReplicaStart.initialConfiguration(of: group)
            machine = try openMachine(group.group, initial: initial)
        } catch {
            throw .stateMachine(error)
        }
        return (try ReplicaStart(recovering: group, applied: machine.state), machine)
    }

    /// Adds a replica to the running set.
    func run(_ start: ReplicaStart, _ machine: StateMachine) {
        let id = NodeID(node: node, generation: generations[machine.keys.partition] ?? 0)
        let replica = Replica(start, machine: machine, id: id, options: options.raft, seed: random.next())
        for silent in silentNodes { replica.nodeSilent(silent) }
        replicas[replica.partition] = replica
        ids.insert(replica.partition)
        touched(replica)
    }

    /// Removes the data that remains if a crash followed the destroy record. The removal is atomic.
    func finishDestruction(of partition: PartitionID) throws(StoreError) {
        try callMachine(partition) { () throws(StateMachineError) in
            // Not decoded, because the replica may have been destroyed for being unreadable.
            let left = try callEngine { () throws(EngineError) in try engine.value(of: PartitionKeys(partition).state) }
            if left != nil { try StateMachine.destroy(partition, in: engine) }
        }
    }
}

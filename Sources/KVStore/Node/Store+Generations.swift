package import Raft

/// Replicas by id. A node has at most one replica of a partition at a time, and each has a higher generation than the
/// one before.
extension Store {
    /// Returns the id of the node's replica of a partition, even if it failed to start, or nil if there is none.
    package func replicaID(of partition: PartitionID) -> NodeID? {
        guard let generation = generations[partition], !tombstones.contains(partition) else { return nil }
        return NodeID(node: node, generation: generation)
    }

    func runs(_ id: NodeID, of partition: PartitionID) -> Bool { replicas[partition]?.core.id == id }

    /// Whether this replica or a later one was ever created here.
    func hasHad(_ id: NodeID, of partition: PartitionID) -> Bool {
        generations[partition].map { id.generation <= $0 } ?? false
    }

    /// Creates a replica, unless the node has another one of the partition, has had this one, or is short of space.
    ///
    /// The caller must rule out that the log has lost all trace of this replica.
    func add(_ name: ReplicaName, initial configuration: Configuration) throws(StoreError) {
        precondition(phase == .idle, "replicas must be created between turns")
        let partition = name.partition
        let generation = name.id.generation
        guard replicaID(of: partition) == nil, !hasHad(name.id, of: partition), !shedsWrites else { return }
        try guarded { () throws(StoreError) in
            // A damaged log may not know of an earlier replica whose data is still there.
            try finishDestruction(of: partition)
            let start = ReplicaStart(creating: partition, initial: configuration)
            try callLog { () throws(LogError) in
                if generation == 0 {
                    try log.append(start.records)
                } else {
                    try log.append(creating: partition, generation: generation, Array(start.records.dropFirst()))
                }
                try log.sync()
            }
            let machine = try callMachine(partition) { () throws(StateMachineError) in
                try openMachine(partition, initial: configuration)
            }
            generations[partition] = generation
            tombstones.remove(partition)
            run(start, machine)
        }
    }

    /// Destroys a replica, whether it runs or failed to start. Does nothing to another generation.
    func remove(_ name: ReplicaName) throws(StoreError) {
        precondition(phase == .idle, "replicas must be destroyed between turns")
        let partition = name.partition
        guard replicaID(of: partition) == name.id else { return }
        if replicas[partition] != nil { return try destroy(partition) }
        try guarded { () throws(StoreError) in
            try callLog { () throws(LogError) in
                try log.append(.destroy(partition))
                try log.sync()
            }
            tombstones.insert(partition)
            recovery.failures.removeAll { $0.partition == partition }
            versions.removeAll()
            try callMachine(partition) { () throws(StateMachineError) in
                try StateMachine.destroy(partition, in: engine)
            }
        }
    }

    /// Whether a partition's leader has contradicted entries that the local replica has committed or acknowledged.
    func isContradicted(_ partition: PartitionID) -> Bool {
        replicas[partition]?.core.rejections[.contradictsCommitted] ?? 0 > 0
    }

    /// Tells a core about new members on nodes that are silent already.
    func noteSilentMembers(of replica: Replica) {
        for id in replica.core.configuration.members
        where silentNodes.contains(id.node) && !replica.silentIDs.contains(id) {
            replica.nodeSilent(id.node)
            touched(replica)
        }
    }
}

/// Translates the liveness of nodes for a core, which knows only replicas.
extension Replica {
    func nodeSilent(_ node: NodeID) {
        for id in ids(on: node) {
            core.nodeSilent(id)
            if !silentIDs.contains(id) { silentIDs.append(id) }
        }
    }

    func nodeReturned(_ node: NodeID) {
        for id in ids(on: node) { core.nodeReturned(id) }
        silentIDs.removeAll { $0.node == node }
    }

    func connectionLost(to node: NodeID) {
        for id in ids(on: node) { core.connectionLost(to: id) }
    }

    private func ids(on node: NodeID) -> [NodeID] {
        var ids = [node]
        for id in core.configuration.members + silentIDs + [core.leader ?? node]
        where id.node == node && !ids.contains(id) {
            ids.append(id)
        }
        return ids
    }
}

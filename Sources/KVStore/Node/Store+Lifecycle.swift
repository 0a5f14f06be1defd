public import Raft

/// Creating and destroying replicas. Both are durable in the log before they take effect.
extension Store {
    /// Creates a replica, which is durable on return.
    ///
    /// If the disk turns out to be full during the write, the replica may or may not exist after a restart. The process
    /// must exit, as after any other failure.
    ///
    /// - Parameter configuration: For a founding member, the group's initial configuration, which must be the same on
    ///   all of them. For a replica that joins later, an empty one; it learns the rest from the log or a snapshot.
    public func create(_ partition: PartitionID, initial configuration: Configuration) throws(CreationRefusal) {
        precondition(phase == .idle, "replicas must be created between turns")
        guard replicas[partition] == nil, !recovery.failures.contains(where: { $0.partition == partition }) else {
            throw .exists
        }
        guard !tombstones.contains(partition) else { throw .destroyed }
        guard !recovery.mayMissReplicas else { throw .logIncomplete }
        guard !shedsWrites else { throw .diskFull }
        do throws(StoreError) {
            try guarded { () throws(StoreError) in
                let start = ReplicaStart(creating: partition, initial: configuration)
                for record in start.records { try callLog { () throws(LogError) in try log.append(record) } }
                try callLog { () throws(LogError) in try log.sync() }
                let machine = try callMachine(partition) { () throws(StateMachineError) in
                    try openMachine(partition, initial: configuration)
                }
                generations[partition] = 0
                run(start, machine)
            }
        } catch {
            throw .failed(error)
        }
    }

    /// Destroys a replica and its data. Its pending requests complete in the next turn.
    ///
    /// The caller must ensure that the group no longer needs the replica. Does nothing if there is no replica.
    public func destroy(_ partition: PartitionID) throws(StoreError) {
        precondition(phase == .idle, "replicas must be destroyed between turns")
        guard let replica = replicas[partition] else { return }
        try guarded { () throws(StoreError) in
            try callLog { () throws(LogError) in
                try log.append(.destroy(partition))
                try log.sync()
            }
            tombstones.insert(partition)
            forget(replica)
            versions.removeAll()
            try callMachine(partition) { () throws(StateMachineError) in
                try StateMachine.destroy(partition, in: engine)
            }
        }
    }

    private func forget(_ replica: Replica) {
        let partition = replica.partition
        completeAsUnknown(replica.commands.removeAll(after: .zero))
        for number in replica.reads.keys.sorted() { completeRead(number, of: replica, .unconfirmed) }
        abandonIncoming(of: replica)
        outgoing.removeAll(of: partition)
        replicas[partition] = nil
        ids.remove(partition)
        ready.remove(partition)
        awake.remove(partition)
        stopApplying(partition)
    }
}

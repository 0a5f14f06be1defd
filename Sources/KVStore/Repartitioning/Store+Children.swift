import Raft

/// The first replicas of a partition that a split has made. Their data exists before their logs do.
extension Store {
    /// Starts a replica on the durable result of a ``ChildCopy``, unless the node has had one or its disk is full.
    ///
    /// It starts at the reserve too: its rows already take their space, and only a replica can serve and collect them.
    ///
    /// The caller must rule out that the log has lost all trace of this replica.
    func start(copied partition: PartitionID) throws(StoreError) {
        precondition(phase == .idle, "replicas must be created between turns")
        guard generations[partition] == nil, spaceToLead > .nothing else { return }
        try guarded { () throws(StoreError) in
            let machine = try callMachine(partition) { () throws(StateMachineError) in
                try openMachine(partition, initial: Configuration(voters: []))
            }
            precondition(machine.state.position == Handover.start, "a child must begin with its first state")
            let start = ReplicaStart(child: partition, machine.state.metadata)
            try callLog { () throws(LogError) in
                try log.append(creating: partition, generation: Handover.generation, start.records)
                try log.sync()
            }
            generations[partition] = Handover.generation
            run(start, machine)
            // The keys have no leader yet. The replica that completes a majority wins at once.
            replicas[partition]?.core.campaign()
        }
    }

    /// Deletes a partition's rows if they are a copy that no replica has used.
    func removeUnusedCopy(of partition: PartitionID) throws(StoreError) {
        guard generations[partition] == nil,
            let state = try? PartitionReader(PartitionKeys(partition), of: engine).state(),
            state.position.index <= Handover.start.index
        else { return }
        try finishDestruction(of: partition)
    }
}

extension ReplicaStart {
    /// The start of a replica whose first state is in the engine, as if it had installed a snapshot.
    fileprivate init(child partition: PartitionID, _ first: SnapshotMetadata) {
        let hardState = HardState(term: first.position.term, vote: nil, commit: first.position.index)
        records = [.hardState(partition, hardState), .install(partition, first)]
        state = RestoredState(
            hardState: hardState,
            applied: first.position.index,
            configuration: first.configuration,
            log: TermHistory(base: first.position),
            configurations: [],
            uncommittedBytes: 0
        )
    }
}

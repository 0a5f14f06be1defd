import Raft

/// Fatal errors that occur outside a turn.
extension StoreLoop {
    /// Handles a failed read from a replica.
    ///
    /// The engine survives a read error, so reads of that key would keep failing while this node leads, even though
    /// other replicas are intact. The store therefore fails, as it does for the same error during a turn. The failure
    /// is deferred because this is called from within the loop's own work.
    func readFailed(_ error: StateMachineError, of partition: PartitionID) {
        guard error.endsStore else { return }
        environment.executor.enqueue { [weak handle] in handle?.loop?.fail(.stateMachine(partition, error)) }
    }
}

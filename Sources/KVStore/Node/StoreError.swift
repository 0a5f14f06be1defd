public import Raft

/// A fatal store error. The store refuses all further work and the process must exit, because the state on disk is
/// unknown until it is recovered. The exception is ``log(_:)`` with `noSpace`, after which `sync` may be retried.
public enum StoreError: Error, Hashable, Sendable {
    /// The log failed.
    case log(LogError)
    /// A replica's state machine failed.
    case stateMachine(PartitionID, StateMachineError)
    /// The engine failed to flush its memtable.
    case engine(EngineError)
    /// The cluster is at a level that this program does not support. The data is intact and a newer program can use it.
    case outdated(cluster: FeatureLevel, program: FeatureLevel)
}

/// The reason a command or read was refused. It had no effect and never will.
public enum RequestRefusal: Error, Hashable, Sendable {
    /// This replica is not the leader. Carries the leader, if known.
    case notLeader(NodeID?)
    /// Leadership is being transferred to the given node. Retry there or here.
    case transferring(to: NodeID)
    /// Too many requests are pending. Retry later.
    case overloaded
    /// The node is short of disk space. Retry on another node or later.
    case diskFull
    /// The node is shutting down. Retry on another node.
    case stopping
    /// There is no replica of the partition here.
    case unknownPartition
    /// The request exceeds a limit.
    case invalid(FieldError)
}

/// The reason a replica was not created.
public enum CreationRefusal: Error, Hashable, Sendable {
    /// The replica already exists.
    case exists
    /// The replica was destroyed. Its votes and acknowledgements are gone, so this node id must never hold it again.
    case destroyed
    /// The log has lost data, possibly including the record that this replica was destroyed.
    case logIncomplete
    /// The node is short of disk space.
    case diskFull
    /// The store has failed.
    case failed(StoreError)
}

/// The reason a recovered replica did not start. Its state machine's data is untouched. The part of its log after the
/// damage is abandoned and freed with its segments. Messages for it are counted and dropped.
public enum StartFailure: Error, Hashable, Sendable {
    /// The log has lost unapplied entries up to this floor, or an unknown set of them. The replica must not vote.
    case logDamaged(LogFloor)
    /// The log and the state machine are inconsistent.
    case inconsistent(RestoredState.Inconsistency)
    /// The log's base and the applied position have the same index but different terms.
    case otherHistory(applied: LogPosition, base: LogPosition)
    /// The state machine's metadata cannot be read.
    case stateMachine(StateMachineError)
}

extension StartFailure: CustomStringConvertible {
    /// The problem and its remedy, for an operator.
    public var description: String {
        let advice =
            "it is rebuilt from the other replicas as long as they are a majority. An older "
            + "copy of the node's directory must not replace this one"
        return switch self {
        case .logDamaged(.position(let end)):
            "its log has lost entries that are not applied here, the last of which is entry \(end.index) of term "
                + "\(end.term); \(advice)"
        case .logDamaged(.unknown): "its log has lost an unknown set of records; \(advice)"
        case .inconsistent(let what): "its log and its data are inconsistent (\(what)); \(advice)"
        case .otherHistory(let applied, let base):
            "its log's base (\(base)) conflicts with its applied position (\(applied)); \(advice)"
        case .stateMachine(let error): "its data cannot be read (\(error)); \(advice)"
        }
    }
}

/// Runs a log operation and wraps its error in a ``StoreError``.
func callLog<R>(_ body: () throws(LogError) -> R) throws(StoreError) -> R {
    do throws(LogError) {
        return try body()
    } catch {
        throw .log(error)
    }
}

/// Runs a state machine operation and wraps its error in a ``StoreError``.
func callMachine<R>(_ partition: PartitionID, _ body: () throws(StateMachineError) -> R) throws(StoreError) -> R {
    do throws(StateMachineError) {
        return try body()
    } catch {
        throw .stateMachine(partition, error)
    }
}

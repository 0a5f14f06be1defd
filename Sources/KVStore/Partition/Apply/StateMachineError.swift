public import Raft

/// A state machine error. Nothing was changed, except that entries before the failing one may have been applied; the
/// applied position shows how many.
///
/// For ``engine(_:)``, see ``EngineError``. After ``limit(_:)``, retry with a smaller request, and after
/// ``belowSafePoint(_:)`` with a newer timestamp. All other errors are fail-stop: the replica's data is inconsistent
/// with its log.
public enum StateMachineError: Error, Hashable, Sendable {
    /// The engine failed.
    case engine(EngineError)
    /// The request exceeds a limit.
    case limit(FieldError)
    /// The requested timestamp is below this safe point.
    case belowSafePoint(Timestamp)
    /// The partition's internal records are corrupt or were written by a newer program.
    case damaged(FieldError)
    /// A committed entry is not a command that this program can read.
    case unreadableEntry(LogIndex, FieldError)
    /// The next entry to be applied is missing.
    case gap(expected: LogIndex, found: LogIndex)
    /// An entry conflicts with the applied state: the data came from a different log.
    case otherHistory(applied: LogPosition, found: LogPosition)
    /// A snapshot is older than the applied state.
    case snapshotBehind(applied: LogPosition, snapshot: LogPosition)
    /// The snapshot is not complete, or was installed or abandoned already.
    case snapshotIncomplete
}

extension StateMachineError {
    /// Whether the error is fatal to the store because the engine's data is unreadable or corrupt, which a retry will
    /// not fix. False for errors that concern only the caller, and for a closed or full engine.
    var endsStore: Bool {
        switch self {
        case .engine(.corruption), .engine(.inputOutput), .engine(.refused), .damaged: !isCacheMiss
        default: false
        }
    }

    /// Wraps an error from reading the partition's internal records.
    init(_ error: any Error) {
        switch error {
        case let error as EngineError: self = .engine(error)
        case let error as FieldError: self = .damaged(error)
        case let error as StateMachineError: self = error
        default: preconditionFailure("unexpected error type in a state machine: \(error)")
        }
    }
}

/// Runs an engine operation and wraps its error in a ``StateMachineError``.
func callEngine<R>(_ body: () throws(EngineError) -> R) throws(StateMachineError) -> R {
    do {
        return try body()
    } catch {
        throw .engine(error)
    }
}

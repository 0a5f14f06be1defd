extension Snapshot {
    private static let maxReadAttempts = 3

    /// Repeats a read after a transient error, so that a long scan outlasts an election.
    ///
    /// If the task is cancelled, throws ``TransactionError/stopping`` before the next attempt.
    package static func retrying<Value>(
        _ read: () async throws(TransactionError) -> Value
    ) async throws(TransactionError) -> Value {
        var attempts = 0
        while true {
            guard !Task.isCancelled else { throw .stopping }
            attempts += 1
            do throws(TransactionError) {
                return try await read()
            } catch {
                guard attempts < maxReadAttempts, isTransient(error) else { throw error }
            }
        }
    }

    private static func isTransient(_ error: TransactionError) -> Bool {
        switch error {
        case .noLeader, .overloaded, .conflict: true
        default: false
        }
    }
}

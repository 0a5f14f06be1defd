import KVStore

/// Bounds a call without a deadline, and a transaction that is too slow to ever commit.
private let maxContention = Duration.seconds(60)

/// Repeats a request that the store has refused because of other requests, and that has therefore changed nothing.
func retryingDuringContention<Value>(_ request: () async throws -> Value) async throws -> Value {
    var refusedAt: ContinuousClock.Instant?
    while true {
        do { return try await request() } catch let error as TransactionError where error.isContention {
            let since = refusedAt ?? .now
            guard ContinuousClock.now - since < maxContention else { throw error }
            refusedAt = since
        }
        try await Task.sleep(for: .milliseconds(50))
    }
}

/// Ends a transaction that keeps conflicting well before its timeout, so that it can be repeated. An attempt that is cut
/// short by the timeout reports an unknown outcome, or that there is no leader.
struct AttemptLimit {
    private static let duration = Duration.seconds(2)
    /// A slow transaction must get far enough to take locks.
    private static let minAttempts = Database.lockingAfter + 2

    private var firstAttemptAt: ContinuousClock.Instant?
    private var attempts = 0

    mutating func beginAttempt(at now: ContinuousClock.Instant = .now) throws {
        try Task.checkCancellation()
        let since = firstAttemptAt ?? now
        if attempts >= Self.minAttempts, now - since >= Self.duration { throw TransactionError.conflict(key: []) }
        firstAttemptAt = since
        attempts += 1
    }
}

extension TransactionError {
    /// Whether the store has refused a request because of other requests.
    var isContention: Bool {
        switch self {
        case .conflict, .overloaded: true
        default: false
        }
    }
}

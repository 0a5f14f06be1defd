package import APISiteServices
import KVStore

/// Retries a store request until its outcome is known or the timeout expires.
///
/// An attempt with an unknown outcome may have taken effect, or may still do so. The request's outcome then remains
/// unknown, however later attempts fail, until one of them settles it.
package struct RetryPolicy: Sendable {
    /// The period during which failed attempts are retried.
    let timeout: Duration
    /// The delay between attempts.
    let retryDelay: Duration

    package init(timeout: Duration = .seconds(8), retryDelay: Duration = .milliseconds(300)) {
        self.timeout = timeout
        self.retryDelay = retryDelay
    }

    /// - Parameter isCertain: Whether a rejection also settles the outcome of earlier attempts.
    /// - Throws: The last attempt's error, or `TransactionError.unknown` if an earlier attempt may have taken effect.
    package func run<Outcome>(
        _ attempt: () async throws -> Outcome,
        settledBy isCertain: (DomainError) -> Bool = { _ in false }
    ) async throws -> Outcome {
        let clock = ContinuousClock()
        let end = clock.now + timeout
        var isFirst = true
        var mayHaveHappened = false
        while true {
            do {
                if !isFirst {
                    try await Task.sleep(for: retryDelay)
                    ReadScope.renew()
                }
                isFirst = false
                return try await attempt()
            } catch let error as TransactionError where error.isRetryable && clock.now < end {
                mayHaveHappened = mayHaveHappened || error == .unknown
            } catch let error as DomainError where isCertain(error) {
                throw error
            } catch {
                throw mayHaveHappened ? TransactionError.unknown : error
            }
        }
    }
}

extension TransactionError {
    /// Whether a retry may succeed.
    fileprivate var isRetryable: Bool {
        switch self {
        case .unknown, .noLeader, .overloaded, .conflict: true
        default: false
        }
    }
}

extension DomainError {
    /// Whether the error concerns the target's state, rather than the caller or the input.
    ///
    /// An idempotent change is never rejected because of its own effect, so another writer must have changed that
    /// state. An earlier attempt that is still in flight has read the old state and can no longer commit.
    package var isAboutState: Bool {
        switch kind {
        case .conflict, .stale, .gone, .declined: true
        case .invalid, .unauthenticated, .forbidden, .absent: false
        }
    }
}

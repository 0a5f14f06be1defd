internal import KVService
internal import Synchronization

/// Lets a node's transactions on one key take turns. Each reads the key first, so together all but one would conflict and
/// start again. Correctness does not depend on it.
final class KeyTurns: Sendable {
    private struct Key: Hashable {
        let namespace: NamespaceID
        let bytes: [UInt8]
    }

    /// Each waiter is resumed with the time at which a transaction on the key last succeeded.
    private typealias Queue = ArraySlice<CheckedContinuation<ContinuousClock.Instant, any Error>>

    /// As long as a transaction may take. Waiters give up when none has succeeded for so long, so that an outage does not
    /// make the waits add up.
    private static let maxStall = Duration.seconds(5)
    private static let maxWaiters = 10_000

    /// A key has an entry while it is somebody's turn.
    private let queues = Mutex<[Key: Queue]>([:])

    func take<Value>(
        _ bytes: [UInt8],
        of namespace: NamespaceID,
        _ body: () async throws -> Value
    ) async throws -> Value {
        let (key, began) = (Key(namespace: namespace, bytes: bytes), ContinuousClock.now)
        var lastSuccess = try await wait(for: key)
        defer { pass(key, lastSuccess: lastSuccess) }
        try Task.checkCancellation()
        guard ContinuousClock.now - max(began, lastSuccess) < Self.maxStall else { throw EtcdError.timedOut }
        let value = try await body()
        lastSuccess = .now
        return value
    }

    private func wait(for key: Key) async throws -> ContinuousClock.Instant {
        try await withCheckedThrowingContinuation { continuation in
            queues.withLock { queues in
                switch queues[key]?.count {
                case nil:
                    queues[key] = []
                    continuation.resume(returning: .now)
                case Self.maxWaiters: continuation.resume(throwing: EtcdError.tooManyRequests)
                default: queues[key]?.append(continuation)
                }
            }
        }
    }

    private func pass(_ key: Key, lastSuccess: ContinuousClock.Instant) {
        let next = queues.withLock { queues in
            let next = queues[key]?.popFirst()
            if next == nil { queues[key] = nil }
            return next
        }
        next?.resume(returning: lastSuccess)
    }
}

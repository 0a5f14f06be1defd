import KVService
import Synchronization

/// Lets a node's transactions on one key take turns. Each reads the key first, so together all but one would conflict and
/// start again. Correctness does not depend on it.
///
/// Turns are not ordered between nodes, so one node's transactions may wait for another's.
final class KeyTurns: Sendable {
    private struct Key: Hashable {
        let namespace: NamespaceID
        let bytes: [UInt8]
    }

    private struct Waiter {
        let ticket: Int
        /// Resumed with the time at which a transaction on the key last ended without a timeout.
        let continuation: CheckedContinuation<ContinuousClock.Instant, any Error>
    }

    /// As long as a transaction may take. Waiters give up when all have timed out for so long, so that an outage does not
    /// make the waits add up.
    private static let maxStall = Duration.seconds(5)

    /// A key has an entry while it is somebody's turn.
    private let queues = Mutex<[Key: ArraySlice<Waiter>]>([:])
    private let tickets = Atomic(0)

    func take<Value>(
        _ bytes: [UInt8],
        of namespace: NamespaceID,
        _ body: () async throws -> Value
    ) async throws -> Value {
        let key = Key(namespace: namespace, bytes: bytes)
        let began = ContinuousClock.now
        var lastProgress = try await wait(for: key)
        defer { pass(key, lastProgress: lastProgress) }
        try Task.checkCancellation()
        guard ContinuousClock.now - max(began, lastProgress) < Self.maxStall else { throw EtcdError.timedOut }
        do {
            let value = try await body()
            lastProgress = .now
            return value
        } catch {
            // A rejection or a client's deadline is no sign of an outage.
            if ![.noLeader, .timedOut, .tooManyRequests].contains(EtcdError(error)) { lastProgress = .now }
            throw error
        }
    }

    private func wait(for key: Key) async throws -> ContinuousClock.Instant {
        let ticket = tickets.add(1, ordering: .relaxed).newValue
        return try await withTaskCancellationHandler {
            try await withCheckedThrowingContinuation { continuation in
                let result = enqueue(Waiter(ticket: ticket, continuation: continuation), for: key)
                if let result { continuation.resume(with: result) }
            }
        } onCancel: {
            remove(ticket, from: key)?.continuation.resume(throwing: CancellationError())
        }
    }

    /// Returns nil if the waiter must wait.
    private func enqueue(_ waiter: Waiter, for key: Key) -> Result<ContinuousClock.Instant, any Error>? {
        queues.withLock { queues in
            if Task.isCancelled { return .failure(CancellationError()) }
            guard let count = queues[key]?.count else {
                queues[key] = []
                return .success(.now)
            }
            guard count < ServiceLimits.queuedRequests else { return .failure(EtcdError.tooManyRequests) }
            queues[key]?.append(waiter)
            return nil
        }
    }

    private func remove(_ ticket: Int, from key: Key) -> Waiter? {
        queues.withLock { queues in
            guard let index = queues[key]?.firstIndex(where: { $0.ticket == ticket }) else { return nil }
            return queues[key]?.remove(at: index)
        }
    }

    private func pass(_ key: Key, lastProgress: ContinuousClock.Instant) {
        let next = queues.withLock { queues in
            let next = queues[key]?.popFirst()
            if next == nil { queues[key] = nil }
            return next
        }
        next?.continuation.resume(returning: lastProgress)
    }
}

extension Step {
    /// The key by which the step takes turns; nil if it only reads. Transactions that scan one range and write different
    /// keys in it conflict too, so the start of that range takes precedence.
    var contendedKey: [UInt8]? {
        guard let written = firstWrittenKey else { return nil }
        return scansBeforeCommit.first { $0.contains(written) }?.key ?? written
    }

    private var scansBeforeCommit: [KeySpan] {
        switch self {
        case .put, .missing: return []
        case .range(let range): return range.span.isOneKey || range.revision != nil ? [] : [range.span]
        case .delete(let delete): return delete.span.isOneKey ? [] : [delete.span]
        case .conditional(let txn):
            let steps = [txn.success, txn.failure].filter { $0.contains(where: \.writes) }.joined()
            return txn.comparisons.map(\.span).filter { !$0.isOneKey } + steps.flatMap(\.scansBeforeCommit)
        }
    }
}

import Raft

/// Batches a node's timestamp requests: all callers that arrive before a batch is sent share one request.
///
/// A sent batch accepts no more callers, because its timestamps may be older than commits that a later caller has seen.
struct TimestampBatcher<Caller> {
    private var queued: [Caller] = []
    /// The batches in flight, oldest first.
    private var sent: [Batch] = []
    private var lastBatch: UInt64 = 0

    private struct Batch {
        let number: UInt64
        let callers: [Caller]
    }

    /// The request for one batch.
    struct Request: Hashable {
        let batch: UInt64
        let count: Int
    }

    /// A caller and its timestamp.
    struct Assignment {
        let caller: Caller
        let timestamp: Timestamp
    }

    var isIdle: Bool { queued.isEmpty && sent.isEmpty }
    var hasQueuedCallers: Bool { !queued.isEmpty }
    /// The number of batches in flight.
    var sentCount: Int { sent.count }
    /// The number of waiting callers.
    var count: Int { sent.reduce(queued.count) { $0 + $1.callers.count } }

    /// The waiting callers, oldest first.
    var callers: [Caller] { sent.flatMap(\.callers) + queued }

    /// Adds a caller to the next batch.
    mutating func want(_ caller: Caller) { queued.append(caller) }

    /// Closes the next batch and returns its request, or nil if no callers are queued.
    mutating func send() -> Request? {
        guard !queued.isEmpty else { return nil }
        lastBatch += 1
        var callers = queued
        if queued.count > TimestampOracle.maxTimestamps {
            callers = Array(queued.prefix(TimestampOracle.maxTimestamps))
            queued.removeFirst(callers.count)
        } else {
            queued = []
        }
        sent.append(Batch(number: lastBatch, callers: callers))
        return Request(batch: lastBatch, count: callers.count)
    }

    /// Completes a batch by assigning consecutive timestamps from `first`.
    mutating func given(_ first: Timestamp, to batch: UInt64) -> [Assignment] {
        guard let index = sent.firstIndex(where: { $0.number == batch }) else { return [] }
        let callers = sent.remove(at: index).callers
        return callers.enumerated().map {
            Assignment(caller: $0.element, timestamp: Timestamp(first.rawValue + UInt64($0.offset)))
        }
    }

    /// Requeues the callers of a failed batch.
    mutating func failed(_ batch: UInt64) {
        guard let index = sent.firstIndex(where: { $0.number == batch }) else { return }
        queued = sent.remove(at: index).callers + queued
    }
}

extension TimestampBatcher.Assignment: Equatable where Caller: Equatable {}

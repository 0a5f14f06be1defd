import Raft

/// Batches a node's timestamp requests: all callers that arrive before a batch is sent share one request.
///
/// A sent batch accepts no more callers, because its timestamps may be older than commits that a later caller has seen.
struct TimestampBatcher<Caller> {
    private var queued: [Wanted] = []
    /// The batches in flight, oldest first.
    private var sent: [Batch] = []
    private var lastBatch: UInt64 = 0

    private struct Wanted {
        let caller: Caller
        let count: Int
    }

    private struct Batch {
        let number: UInt64
        let callers: [Wanted]
    }

    /// The request for one batch.
    struct Request: Hashable {
        let batch: UInt64
        let count: Int
    }

    /// A caller and the first of its timestamps.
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
    var callers: [Caller] { (sent.flatMap(\.callers) + queued).map(\.caller) }

    /// Adds a caller that needs `count` consecutive timestamps to the next batch.
    mutating func want(_ caller: Caller, count: Int = 1) {
        precondition(1...TimestampOracle.maxTimestamps ~= count, "a caller's timestamps must fit in one batch")
        queued.append(Wanted(caller: caller, count: count))
    }

    /// Closes the next batch and returns its request, or nil if no callers are queued.
    mutating func send() -> Request? {
        guard !queued.isEmpty else { return nil }
        lastBatch += 1
        var end = 0
        var timestamps = 0
        while end < queued.count, timestamps + queued[end].count <= TimestampOracle.maxTimestamps {
            timestamps += queued[end].count
            end += 1
        }
        var callers = queued
        queued = Array(callers[end...])
        callers.removeLast(queued.count)
        sent.append(Batch(number: lastBatch, callers: callers))
        return Request(batch: lastBatch, count: timestamps)
    }

    /// Completes a batch by assigning consecutive timestamps from `first`.
    mutating func given(_ first: Timestamp, to batch: UInt64) -> [Assignment] {
        guard let index = sent.firstIndex(where: { $0.number == batch }) else { return [] }
        var next = first
        return sent.remove(at: index).callers.map { wanted in
            defer { next = next.advanced(byCommits: wanted.count) }
            return Assignment(caller: wanted.caller, timestamp: next)
        }
    }

    /// Requeues the callers of a failed batch.
    mutating func failed(_ batch: UInt64) {
        guard let index = sent.firstIndex(where: { $0.number == batch }) else { return }
        queued = sent.remove(at: index).callers + queued
    }
}

extension TimestampBatcher.Assignment: Equatable where Caller: Equatable {}

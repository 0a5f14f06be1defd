import Synchronization

/// The number of bytes queued on a link. Readable from any thread; only the link modifies it.
final class QueueGauge: Sendable {
    private let bytes = Atomic<Int>(0)
    private let limit: Int

    init(limit: Int) { self.limit = limit }

    /// Returns whether `amount` bytes fit. An empty queue accepts any amount.
    func hasCapacity(for amount: Int) -> Bool {
        let waiting = waitingBytes
        return waiting == 0 || waiting + amount <= limit
    }

    func add(_ amount: Int) { bytes.store(waitingBytes + amount, ordering: .relaxed) }

    func release(_ amount: Int) { bytes.store(waitingBytes - amount, ordering: .relaxed) }

    var waitingBytes: Int { bytes.load(ordering: .relaxed) }
}

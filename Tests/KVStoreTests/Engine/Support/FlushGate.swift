@testable import KVStore
@testable import KVStoreHarness

/// Blocks the flush thread each time it completes a given step.
final class FlushGate: @unchecked Sendable {
    private let lock = ConditionLock()
    private var step: FlushThread.Step?
    private var isHolding = false

    init(_ step: FlushThread.Step) { self.step = step }

    func pass(_ step: FlushThread.Step) {
        lock.withLock {
            guard step == self.step else { return }
            isHolding = true
            lock.wakeAll()
            while isHolding { lock.wait() }
        }
    }

    /// Waits until the thread is blocked.
    func awaitOne() { lock.withLock { while !isHolding { lock.wait() } } }

    func letOneThrough() {
        lock.withLock {
            isHolding = false
            lock.wakeAll()
        }
    }

    /// Stops blocking.
    func open() {
        lock.withLock {
            step = nil
            isHolding = false
            lock.wakeAll()
        }
    }
}

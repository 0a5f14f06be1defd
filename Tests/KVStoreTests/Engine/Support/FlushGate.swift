@testable import KVStore

/// Holds the thread that makes files each time it has done a certain step.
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

    /// Waits until it holds the thread.
    func awaitOne() { lock.withLock { while !isHolding { lock.wait() } } }

    func letOneThrough() {
        lock.withLock {
            isHolding = false
            lock.wakeAll()
        }
    }

    /// Holds nobody any more.
    func open() {
        lock.withLock {
            step = nil
            isHolding = false
            lock.wakeAll()
        }
    }
}

import KVStore

/// A value protected by a lock, with a condition variable for waiting on changes.
///
/// The value is only accessed under the lock, so the class is safe to share for any `Value`.
final class Monitor<Value>: @unchecked Sendable {
    private let lock = ConditionLock()
    private var value: Value

    init(_ value: Value) { self.value = value }

    func withLock<R, E: Error>(_ body: (inout Value) throws(E) -> R) throws(E) -> R {
        lock.lock()
        defer { lock.unlock() }
        return try body(&value)
    }

    /// Wakes one waiter.
    func signal() { lock.wakeOne() }

    /// Blocks until `body` returns a value, calling it again after each signal or when the deadline passes.
    ///
    /// - Parameter body: Returns nil to keep waiting. It may set a deadline, in nanoseconds of the monotonic clock.
    func wait<R>(_ body: (inout Value, _ deadline: inout UInt64?) -> R?) -> R {
        lock.lock()
        defer { lock.unlock() }
        while true {
            var deadline: UInt64?
            if let result = body(&value, &deadline) { return result }
            if let deadline { lock.wait(until: deadline) } else { lock.wait() }
        }
    }
}

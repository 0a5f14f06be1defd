import Synchronization

/// Counts open connections against a limit.
package final class ConnectionCount: Sendable {
    package let limit: Int
    private let opened = Atomic(0)
    private let rejected = Atomic(0)

    package init(limit: Int) { self.limit = limit }

    /// The number of open connections, including those being rejected.
    package var open: Int { opened.load(ordering: .relaxed) }

    /// The total number of rejected connections.
    package var refused: Int { rejected.load(ordering: .relaxed) }

    /// Counts a new connection and returns whether it is within the limit. Call ``leave()`` in either case.
    package func enter() -> Bool {
        let (_, open) = opened.add(1, ordering: .relaxed)
        guard open > limit else { return true }
        rejected.add(1, ordering: .relaxed)
        return false
    }

    package func leave() { opened.subtract(1, ordering: .relaxed) }
}

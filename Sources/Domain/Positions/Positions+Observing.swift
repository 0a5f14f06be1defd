package import DomainCore
import Synchronization  // impure: the lock of `Positions`

extension Positions {
    /// Calls `handler` for each new position of a user, or of every user if `user` is nil. Expiry is not reported.
    ///
    /// The handler runs on the reporting thread or the store's loop, outside the lock, and must not block. Concurrent
    /// calls may arrive out of order; ``position(of:)`` has the latest.
    package func observe(_ user: UserID?, _ handler: @escaping @Sendable (UserPosition) -> Void) -> PositionObservation
    {
        PositionObservation(positions: self, user: user, id: state.withLock { $0.observers.add(handler, for: user) })
    }

    /// Returns a stream that signals a user's new positions from now on. Signals that are not yet consumed coalesce.
    package func changes(of user: UserID? = nil) -> AsyncStream<Void> {
        let (stream, continuation) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
        let observation = observe(user) { _ in continuation.yield() }
        continuation.onTermination = { _ in observation.cancel() }
        return stream
    }
}

/// A registered handler. It stays registered until it is cancelled.
package struct PositionObservation: Sendable {
    fileprivate let positions: Positions
    fileprivate let user: UserID?
    fileprivate let id: UInt64

    package func cancel() {
        // Releasing a handler can end a stream, which cancels again, so it must happen outside the lock.
        let handler = positions.state.withLock { $0.observers.remove(id, for: user) }
        withExtendedLifetime(handler) {}
    }
}

struct PositionObservers {
    typealias Handler = @Sendable (UserPosition) -> Void

    private var byUser: [UserID?: [(id: UInt64, handler: Handler)]] = [:]
    private var lastID: UInt64 = 0

    var isEmpty: Bool { byUser.isEmpty }

    mutating func add(_ handler: @escaping Handler, for user: UserID?) -> UInt64 {
        lastID += 1
        byUser[user, default: []].append((lastID, handler))
        return lastID
    }

    mutating func remove(_ id: UInt64, for user: UserID?) -> Handler? {
        guard var list = byUser[user], let index = list.firstIndex(where: { $0.id == id }) else { return nil }
        let removed = list.remove(at: index)
        byUser[user] = list.isEmpty ? nil : list
        return removed.handler
    }

    func handlers(for user: UserID) -> [Handler] {
        if byUser.isEmpty { return [] }
        return ((byUser[user] ?? []) + (byUser[nil] ?? [])).map { $0.handler }
    }
}

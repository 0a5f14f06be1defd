import DomainCore
import KVStore
import Synchronization  // impure: the lock of `Positions`

/// Each node sends the reports that it received to all others. A backlog holds users, not reports, so it is never larger
/// than the table, however long a peer is away.
extension Positions: SoftState {
    /// The most updates in one message, which then has 160 KiB.
    private static let batchSize = 4_096

    /// Starts to exchange positions with the other nodes. Call it once per node.
    package func replicate() { database.replicate(self) }

    package func sendAll(to peer: UInt64) { state.withLock { $0.table.queueAll(for: peer) } }

    package func takeMessage(for peer: UInt64) -> [UInt8]? {
        let updates = state.withLock { $0.table.takeUpdates(for: peer, limit: Self.batchSize) }
        return updates.isEmpty ? nil : PositionUpdate.encode(updates)
    }

    package func sendAgain(_ message: [UInt8], to peer: UInt64) {
        let users = PositionUpdate.decode(message)?.map(\.user) ?? []
        state.withLock { $0.table.queue(users, for: peer) }
    }

    package func merge(_ message: [UInt8]) -> Bool {
        let now = now
        // A node that has just started cannot tell ages before it has received a timestamp.
        guard now.milliseconds > 0, let updates = PositionUpdate.decode(message) else { return false }
        var calls: [(handler: PositionObservers.Handler, position: UserPosition)] = []
        state.withLock { state in
            for update in updates where state.table.merge(update, at: now) == .applied {
                guard let position = update.position else { continue }
                for handler in state.observers.handlers(for: update.user) { calls.append((handler, position)) }
            }
        }
        for call in calls { call.handler(call.position) }
        return true
    }

    package func removeExpired() {
        let now = now
        state.withLock { $0.table.removeExpired(at: now) }
    }
}

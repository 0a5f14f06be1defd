import DomainCore
import KVStore
import Synchronization  // impure: a briefly held lock, so that a sale does not suspend for the cache

/// A cache of the holds that this node has made, so that their payment needs no read. A stale entry is harmless, because
/// the payment checks the reservation's version at commit.
final class RecentHolds: Sendable {
    /// The maximum number of entries per generation.
    static let capacity = 5_000
    /// The time that a hold must have left to be served from the cache. Closer to the hold's end, the node's estimate
    /// of cluster time is not accurate enough.
    static let margin = Duration.seconds(60)

    /// The cache's two generations. The dictionaries are never iterated, so their order does not matter.
    private struct Generations {
        var current: [ReservationID: Stored<Reservation>] = [:]
        var previous: [ReservationID: Stored<Reservation>] = [:]
    }

    private let generations = Mutex(Generations())

    /// Remembers a reservation if it is a signed-in user's hold.
    func insert(_ stored: Stored<Reservation>) {
        guard stored.record.status == .held, !stored.record.holder.isGuest else { return }
        generations.withLock { generations in
            if generations.current.count >= Self.capacity { generations = Generations(previous: generations.current) }
            generations.current[stored.record.id] = stored
        }
    }

    /// Removes a hold from the cache. Returns the hold if it belongs to `user` and is not about to end.
    func take(_ id: ReservationID, of user: UserID, at now: Instant) -> Stored<Reservation>? {
        let stored = generations.withLock { $0.current.removeValue(forKey: id) ?? $0.previous.removeValue(forKey: id) }
        guard let stored, stored.record.holder == user, now.advanced(by: Self.margin) < stored.record.holdEnds else {
            return nil
        }
        return stored
    }
}

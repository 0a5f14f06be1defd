package import DomainCore
package import KVStore
import Synchronization  // impure: a briefly held lock, so that positions are reported without suspending

/// Users' current positions, as soft state: every node holds all of them in memory, and none is ever stored.
///
/// A position that is lost is replaced by the device's next one. Nodes can briefly disagree about positions, so no
/// invariant of stored data may depend on them.
///
/// Storing positions would cost a disk write on every replica for each report, and their old versions would be a track
/// of the user. One owning node for each region would need failover, and searches cross regions. In return, each node's
/// memory grows with the users of the whole cluster. A node that starts gets all positions from its peers. Nodes do not
/// relay, so two nodes that cannot reach each other lack each other's positions.
///
/// A device's time is checked against the node's wall clock, and then converted to an age in cluster time. Cluster time
/// can lag for hours after an outage, and would put every device in the future.
package final class Positions: Sendable {
    package enum Outcome: Hashable, Sendable {
        case applied
        /// A newer position is known, or the user was erased.
        case ignored
        /// This node accepted another report from the user less than a second ago.
        case tooFrequent
        /// The node holds ``PositionLimits/maxUsers`` positions of other users.
        case full
    }

    struct State {
        var table: PositionTable
        var observers = PositionObservers()
        var deviceClock: (@Sendable () -> Instant)?
    }

    let database: Database
    let state: Mutex<State>

    package init(_ database: Database, capacity: Int = PositionLimits.maxUsers) {
        self.database = database
        state = Mutex(State(table: PositionTable(capacity: capacity)))
    }

    /// The node's estimate of cluster time.
    package var now: Instant { database.estimatedNow.instant }

    /// Sets the clock against which devices' times are checked: that of the `Date` header. The default is cluster time,
    /// which can lag for hours after an outage, and would then put every device in the future.
    package func setDeviceClock(_ clock: @escaping @Sendable () -> Instant) {
        state.withLock { $0.deviceClock = clock }
    }

    /// The time on the clock that devices follow.
    package var deviceNow: Instant { state.withLock { $0.deviceClock }?() ?? now }

    // MARK: Reporting

    /// Records a position without a rate limit.
    @discardableResult
    package func report(
        _ point: GeoPoint,
        accuracyMeters: Int,
        at: Instant,
        of user: UserID
    ) throws(DomainError) -> Outcome {
        try report(point, accuracyMeters: accuracyMeters, at: at, of: user, isRateLimited: false)
    }

    /// Records a position, unless a newer one is known.
    ///
    /// - Throws: `stale-position` or `future-position`. Such a report does not count toward the rate limit.
    package func report(
        _ point: GeoPoint,
        accuracyMeters: Int,
        at: Instant,
        of user: UserID,
        isRateLimited: Bool
    ) throws(DomainError) -> Outcome {
        let now = now
        let age = (state.withLock { $0.deviceClock }?() ?? now).duration(since: at)
        guard age <= .seconds(PositionLimits.lifetimeSeconds) else { throw .stalePosition }
        guard age >= .seconds(-PositionLimits.maxLeadSeconds) else { throw .futurePosition }
        let update = PositionUpdate(
            user: user,
            point: point,
            accuracyMeters: UInt32(clamping: accuracyMeters),
            at: at,
            measuredAt: now.advanced(by: .zero - max(.zero, age))
        )
        let (outcome, handlers) = state.withLock { state in
            let outcome = state.table.report(update, isRateLimited: isRateLimited, at: now)
            return (outcome, outcome == .applied ? state.observers.handlers(for: user) : [])
        }
        if let position = update.position { for handler in handlers { handler(position) } }
        return outcome
    }

    /// Removes a user's position from every node, and ignores their reports for as long as a position would count.
    package func erase(_ user: UserID) {
        let now = now
        _ = state.withLock { $0.table.report(.erasure(of: user, at: now), isRateLimited: false, at: now) }
    }

    // MARK: Reading

    /// Returns nil if the user has no position, or it has expired.
    package func position(of user: UserID) -> UserPosition? {
        let now = now
        return state.withLock { $0.table.update(of: user, at: now) }?.position
    }

    /// Returns the users within a distance, nearest first. The sequence is lazy and holds no lock.
    package func nearest(to center: GeoPoint, withinMeters meters: Double) -> NearbyUsers {
        NearbyUsers(state.withLock { $0.table.index }, around: center, withinMeters: meters, at: now)
    }

    /// The number of users in memory, and of updates that wait to be sent to other nodes.
    package var counts: (users: Int, unsent: Int) { state.withLock { ($0.table.count, $0.table.backlogCount) } }
}

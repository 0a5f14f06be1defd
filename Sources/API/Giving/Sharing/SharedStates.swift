import APIPageFramework
package import APISiteServices
package import KVStore
import Synchronization

/// The data of an event's public page that is the same for all visitors and languages, read from one snapshot.
package protocol SharedState: AnyObject, Sendable {
    var event: Event { get }
    /// The timestamp of the snapshot.
    var timestamp: Timestamp { get }
    /// When the read began.
    var readAt: ContinuousClock.Instant { get }
}

/// Keeps the state of each busy event once on this node, with the pages rendered from it. A quiet event is read for
/// each request, unless a read is already in flight. The cause's page and the event's page each have one instance.
///
///     a cause's feed, after a change ───┐           ┌─▶ the page, and its renderings for each audience
///     a visitor's own, newer change ────┼─▶ state ──┼─▶ the gift form's total, a feed's first update
///     a request, late in the lifetime ──┘           └─▶ the thanks, if the state has the donor's gift
///
/// A watch on the event's own record drops the state when the event is edited or hidden. No state is shared after its
/// lifetime, which bounds every other change, such as a donor's erasure. Only ``current(_:)`` returns an older state,
/// while the store is unavailable or too slow.
///
/// The lifetime is two seconds, or ten on an overloaded node. The state depends on keys in all partitions, so if it
/// relied on watches alone, one key without a watch could leave an erased name on the page for good. An open page drops
/// an erased name with its feed's next update, within about 20 seconds. A cache of whole responses would serve few
/// visitors, because most have cookies or tracking parameters.
///
/// A page with two or more requests in a second is *busy* if the node gets 20 in that second for all pages of its kind.
/// It is also busy after five seconds in a row with two or more anonymous requests each. Concurrent visitors wait for
/// one rendering. How much of a busy page a request shares depends on the visitor:
///
/// - A visitor who is not signed in gets the shared page of their language, with their own attempt id and guest nonce.
/// - A signed-in user gets the shared content, with their own header, footer, attempt id and CSRF token. The event and
///   its offer are read, so an edit shows at once.
/// - Only the data is shared for a prefilled link, for a user with money in the wallet or an open promise, and for one
///   with a hold, a waitlist entry or an organizer's role. After the visitor has held or released places, the data must
///   be newer than that change.
/// - Nothing is shared for a hidden event, or after a refused choice of tickets.
package final class SharedStates<State: SharedState>: Sendable {
    /// The lifetime of a state that was read quickly.
    static var maxAge: Duration { .seconds(2) }
    /// The longest lifetime of a state. A slow read means that the node is overloaded, so its state lives longer: an
    /// early expiry would only add reads.
    static var maxAgeUnderOverload: Duration { .seconds(10) }
    private static var lifetimePerReadTime: Int { 10 }
    private static var eventsLimit: Int { 256 }

    private struct Entry {
        let state: State
        let lifetime: Duration
        var renderings: [PageAudience: PendingRendering] = [:]
        var isRefreshing = false

        /// The age at which a request starts a background refresh. It is a little more than a feed's interval, so that
        /// a cause with viewers and gifts is read only by its feed.
        var refreshAge: Duration { lifetime * 5 / 8 }
    }

    private struct Table {
        var demand = PageDemand()
        var entries: [EventID: Entry] = [:]
        /// For each watched event, the oldest timestamp of a state that may be shared.
        var minTimestamps: [EventID: Timestamp] = [:]
    }

    private let table = Mutex(Table())
    private let database: Database
    private let start: ContinuousClock.Instant
    private let now: @Sendable () -> ContinuousClock.Instant
    private let read: @Sendable (EventID) async throws -> State
    private let fallback: FallbackCache<EventID, State>

    /// - Parameter read: Reads an event's state, and gives it the instant as its ``SharedState/readAt``.
    package init(
        _ services: Services,
        now: @escaping @Sendable () -> ContinuousClock.Instant,
        read: @escaping @Sendable (EventID, ContinuousClock.Instant) async throws -> State
    ) {
        self.read = { id in try await ReadScope.outside { try await read(id, now()) } }
        fallback = FallbackCache(services, self.read, isCacheable: { !$0.event.isHidden })
        database = services.database
        self.now = now
        start = now()
    }

    /// Records a request for an event's page.
    package func count(_ id: EventID, isSignedIn: Bool) {
        withTable { table, _ in table.demand.count(id, isSignedIn: isSignedIn) }
    }

    /// Returns the state of a busy event without a read, or nil. The state of a hidden event is never shared.
    func shared(_ id: EventID) -> State? {
        let (state, refreshes) = withTable { table, now -> (State?, Bool) in
            guard table.demand.isBusy(id), let entry = table.entries[id], !entry.state.event.isHidden,
                now - entry.state.readAt < entry.lifetime
            else { return (nil, false) }
            guard !entry.isRefreshing, now - entry.state.readAt >= entry.refreshAge else { return (entry.state, false) }
            table.entries[id]?.isRefreshing = true
            return (entry.state, true)
        }
        // No request waits for the refresh. If it fails, the state expires, and the next request gets the error.
        if refreshes { Task.detached { _ = try? await self.refresh(id) } }
        return state
    }

    /// Returns the state of a busy event if it includes a commit.
    func shared(_ id: EventID, including commit: Timestamp) -> State? {
        shared(id).flatMap { $0.timestamp >= commit ? $0 : nil }
    }

    /// Returns the shared state, or else reads it. While the store is unavailable, it returns the last known state with
    /// `isOld` set.
    package func current(_ id: EventID) async throws -> (state: State, isOld: Bool) {
        if let state = shared(id) { return (state, false) }
        // The read uses one fixed language, because otherwise the cache would keep a value for each language.
        let found = try await PageLanguage.$current.withValue(.english) { try await fallback.value(of: id) }
        if found.oldSince == nil { keep(found.value) }
        return (found.value, found.oldSince != nil)
    }

    /// Reads a state that includes every commit acknowledged before the call.
    package func refresh(_ id: EventID) async throws -> State {
        try await PageLanguage.$current.withValue(.english) {
            let state = try await read(id)
            keep(state)
            await fallback.store(state, of: id, readAt: state.timestamp.instant)
            return state
        }
    }

    private func keep(_ state: State) {
        let id = state.event.id
        let needsWatch = withTable { table, now in
            guard state.timestamp >= table.minTimestamps[id] ?? .zero else { return false }
            if let known = table.entries[id] {
                guard known.state.timestamp < state.timestamp else { return false }
            } else {
                guard table.demand.isBusy(id), table.entries.count < Self.eventsLimit else { return false }
            }
            let lifetime = max(Self.maxAge, (now - state.readAt) * Self.lifetimePerReadTime)
            table.entries[id] = Entry(state: state, lifetime: min(lifetime, Self.maxAgeUnderOverload))
            return table.minTimestamps.updateValue(state.timestamp, forKey: id) == nil
        }
        if needsWatch { Task.detached { await self.watch(id, after: state.timestamp) } }
    }

    /// Drops each state that is older than a change to the event. Ends when the event has no state, or the store fails.
    private func watch(_ id: EventID, after timestamp: Timestamp) async {
        let record = EventKeys.event(id).range
        var cursor: Timestamp? = timestamp
        while let after = cursor {
            let changes = try? await database.changes(in: record, after: after, wait: Self.maxAgeUnderOverload)
            cursor = withTable { table, _ in
                guard let changes, let entry = table.entries[id] else {
                    table.minTimestamps[id] = nil
                    return nil
                }
                if let changedAt = changes.entries.last?.timestamp, entry.state.timestamp < changedAt {
                    table.minTimestamps[id] = changedAt
                    table.entries[id] = nil
                }
                return changes.next
            }
        }
    }

    // MARK: Renderings

    /// Returns a state's rendering, which the first caller must provide. A rendering ends with its state.
    ///
    /// - Returns: Nil if the state is not the shared one.
    func rendering(of state: State, for audience: PageAudience) -> (PendingRendering, isFirst: Bool)? {
        table.withLock { table in
            guard let entry = table.entries[state.event.id], entry.state === state else { return nil }
            if let known = entry.renderings[audience] { return (known, false) }
            let pending = PendingRendering()
            table.entries[state.event.id]?.renderings[audience] = pending
            return (pending, true)
        }
    }

    private func withTable<Result: Sendable>(_ body: (inout Table, ContinuousClock.Instant) -> Result) -> Result {
        let now = now()
        return table.withLock { table in
            let second = (now - start).components.seconds
            if second > table.demand.second {
                table.demand.advance(to: second)
                table.entries = table.entries.filter { now - $0.value.state.readAt < $0.value.lifetime }
            }
            return body(&table, now)
        }
    }
}

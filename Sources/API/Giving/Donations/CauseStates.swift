internal import APIFrame
internal import APIPlatform
internal import KVStore
internal import Synchronization

/// Keeps the state of each busy cause once on this node, with the pages rendered from it. A quiet cause is read for each
/// request, unless a read is already in flight.
///
///     the cause's feed, after a change ─┐           ┌─▶ its page, the form's total, a feed's first update
///                                       ├─▶ state ──┤
///     a request, late in the lifetime ──┘           └─▶ the thanks, if the state has the donor's gift
///
/// No state is used after its lifetime. That bounds every change that no watch reports, such as a donor's erasure.
final class CauseStates: Sendable {
    /// The lifetime of a state that was read quickly.
    static let maxAge = Duration.seconds(2)
    /// A slow read shows that the node is overloaded. If its state expired as soon, requests would only add reads.
    static let maxAgeUnderOverload = Duration.seconds(10)
    private static let lifetimePerReadTime = 10
    private static let causesLimit = 256
    private static let othersShown = 3

    /// The visitors who can get the same markup.
    struct Audience: Hashable, Sendable {
        enum Kind: Sendable {
            case anonymous
            /// The header links to the guest's own page.
            case guest
            /// With an empty wallet. Only the content is shared.
            case signedIn
        }

        let kind: Kind
        let language = PageLanguage.current
    }

    private struct Entry {
        let state: CauseState
        let lifetime: Duration
        var renderings: [Audience: PendingRendering] = [:]
        var isRefreshing = false

        /// A little more than a feed's interval, so that a cause with viewers and gifts is read only by its feed.
        var refreshAge: Duration { lifetime * 5 / 8 }
    }

    private struct Table {
        var demand = CauseDemand()
        var entries: [EventID: Entry] = [:]
    }

    /// The causes that one form can give to.
    private struct Siblings: Hashable, Sendable {
        let organization: OrganizationID
        let currency: Currency
    }

    private let table = Mutex(Table())
    private let start: ContinuousClock.Instant
    private let now: @Sendable () -> ContinuousClock.Instant
    private let read: @Sendable (EventID) async throws -> CauseState
    private let fallback: FallbackCache<EventID, CauseState>

    init(_ platform: Platform, now: @escaping @Sendable () -> ContinuousClock.Instant = { .now }) {
        let siblings = FallbackCache<Siblings, [Event]>(platform.services, freshFor: .seconds(10)) { siblings in
            var filter = Events.Filter.listed(under: platform.policy)
            filter.organizations = [siblings.organization]
            return try await platform.events.openCauses(in: siblings.currency, limit: Self.othersShown + 1, filter)
        }
        read = { id in
            try await ReadScope.outside {
                try await CauseState(id, at: now(), platform) { event in
                    let key = Siblings(organization: event.organizationID, currency: event.currency)
                    return Array(
                        try await siblings.value(of: key).value.filter { $0.id != id }.prefix(Self.othersShown)
                    )
                }
            }
        }
        fallback = FallbackCache(platform.services, read, isCacheable: { !$0.event.isHidden })
        self.now = now
        start = now()
    }

    /// Records a request for a cause's page.
    func count(_ id: EventID, isSignedIn: Bool) {
        withTable { table, _ in table.demand.count(id, isSignedIn: isSignedIn) }
    }

    /// Returns the state of a busy cause without a read, or nil. It is never that of a hidden cause.
    func shared(_ id: EventID) -> CauseState? {
        let (state, refreshes) = withTable { table, now -> (CauseState?, Bool) in
            guard table.demand.isBusy(id), let entry = table.entries[id], !entry.state.event.isHidden,
                now - entry.state.readAt < entry.lifetime
            else { return (nil, false) }
            guard !entry.isRefreshing, now - entry.state.readAt >= entry.refreshAge else { return (entry.state, false) }
            table.entries[id]?.isRefreshing = true
            return (entry.state, true)
        }
        // Nobody waits for it. If it fails, the state expires, and the next request gets the error.
        if refreshes { Task.detached { _ = try? await self.refresh(id) } }
        return state
    }

    /// Returns the state of a busy cause if it includes a commit.
    func shared(_ id: EventID, including commit: Timestamp) -> CauseState? {
        shared(id).flatMap { $0.totals.at >= commit ? $0 : nil }
    }

    /// Returns the shared state, or else reads it. While the store is unavailable, it returns the last one.
    func current(_ id: EventID) async throws -> (state: CauseState, isOld: Bool) {
        if let state = shared(id) { return (state, false) }
        // The cache would keep a value for each language.
        let found = try await PageLanguage.$current.withValue(.english) { try await fallback.value(of: id) }
        if found.oldSince == nil { keep(found.value) }
        return (found.value, found.oldSince != nil)
    }

    /// Reads a state that includes every commit acknowledged before the call.
    func refresh(_ id: EventID) async throws -> CauseState {
        try await PageLanguage.$current.withValue(.english) {
            let state = try await read(id)
            keep(state)
            await fallback.store(state, of: id, readAt: state.totals.at.instant)
            return state
        }
    }

    private func keep(_ state: CauseState) {
        withTable { table, now in
            let id = state.event.id
            if let known = table.entries[id] {
                guard known.state.totals.at < state.totals.at else { return }
            } else {
                guard table.demand.isBusy(id), table.entries.count < Self.causesLimit else { return }
            }
            let lifetime = max(Self.maxAge, (now - state.readAt) * Self.lifetimePerReadTime)
            table.entries[id] = Entry(state: state, lifetime: min(lifetime, Self.maxAgeUnderOverload))
        }
    }

    // MARK: Renderings

    /// Returns a state's rendering, which the first caller must provide. A rendering ends with its state.
    ///
    /// - Returns: Nil if the state is not the shared one.
    func rendering(of state: CauseState, for audience: Audience) -> (PendingRendering, isFirst: Bool)? {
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

extension PageServices {
    func causeStates(_ platform: Platform) -> CauseStates { shared { CauseStates(platform) } }
}

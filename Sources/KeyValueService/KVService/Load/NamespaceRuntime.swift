import KVStore
import Synchronization  // impure: locks only

/// A node's share of a namespace's load. The totals count from when the node first saw the namespace.
package struct NamespaceLoad: Hashable, Sendable {
    package internal(set) var bytesInFlight = 0
    /// Requests that wait for admission or for memory.
    package internal(set) var queuedRequests = 0
    /// Open watches, and waits for locks.
    package internal(set) var waiters = 0
    package internal(set) var connections = 0
    /// Bodies, responses and events that are being received or sent.
    package internal(set) var heldBytes = 0
    /// The leases of the whole cluster, as far as this node has followed them.
    package internal(set) var leases = 0
    package internal(set) var requests = 0
    /// Requests that were delayed in favour of the site.
    package internal(set) var delayedRequests = 0
    /// Requests that were refused because of the load.
    package internal(set) var shedRequests = 0
    package internal(set) var expiredLeases = 0
    package internal(set) var expiredKeys = 0
    package internal(set) var lockGrants = 0
}

/// Holds a part of a namespace's capacity until it is released.
package struct Permit: Sendable {
    /// Of the bytes in flight, or of the waiters.
    fileprivate let share: Share
    fileprivate var read: Share?
}

/// The state that all namespaces of a node share.
final class SharedRuntime: Sendable {
    let database: Database
    let direct: (any DirectBackend)?
    let throttle = Throttle()
    private let catalogTrustedUntil = Mutex(MonotonicTime.zero)
    let sleep: @Sendable (Duration) async throws -> Void
    let pools: NodePools
    let retention: Duration
    private let witness: (any RecoveryWitness)?

    init(
        _ database: Database,
        _ pools: NodePools,
        retention: Duration,
        sleep: @escaping @Sendable (Duration) async throws -> Void
    ) {
        self.database = database
        self.pools = pools
        self.retention = retention
        self.sleep = sleep
        direct = database.direct
        witness = database.recoveryWitness
    }

    var recoveredAt: Timestamp { witness?.recoveredAt ?? .zero }

    /// Whether all namespaces are retired that were deleted more than ``NamespaceService/maxStaleness`` ago.
    var isCatalogTrusted: Bool { database.now < catalogTrustedUntil.withLock { $0 } }

    func trustCatalog(until time: MonotonicTime) { catalogTrustedUntil.withLock { $0 = time } }
}

/// A node's state for one namespace in one epoch: admission, the shared watch, and the batch of renewals.
final class NamespaceRuntime: Sendable {
    private struct State {
        var load = NamespaceLoad()
        /// Not yet added to the stored counters.
        var writtenBytes = 0
        var outcomeBytes = 0
        /// The earliest start of the next request while the node throttles applications.
        var nextTurn = MonotonicTime.zero
        var turns = 0
        var retirement: ServiceError.Code?
    }

    /// A request that would wait longer for its turn is refused.
    private static let maxDelay = Duration.seconds(1)
    /// Without it, the queued reads would time out one after the other while the store is unavailable.
    private static let maxReadDelay = Duration.seconds(5)
    /// Likewise for requests that wait for admission. It covers two rounds of timeouts.
    private static let maxStall = Duration.seconds(10)
    /// Turns that were not used for so long can be made up for.
    private static let burst = Duration.milliseconds(20)

    let layout: NamespaceKeys
    let shared: SharedRuntime
    let shares: NamespaceShares
    let hub: WatchHub
    let quietRanges = QuietRanges()
    let revisions = RevisionReader()
    let renewals: RenewalBatcher
    let leases = LeaseCache()
    let locks = LockCache()
    let mutexes = MutexCache()
    private let state = Mutex(State())
    /// Counts the requests that have succeeded, for ``waitForAdmission(bytes:reading:)``.
    private let successes = Atomic(0)

    init(_ id: NamespaceID, _ shared: SharedRuntime) {
        shares = NamespaceShares(id, shared.pools)
        layout = NamespaceKeys(id)
        self.shared = shared
        hub = WatchHub(shared.database, following: layout.watched, shares)
        renewals = RenewalBatcher(shared.database, layout)
    }

    var load: NamespaceLoad {
        var load = state.withLock { $0.load }
        shares.report(to: &load)
        return load
    }

    /// The admitted requests so far. A large one counts as several.
    var turns: Int { state.withLock { $0.turns } }

    func count(_ body: (inout NamespaceLoad) -> Void) { state.withLock { body(&$0.load) } }

    func setLeaseCount(_ count: Int) { state.withLock { $0.load.leases = count } }

    func countOutcomes(bytes: Int) { state.withLock { $0.outcomeBytes += bytes } }

    func takeOutcomeBytes() -> Int { state.withLock { state in exchange(&state.outcomeBytes, with: 0) } }

    func countWritten(rows: Int, bytes: Int) {
        state.withLock { $0.writtenBytes += bytes + rows * NamespaceUsage.rowBytes }
    }

    func takeWrittenBytes() -> Int { state.withLock { state in exchange(&state.writtenBytes, with: 0) } }

    // MARK: Lifetime

    var isRetired: Bool { state.withLock { $0.retirement != nil } }

    /// Ends the calls that wait, because the namespace was deleted or its epoch has ended.
    func retire(isDeleted: Bool) { state.withLock { $0.retirement = isDeleted ? .namespaceNotFound : .cursorExpired } }

    /// Call it after a wait, before a result is returned.
    func checkCurrent(epoch: Timestamp, or otherEpoch: ServiceError = .otherEpoch) throws(ServiceError) {
        let retirement = state.withLock { $0.retirement }
        if retirement == .namespaceNotFound { throw ServiceError(.namespaceNotFound) }
        if retirement != nil || epoch < shared.recoveredAt { throw otherEpoch }
    }

    // MARK: Admission

    /// Returns nil, and counts nothing, if the request would have to wait or be refused.
    func admitNow(bytes: Int, holding share: Share? = nil) -> Permit? {
        guard takeTurn(bytes: bytes, within: .zero) != nil else { return nil }
        return reserve(bytes: bytes, holding: share)
    }

    func admit(bytes: Int) async throws -> Permit {
        guard let permit = reserve(bytes: bytes) else {
            throw shed(
                """
                A namespace has at most \(ServiceLimits.bytesInFlight >> 20) MiB or \
                \(ServiceLimits.bytesInFlight / ServiceLimits.requestBytes) requests in flight on a node.
                """
            )
        }
        try await waitForTurn(bytes: bytes)
        return permit
    }

    /// Waits for the memory of an admitted request's reads.
    func admitRead(values: Int) async throws -> Share {
        let began = shared.database.now
        let share = await shares.reserveRead(values: values)
        guard shared.database.now - began < Self.maxReadDelay else {
            throw shed("A namespace reads at most \(ServiceLimits.bytesBeingRead >> 20) MiB at a time on a node.")
        }
        return share
    }

    /// Like ``admit(bytes:)`` and ``admitRead(values:)``, but waits until the task is cancelled, as long as other requests
    /// succeed. Call ``noteSuccess()`` if this one does.
    func waitForAdmission(bytes: Int, reading values: Int) async throws -> Permit {
        let began = shared.database.now
        let earlierSuccesses = successes.load(ordering: .relaxed)
        let bytes = max(bytes, ServiceLimits.requestBytes)
        var permit = Permit(share: try await shares.waitForInFlight(bytes: bytes))
        try await queueForTurn(bytes: bytes)
        countAdmission(bytes: bytes)
        if values > 0 { permit.read = try await shares.waitForRead(values: values) }
        if successes.load(ordering: .relaxed) == earlierSuccesses, shared.database.now - began >= Self.maxStall {
            throw shed("The requests before this one have not succeeded.")
        }
        return permit
    }

    func noteSuccess() { successes.add(1, ordering: .relaxed) }

    /// Admits a watch, or a wait for a lock.
    ///
    /// - Parameter isQueueing: Whether it waits for its turn until the task is cancelled.
    func admitWaiter(isQueueing: Bool = false) async throws -> Permit {
        let permit = Permit(share: try shares.reserveWaiter())
        countAdmission(bytes: ServiceLimits.requestBytes)
        if isQueueing { try await queueForTurn(bytes: 0) } else { try await waitForTurn(bytes: 0) }
        return permit
    }

    private func reserve(bytes: Int, holding share: Share? = nil) -> Permit? {
        let bytes = max(bytes, ServiceLimits.requestBytes)
        guard let inFlight = shares.takeInFlight(bytes: bytes) else { return nil }
        countAdmission(bytes: bytes)
        return Permit(share: inFlight, read: share)
    }

    private func countAdmission(bytes: Int) {
        state.withLock { state in
            state.turns += bytes / ServiceLimits.requestBytes
            state.load.requests += 1
        }
    }

    private func waitForTurn(bytes: Int) async throws {
        guard try await sleepUntilTurn(bytes: bytes) else {
            throw shed("The site's requests are queueing, and go first.")
        }
    }

    /// Turns are not booked beyond ``maxDelay``, because those of cancelled requests are lost.
    private func queueForTurn(bytes: Int) async throws {
        while try await !sleepUntilTurn(bytes: bytes) {}
    }

    /// Returns false, after ``maxDelay``, if there was no turn within that time.
    private func sleepUntilTurn(bytes: Int) async throws -> Bool {
        guard let delay = takeTurn(bytes: bytes, within: Self.maxDelay) else {
            // Without a pause, clients that retry at once would cost as much as if they were served.
            try await shared.sleep(Self.maxDelay)
            return false
        }
        guard delay > .zero else { return true }
        count { $0.delayedRequests += 1 }
        try await shared.sleep(delay)
        return true
    }

    /// Returns the time until the request may start, or nil if that exceeds `maxDelay`. Each namespace has its own turns,
    /// so a flood delays no other.
    private func takeTurn(bytes: Int, within maxDelay: Duration) -> Duration? {
        guard let spacing = shared.throttle.spacing else { return .zero }
        let now = shared.database.now
        return state.withLock { state in
            let delay = max(state.nextTurn - now, .zero - Self.burst)
            guard delay <= maxDelay else { return nil }
            state.nextTurn = now + (delay + spacing * max(1, bytes / ServiceLimits.requestBytes))
            return max(.zero, delay)
        }
    }

    private func shed(_ detail: String) -> ServiceError {
        count { $0.shedRequests += 1 }
        return ServiceError(.overloaded, detail)
    }
}

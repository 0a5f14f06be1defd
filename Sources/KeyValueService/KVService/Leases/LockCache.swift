import KVStore
import Synchronization  // impure: locks only

/// What this node last saw of a namespace's locks, so that most requests need not read a queue. It may be outdated:
/// each use is validated by a commit or by a read of single rows.
final class LockCache: Sendable {
    private struct Holder {
        let request: LockRequest
        /// Whether the queue had no other request at its token, and none has been seen since.
        var isAlone: Bool
        var isReleased = false
        /// The latest holders, whose attachments to the lock probably still exist.
        let recentLeases: [LeaseID]
    }

    private struct Waiter: Hashable {
        let name: [UInt8]
        let lease: LeaseID
    }

    /// The dictionaries are never iterated.
    private struct State {
        var holders: [[UInt8]: Holder] = [:]
        var positions: [Waiter: LockPosition] = [:]
    }

    private static let maxHolders = 1_000
    private static let maxPositions = 2 * ServiceLimits.lockWaiters
    private static let maxRecentLeases = 8

    private let state = Mutex(State())

    // MARK: Holders

    func noteHolder(_ request: LockRequest, isAlone: Bool = false) {
        state.withLock { state in
            let previous = state.holders[request.name]
            guard previous?.request.token ?? .zero < request.token else { return }
            if previous == nil, state.holders.count >= Self.maxHolders { state.holders = [:] }
            let others = previous?.recentLeases.filter { $0 != request.lease } ?? []
            let leases = [request.lease] + others.prefix(Self.maxRecentLeases - 1)
            state.holders[request.name] = Holder(request: request, isAlone: isAlone, recentLeases: leases)
        }
    }

    /// Returns a request that has held the lock. It does so for as long as its row exists.
    func holder(of name: [UInt8], token: Timestamp) -> LockRequest? {
        guard let holder = state.withLock({ $0.holders[name] }), !holder.isReleased else { return nil }
        return holder.request.token == token ? holder.request : nil
    }

    func noteRelease(of request: LockRequest) {
        state.withLock { state in
            guard state.holders[request.name]?.request.token == request.token else { return }
            state.holders[request.name]?.isReleased = true
        }
    }

    /// Guesses that a lock is free, if its last holder was alone and has left. A wrong guess costs a commit, so only
    /// the first request after a grant gets one.
    func takeVacancy(of name: [UInt8], for lease: LeaseID, _ leases: LeaseCache) -> LockVacancy? {
        let holder = state.withLock { state in
            let holder = state.holders[name]
            state.holders[name]?.isAlone = false
            return holder
        }
        guard let holder, holder.isAlone, holder.isReleased || leases[holder.request.lease] == nil else { return nil }
        return LockVacancy(since: holder.request.token, isAttached: holder.recentLeases.contains(lease))
    }

    // MARK: Waiters

    /// Keeps the position of a request that its caller will repeat.
    func keep(_ position: LockPosition) {
        state.withLock { state in
            if state.positions.count >= Self.maxPositions { state.positions = [:] }
            state.positions[Waiter(name: position.request.name, lease: position.request.lease)] = position
        }
    }

    func takePosition(of lease: LeaseID, for name: [UInt8]) -> LockPosition? {
        state.withLock { $0.positions.removeValue(forKey: Waiter(name: name, lease: lease)) }
    }
}

import KVStore
import Synchronization  // impure: locks only

/// The open leases of a namespace that this node has used.
///
/// A lease's TTL and prefix never change, so a cached lease needs no read. It may have ended, so every commit that relies
/// on it checks its row.
final class LeaseCache: Sendable {
    private struct Entry {
        let lease: Lease
        /// The number of new attachments after which the lease is pruned in the background.
        var untilPruning = LeaseCache.minPruningInterval
        /// The snapshot of the last pruning.
        var prunedAt = Timestamp.zero
    }

    /// The dictionaries are never iterated.
    private struct State {
        var entries: [LeaseID: Entry] = [:]
        var grown: [LeaseID] = []
        /// The callers that wait for each running pruning. Admission limits their number.
        var pruning: [LeaseID: [CheckedContinuation<Void, Never>]] = [:]
    }

    private static let minPruningInterval = 64

    private let state = Mutex(State())

    subscript(id: LeaseID) -> Lease? { state.withLock { $0.entries[id]?.lease } }

    func insert(_ lease: Lease) {
        state.withLock { state in
            guard state.entries[lease.id] == nil else { return }
            // Only ended leases can exceed the limit.
            if state.entries.count >= ServiceLimits.leases { state.entries = [:] }
            state.entries[lease.id] = Entry(lease: lease)
        }
    }

    func remove(_ id: LeaseID) { state.withLock { $0.entries[id] = nil } }

    // MARK: Pruning

    /// Outdated attachments delay the end of their lease, so it is pruned whenever this node has doubled their number.
    func noteNewAttachment(to id: LeaseID) {
        state.withLock { state in
            state.entries[id]?.untilPruning -= 1
            if state.entries[id]?.untilPruning == 0 { state.grown.append(id) }
        }
    }

    /// Returns the leases that have become due for pruning.
    func takeGrown() -> [LeaseID] { state.withLock { exchange(&$0.grown, with: []) } }

    /// Runs one pruning of a lease at a time, and none if another caller's has covered the timestamp.
    func prune(
        _ id: LeaseID,
        through timestamp: Timestamp,
        _ body: () async throws -> LeaseRemoval.Pruning
    ) async throws {
        await beginPruning(id)
        defer { endPruning(id) }
        guard state.withLock({ $0.entries[id]?.prunedAt ?? .zero }) < timestamp else { return }
        state.withLock { $0.entries[id]?.untilPruning = Self.minPruningInterval }
        let pruning = try await body()
        state.withLock { state in
            state.entries[id]?.prunedAt = pruning.timestamp
            state.entries[id]?.untilPruning = max(Self.minPruningInterval, pruning.live)
        }
    }

    private func beginPruning(_ id: LeaseID) async {
        await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
            let isFirst = state.withLock { state in
                let isFirst = state.pruning[id] == nil
                if isFirst { state.pruning[id] = [] } else { state.pruning[id]?.append(continuation) }
                return isFirst
            }
            if isFirst { continuation.resume() }
        }
    }

    private func endPruning(_ id: LeaseID) {
        let next = state.withLock { state in
            if state.pruning[id]?.isEmpty == true { state.pruning[id] = nil }
            return state.pruning[id]?.removeFirst()
        }
        next?.resume()
    }
}

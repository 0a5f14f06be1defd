internal import DequeModule
internal import Synchronization  // impure: locks only

/// A resource of a node of which no namespace can take the last part.
///
/// A namespace may hold at most three times what stays free. Alone it gets three quarters of the capacity, and the next
/// one three quarters of the rest. While both want more, only the one that holds less is admitted, so their shares
/// converge. Idle namespaces cost nothing, and nothing has to be configured.
final class SharedPool: Sendable {
    private struct Request {
        let amount: Int
        let continuation: CheckedContinuation<Void, Never>
    }

    private struct State {
        var free: Int
        /// Never iterated.
        var held: [NamespaceID: Int] = [:]
        /// None is empty.
        var queues: [(owner: NamespaceID, requests: Deque<Request>)] = []

        func queueIndex(of owner: NamespaceID) -> Int? { queues.firstIndex { $0.owner == owner } }

        mutating func take(_ amount: Int, for owner: NamespaceID) -> Bool {
            let total = held[owner, default: 0] + amount
            guard total <= SharedPool.ratio * (free - amount) else { return false }
            held[owner] = total
            free -= amount
            return true
        }

        /// Removes the queued requests that fit now, and takes their amounts.
        mutating func admitQueued() -> [Request] {
            var admitted: [Request] = []
            for index in queues.indices {
                while let first = queues[index].requests.first, take(first.amount, for: queues[index].owner) {
                    admitted.append(queues[index].requests.removeFirst())
                }
            }
            queues.removeAll { $0.requests.isEmpty }
            return admitted
        }
    }

    private static let ratio = 3

    /// The amount that a namespace can hold while no other holds any.
    let maxShare: Int
    private let state: Mutex<State>

    init(maxShare: Int) {
        self.maxShare = maxShare
        state = Mutex(State(free: maxShare + (maxShare + Self.ratio - 1) / Self.ratio))
    }

    func held(by owner: NamespaceID) -> Int { state.withLock { $0.held[owner] ?? 0 } }

    /// Returns nil if the amount exceeds the namespace's share, or if earlier requests wait for it.
    func take(_ amount: Int, for owner: NamespaceID) -> Share? {
        precondition(amount >= 0, "a share must not be negative")
        let fits = state.withLock { $0.queueIndex(of: owner) == nil && $0.take(amount, for: owner) }
        return fits ? Share(self, owner, amount) : nil
    }

    /// Waits until the amount fits, in order of arrival within the namespace. It ignores cancellation, so it is only for
    /// pools that are held briefly. The caller must hold no other share of this pool, and limits the number of waiters.
    func wait(for amount: Int, as owner: NamespaceID) async -> Share {
        precondition(amount <= maxShare, "the amount must fit into an empty pool")
        if let share = take(amount, for: owner) { return share }
        await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
            let request = Request(amount: amount, continuation: continuation)
            update { state in
                if let index = state.queueIndex(of: owner) {
                    state.queues[index].requests.append(request)
                } else {
                    state.queues.append((owner, [request]))
                }
            }
        }
        return Share(self, owner, amount)
    }

    fileprivate func release(_ amount: Int, of owner: NamespaceID) {
        update { state in
            let rest = state.held[owner, default: 0] - amount
            state.held[owner] = rest == 0 ? nil : rest
            state.free += amount
        }
    }

    private func update(_ change: (inout State) -> Void) {
        let admitted = state.withLock { state in
            change(&state)
            return state.admitQueued()
        }
        for request in admitted { request.continuation.resume() }
    }
}

/// A part of a pool, which is returned on deinitialization.
package final class Share: Sendable {
    let owner: NamespaceID
    private let pool: SharedPool
    private let amount: Int

    fileprivate init(_ pool: SharedPool, _ owner: NamespaceID, _ amount: Int) {
        self.pool = pool
        self.owner = owner
        self.amount = amount
    }

    deinit { pool.release(amount, of: owner) }
}

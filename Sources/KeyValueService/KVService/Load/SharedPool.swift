import DequeModule
import Synchronization  // impure: locks only

/// A resource of a node of which no namespace can take the last part.
///
/// A namespace may hold at most three times what stays free. Alone it gets three quarters of the capacity, and the next
/// one three quarters of the rest. While both want more, only the one that holds less is admitted, so their shares
/// converge. Idle namespaces cost nothing, and nothing has to be configured.
final class SharedPool: Sendable {
    private struct Request {
        let ticket: Int
        let amount: Int
        /// Resumed with whether the amount was taken.
        let continuation: CheckedContinuation<Bool, Never>
    }

    private struct State {
        let guaranteesOneRequest: Bool
        var free: Int
        /// Never iterated.
        var held: [NamespaceID: Int] = [:]
        /// ``admitQueued()`` removes the empty ones.
        var queues: [(owner: NamespaceID, requests: Deque<Request>)] = []

        func queueIndex(of owner: NamespaceID) -> Int? { queues.firstIndex { $0.owner == owner } }

        mutating func take(_ amount: Int, for owner: NamespaceID) -> Bool {
            let total = held[owner, default: 0] + amount
            let isGuaranteed = guaranteesOneRequest && total == amount
            guard isGuaranteed || total <= SharedPool.ratio * (free - amount) else { return false }
            held[owner] = total
            free -= amount
            return true
        }

        func queued(by owner: NamespaceID) -> Int { queueIndex(of: owner).map { queues[$0].requests.count } ?? 0 }

        mutating func enqueue(_ request: Request, for owner: NamespaceID) {
            guard let index = queueIndex(of: owner) else { return queues.append((owner, [request])) }
            queues[index].requests.append(request)
        }

        mutating func removeRequest(_ ticket: Int, of owner: NamespaceID) -> Request? {
            guard let index = queueIndex(of: owner),
                let position = queues[index].requests.firstIndex(where: { $0.ticket == ticket })
            else { return nil }
            return queues[index].requests.remove(at: position)
        }

        /// Removes the queued requests that fit now, and takes their amounts.
        mutating func admitQueued() -> [Request] {
            if queues.isEmpty { return [] }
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
    private let tickets = Atomic(0)

    /// - Parameter guaranteesOneRequest: Whether a namespace that holds nothing is admitted even beyond the capacity.
    ///   Another's small requests then cannot starve its large one.
    init(maxShare: Int, guaranteesOneRequest: Bool = false) {
        self.maxShare = maxShare
        let capacity = maxShare + (maxShare + Self.ratio - 1) / Self.ratio
        state = Mutex(State(guaranteesOneRequest: guaranteesOneRequest, free: capacity))
    }

    func queued(by owner: NamespaceID) -> Int { state.withLock { $0.queued(by: owner) } }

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
        let ticket = tickets.add(1, ordering: .relaxed).newValue
        _ = await withCheckedContinuation { (continuation: CheckedContinuation<Bool, Never>) in
            update { $0.enqueue(Request(ticket: ticket, amount: amount, continuation: continuation), for: owner) }
        }
        return Share(self, owner, amount)
    }

    /// Like ``wait(for:as:)``, but a cancelled task leaves the queue.
    ///
    /// - Returns: Nil if `maxQueued` requests of the namespace are already waiting.
    func wait(for amount: Int, as owner: NamespaceID, maxQueued: Int) async throws -> Share? {
        precondition(amount <= maxShare, "the amount must fit into an empty pool")
        if let share = take(amount, for: owner) { return share }
        let ticket = tickets.add(1, ordering: .relaxed).newValue
        let isTaken = await withTaskCancellationHandler {
            await withCheckedContinuation { (continuation: CheckedContinuation<Bool, Never>) in
                var isQueued = false
                update { state in
                    guard !Task.isCancelled, state.queued(by: owner) < maxQueued else { return }
                    state.enqueue(Request(ticket: ticket, amount: amount, continuation: continuation), for: owner)
                    isQueued = true
                }
                if !isQueued { continuation.resume(returning: false) }
            }
        } onCancel: {
            let request = state.withLock { $0.removeRequest(ticket, of: owner) }
            request?.continuation.resume(returning: false)
        }
        if isTaken { return Share(self, owner, amount) }
        // The next request may fit. The handler must not resume it, because it runs under the cancelled task's lock.
        update { _ in }
        try Task.checkCancellation()
        return nil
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
        for request in admitted { request.continuation.resume(returning: true) }
    }
}

/// A part of a pool, which is returned on deinitialization.
package final class Share: Sendable {
    let owner: NamespaceID
    private let pool: SharedPool
    private let amount: Atomic<Int>

    fileprivate init(_ pool: SharedPool, _ owner: NamespaceID, _ amount: Int) {
        self.pool = pool
        self.owner = owner
        self.amount = Atomic(amount)
    }

    /// Returns the part that exceeds `limit` to the pool.
    package func shrink(to limit: Int) {
        let (before, after) = amount.min(limit, ordering: .relaxed)
        if after < before { pool.release(before - after, of: owner) }
    }

    deinit { pool.release(amount.load(ordering: .relaxed), of: owner) }
}

/// The queues in which a node's transactions wait to retry, after a conflict on a key that they read and rewrite.
///
/// Only one of them can commit at a time. Retrying together, they would each lock all that they read and abort each other,
/// so that a burst on a sequence number could exhaust the node. Isolation does not depend on the queues. A full
/// queue, or a long wait, fails a transaction with its conflict.
///
/// A transaction that had to wait takes locks only after half of its remaining time, because the locks of several nodes
/// would block each other. It fails if the wait takes three quarters of its time.
struct RetryQueues {
    struct Waiter {
        let lastTick: Int
        /// Receives whether there was a queue.
        let reply: (Result<Bool, TransactionError>) -> Void
    }

    /// A key is present while a transaction is retrying. Iterate in key order only, for determinism.
    fileprivate var waiters: [[UInt8]: [Waiter]] = [:]

    /// Far more than commit within a timeout.
    fileprivate static let maxWaiters = 4_096
}

extension Transactions {
    /// Replies when the earlier transactions have left the queue. After a success, the caller must leave it too.
    fileprivate func enterRetryQueue(of key: [UInt8], _ waiter: RetryQueues.Waiter) {
        guard let count = retryQueues.waiters[key]?.count else {
            retryQueues.waiters[key] = []
            return waiter.reply(.success(false))
        }
        guard count < RetryQueues.maxWaiters else { return waiter.reply(.failure(.conflict(key: key))) }
        retryQueues.waiters[key]?.append(waiter)
    }

    fileprivate func leaveRetryQueue(of key: [UInt8]) {
        if retryQueues.waiters[key]?.isEmpty == false, let next = retryQueues.waiters[key]?.removeFirst() {
            next.reply(.success(true))
        } else {
            retryQueues.waiters[key] = nil
        }
    }

    /// Fails the waiters that time out by a tick. The default error is their conflict.
    func failRetryWaiters(through tick: Int, with error: TransactionError? = nil) {
        for key in retryQueues.waiters.keys.sorted(by: { KeyOrder.compare($0, $1) < 0 }) {
            let expired = retryQueues.waiters[key]?.filter { $0.lastTick <= tick } ?? []
            retryQueues.waiters[key]?.removeAll { $0.lastTick <= tick }
            for waiter in expired { waiter.reply(.failure(error ?? .conflict(key: key))) }
        }
    }
}

/// A transaction's place at the head of one of the ``RetryQueues``. It has at most one, and waits for it without locks, so
/// the queues cannot deadlock. Only a store loop has queues; other backends do not wait.
struct RetryPermit {
    private var held: (key: [UInt8], node: any LoopTransactionBackend)?
    private var optimisticUntil: MonotonicTime?

    /// Whether a conflict is ordinary for a burst, and no reason to take locks. The heads of the nodes' queues compete, and
    /// one wins each round, whereas their shared locks would block each other. This ends in time to prevent starvation.
    func expectsConflict(on key: [UInt8]) -> Bool {
        guard let held, held.key == key, let optimisticUntil else { return false }
        return held.node.now < optimisticUntil
    }

    mutating func acquire(
        for key: [UInt8],
        from backend: any TransactionBackend,
        until deadline: MonotonicTime
    ) async throws(TransactionError) {
        guard held?.key != key, let node = backend as? any LoopTransactionBackend else { return }
        release()
        // Otherwise the head of a long queue would always be about to time out, and would never commit.
        let timeout = node.remaining(until: deadline) * 3 / 4
        let hasWaited: Bool = try await node.transacting(orElse: .stopping) { loop, reply in
            let waiter = RetryQueues.Waiter(lastTick: loop.ticks + loop.ticks(of: timeout), reply: reply)
            loop.transactions.enterRetryQueue(of: key, waiter)
        }
        held = (key, node)
        optimisticUntil = hasWaited ? node.now + node.remaining(until: deadline) / 2 : nil
    }

    mutating func release() {
        guard let (key, node) = held else { return }
        held = nil
        node.tell { $0.transactions.leaveRetryQueue(of: key) }
    }
}

/// The change feed on a node's loop.
extension StoreLoop {
    /// Reads the writes to ranges after a cursor. See ``Database/changes(in:after:limit:wait:)``.
    ///
    /// - Parameter ticket: Identifies the call for ``stopWaiting(_:)``.
    public func changes(
        in ranges: [KeyRange],
        after cursor: Timestamp,
        limit: Int,
        wait: Duration,
        ticket: ChangesTicket = ChangesTicket(),
        reply: @escaping (Result<Changes, TransactionError>) -> Void
    ) {
        let lastTick = ticks + Int(wait.nanoseconds / options.tick.nanoseconds)
        let subscriber = ChangesSubscriber(ranges, after: cursor, limit: limit, lastTick: lastTick, reply: reply)
        transactions.follow(subscriber, ticket)
    }

    /// See ``Database/history(in:after:limit:wait:)``.
    func history(
        in range: KeyRange,
        after cursor: Timestamp,
        limit: Int,
        wait: Duration,
        ticket: ChangesTicket,
        reply: @escaping (Result<Changes, TransactionError>) -> Void
    ) {
        let lastTick = ticks + Int(wait.nanoseconds / options.tick.nanoseconds)
        let subscriber = ChangesSubscriber([range], after: cursor, limit: limit, lastTick: lastTick, reply: reply)
        subscriber.includesEveryWrite = true
        transactions.follow(subscriber, ticket)
    }

    /// Cancels a call for changes, even one that has not started yet. It completes immediately with no entries.
    public func stopWaiting(_ ticket: ChangesTicket) { transactions.stopFollowing(ticket) }
}

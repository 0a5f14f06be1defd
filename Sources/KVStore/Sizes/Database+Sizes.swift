extension Database {
    /// Returns the difference between the sizes of a namespace's rows in two snapshots. The cost follows the writes in
    /// between, and not the size of the range.
    ///
    /// - Parameters:
    ///   - range: Within one namespace, and either within its keys and locks or after them.
    ///   - maxReplayedPages: Writes that take more further pages from the index by time count as no longer known.
    /// - Throws: `snapshotTooOld` if the writes are no longer known. Those to keys and locks are known for the retention,
    ///   and the others while their leader has them in memory.
    package func sizeChange(
        in range: KeyRange,
        after: Timestamp,
        through: Timestamp,
        boundaries: [Timestamp],
        maxReplayedPages: Int = .max
    ) async throws(TransactionError) -> TableSizes {
        guard let node = backend as? any LoopTransactionBackend else {
            guard let backend = backend as? any HistoryBackend else {
                throw .invalid(FieldError("backend", "must keep a history"))
            }
            return try await backend.sizeChange(in: range, after: after, through: through, boundaries: boundaries)
        }
        var difference = TableSizes(boundaries: boundaries)
        var missing = [(range: range, after: after)]
        var replayedPages = 0
        while let next = missing.popLast() {
            if next.range.isEmpty || next.after >= through { continue }
            let (part, page): (KeyRange, SizeChangePage) = try await node.transacting(orElse: .stopping) {
                loop,
                reply in
                var request = ChangesRequest(range: next.range, after: next.after, through: through, limit: ScanLimit())
                request.sizeBoundaries = boundaries
                let lastTick = loop.ticks + loop.ticks(of: .seconds(15))
                loop.transactions.fetchSizeChange(request, until: lastTick, reply: reply)
            }
            if page.through < through { replayedPages += 1 }
            guard replayedPages <= maxReplayedPages else { throw .snapshotTooOld }
            difference.add(page.difference)
            missing += [(KeyRange(part.upper, next.range.upper), next.after), (part, page.through)]
        }
        return difference
    }
}

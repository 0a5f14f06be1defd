/// Builds responses by reading the values for lists of writes. Runs on the state machine's thread.
extension StateMachine {
    /// Returns the prefix of a list that fits in one response: whole commits, or part of a single one.
    func page(of list: ChangeList, for request: ChangesRequest) throws(StateMachineError) -> ChangesPage {
        let firstCommits = request.includesEveryWrite ? list.everyWrite : list.page
        if let resumePoint = request.from {
            let page = firstCommits(.max)
            return try self.page(of: page.writes.filter { resumePoint < $0 }, through: page.through, request)
        }
        var limit = request.limit.entries
        while true {
            let page = firstCommits(limit)
            let response = try self.page(of: page.writes, through: page.through, request)
            if response.isWhole || page.isOneCommit { return response }
            limit = max(1, min(min(limit, page.writes.count) / 2, response.entries.count))
        }
    }

    /// Reads the values of as many written keys as fit, and at least one.
    private func page(
        of writes: [ChangeList.Write],
        through: Timestamp,
        _ request: ChangesRequest
    ) throws(StateMachineError) -> ChangesPage {
        let maxBytes = min(request.limit.bytes, WireLimits.readBytes)
        var entries: [Changes.Change] = []
        entries.reserveCapacity(writes.count)
        var bytes = 0
        var sums: [HashedKey: Int64] = [:]
        for write in writes where bytes < maxBytes {
            let entry =
                try request.includesEveryWrite ? entry(after: write, sums: &sums) : entry(of: write.key, at: through)
            entries.append(Changes.Change(key: write.key, timestamp: write.timestamp, entry: entry))
            bytes += write.key.count + (entry?.sizeBytes ?? 0)
        }
        return ChangesPage(entries: entries, through: through, isWhole: entries.count == writes.count)
    }

    /// Returns a key's entry right after a write.
    ///
    /// - Parameter sums: The counters as of their previous write in the page. Reading a counter's past may walk all
    ///   later additions, which must not be repeated for each of them.
    private func entry(
        after write: ChangeList.Write,
        sums: inout [HashedKey: Int64]
    ) throws(StateMachineError) -> StoredEntry? {
        var entry: StoredEntry?
        if !sums.isEmpty, let previous = sums.removeValue(forKey: HashedKey(write.key)) {
            do {
                let delta = try VersionWalk(keys, engine, at: write.timestamp).addition(to: write.key)
                entry = delta.map { StoredEntry(.counter(previous &+ $0), version: write.timestamp) }
            } catch {
                throw StateMachineError(error)
            }
        }
        if entry == nil { entry = try self.entry(of: write.key, at: write.timestamp) }
        if case .counter(let sum)? = entry?.content { sums[HashedKey(write.key)] = sum }
        return entry
    }
}

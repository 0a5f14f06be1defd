import KVStore

extension NamespaceView {
    /// Returns a period that begins at a past revision and ends in the retained history, if one can be proved.
    func quietPeriod(of range: KeyRange, from start: Timestamp, _ present: Present) async throws -> QuietPeriod? {
        var indexed: QuietPeriod?
        if let commits = try await commits(around: start, present, listsKeys: true), let keys = commits.keys {
            indexed = QuietPeriod(first: start, through: commits.unchangedThrough, keys: keys.filter(range.contains))
        }
        let known = indexed?.through ?? start
        guard known < present.snapshot.timestamp.retreated(by: runtime.shared.quietInterval) else { return indexed }
        if let stored = try await storedPeriod(of: range, from: start, present), stored.through > known {
            return stored
        }
        if let indexed { return indexed }
        return range.upper == range.lower + [0] ? try await period(ofKey: range.lower, from: start, present) : nil
    }

    private func storedPeriod(
        of range: KeyRange,
        from start: Timestamp,
        _ present: Present
    ) async throws -> QuietPeriod? {
        let share = await shares.reserveRead(values: 1)
        defer { withExtendedLifetime(share) {} }
        let entry = try await present.snapshot.get(QuietRecord.key(of: range, layout))
        guard let period = try QuietRecord(of: range, entry).period(containing: start),
            let commits = try await commits(around: period.through, present)
        else { return nil }
        return QuietPeriod(
            first: start,
            through: commits.unchangedThrough,
            keys: period.first == start ? period.keys : []
        )
    }

    /// A key that exists has not been written since its version, even if no watch was open. An absent key, or a range, may
    /// have had a put and a deletion.
    private func period(ofKey key: [UInt8], from start: Timestamp, _ present: Present) async throws -> QuietPeriod? {
        func period(through snapshot: Snapshot) async throws -> QuietPeriod? {
            guard let version = try await snapshot.versions(of: [key])[0], version <= start else { return nil }
            return QuietPeriod(first: start, through: snapshot.timestamp, keys: version == start ? [key] : [])
        }
        if let whole = try await period(through: present.snapshot) { return whole }
        let now = present.snapshot.timestamp
        let safePoint = try await database.commits(in: layout.watched, around: now, upTo: now).safePoint
        guard safePoint >= start else { return nil }
        do {
            return try await period(through: database.snapshot(at: safePoint))
        } catch TransactionError.snapshotTooOld {
            return nil
        }
    }
}

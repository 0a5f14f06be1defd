import KVStore

extension NamespaceView {
    private static let maxPreviousBytes = 4 << 20
    /// Values up to this size arrive with the first read. For larger ones, it returns the size.
    private static let smallValueBytes = 1 << 10

    /// Returns the records that the first commits have replaced, by commit and event. It covers as many commits as fit in
    /// 4 MiB, and at least one.
    ///
    /// A watch has every write to its keys, so only the first event of each key needs a read, and one snapshot serves all.
    ///
    /// - Parameters:
    ///   - commits: Consecutive, unfiltered commits from ``Watch/nextEnvelopes(wait:)``.
    ///   - reserve: Called with the size of the records before the large ones are read.
    package func previousRecords(
        of commits: ArraySlice<WatchPage.Commit>,
        reserve: (_ bytes: Int) throws -> Void
    ) async throws -> [[KeyRecord?]] {
        guard let first = commits.first else { return [] }
        let snapshot = try await database.snapshot(at: Timestamp(first.timestamp.rawValue - 1))
        var entries: [[UInt8]: StoredEntry]
        do {
            entries = try await read(Self.distinctKeys(of: commits), in: snapshot, valueBytes: Self.smallValueBytes)
        } catch TransactionError.snapshotTooOld {
            // A watch can begin at a commit whose predecessors are gone. etcd reports it without them, too.
            return [first.events.map { _ in nil }]
        }
        let (count, bytes) = Self.fitting(commits, after: entries)
        try reserve(bytes)
        let large = Self.distinctKeys(of: commits.prefix(count)).filter { entries[$0]?.omittedBytes ?? 0 > 0 }
        for start in stride(from: 0, to: large.count, by: TransactionLimits.operations) {
            let keys = large[start...].prefix(TransactionLimits.operations)
            for (key, entry) in zip(keys, try await snapshot.get(keys.map { scope.base + $0 })) { entries[key] = entry }
        }
        return try commits.prefix(count).map { commit in
            try commit.events.map { event in
                try exchange(&entries[event.key], with: event.entry).map { try KeyRecord(key: event.key, $0) }
            }
        }
    }

    private func read(_ keys: [[UInt8]], in snapshot: Snapshot, valueBytes: Int) async throws -> [[UInt8]: StoredEntry]
    {
        let share = await shares.reserveRead(values: 1)
        defer { withExtendedLifetime(share) {} }
        let entries = try await snapshot.get(keys.map { scope.base + $0 }, valueBytes: valueBytes)
        return Dictionary(uniqueKeysWithValues: zip(keys, entries)).compactMapValues { $0 }
    }

    private static func distinctKeys(of commits: ArraySlice<WatchPage.Commit>) -> [[UInt8]] {
        var seen = Set<[UInt8]>()
        return commits.flatMap { $0.events.map(\.key) }.filter { seen.insert($0).inserted }
    }

    private static func fitting(
        _ commits: ArraySlice<WatchPage.Commit>,
        after entries: [[UInt8]: StoredEntry]
    ) -> (count: Int, bytes: Int) {
        var sizes = entries.mapValues(\.storedBytes)
        var total = 0
        for (count, commit) in commits.enumerated() {
            var bytes = 0
            for event in commit.events { bytes += exchange(&sizes[event.key], with: event.entry?.storedBytes) ?? 0 }
            if count > 0, total + bytes > maxPreviousBytes { return (count, total) }
            total += bytes
        }
        return (commits.count, total)
    }
}

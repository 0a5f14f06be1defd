import KVStore

/// A namespace's accounting state between measurements. The first measurement creates it.
///
///     keys and locks │ leases, expiries, outcomes
///     ◀── counted ──▶▲◀──── not counted yet ────▶
///                scanCursor
///
/// **Invariant.** ``sizes`` are exactly those of the rows before ``scanCursor`` at ``timestamp``. Each step of the scan
/// first brings them up to its own snapshot, so the scan as a whole may take longer than the history is kept.
struct UsageLedger {
    private(set) var timestamp = Timestamp.zero
    var sizes: TableSizes
    /// Nil once all rows are counted.
    private(set) var scanCursor: [UInt8]?
    var expiries = ExpirySweep()
    var outcomes = OutcomeSweep()

    /// So many that the leader reads them off its loop.
    static let pageEntries = 2_500

    init(_ layout: NamespaceKeys, boundaries: [Timestamp]) {
        sizes = TableSizes(boundaries: boundaries)
        scanCursor = layout.key(.data)
    }

    var isComplete: Bool { scanCursor == nil }

    func rows(in table: NamespaceKeys.Table) -> Int { sizes.size(ofTable: table.rawValue).keys }

    /// A replay cannot be resumed, and may be slower than the writers. Beyond this, a new scan takes its place.
    private var maxReplayedPages: Int { min(200, 16 + rows(in: .data) / Self.pageEntries) }

    /// Adds the writes up to a snapshot. The scan goes back to the first table whose writes are no longer known.
    mutating func advance(to snapshot: Snapshot, _ layout: NamespaceKeys, _ database: Database) async throws {
        func change(in range: KeyRange) async throws -> TableSizes? {
            let counted = range.clamped(from: nil, upTo: scanCursor)
            if counted.isEmpty { return TableSizes(boundaries: sizes.boundaries) }
            do {
                return try await database.sizeChange(
                    in: counted,
                    after: timestamp,
                    through: snapshot.timestamp,
                    boundaries: sizes.boundaries,
                    maxReplayedPages: maxReplayedPages
                )
            } catch TransactionError.snapshotTooOld {
                return nil
            }
        }
        // These go first, because their writes are only in memory.
        let others = try await change(in: KeyRange(layout.watched.upper, layout.all.upper))
        let keys = try await change(in: layout.watched)
        if keys == nil, try await !areKeysUnchanged(in: snapshot, layout, database) {
            self = UsageLedger(layout, boundaries: sizes.boundaries)
        } else {
            var difference = keys ?? TableSizes(boundaries: sizes.boundaries)
            if let others {
                difference.add(others)
            } else {
                sizes.removeTables(from: NamespaceKeys.Table.leases.rawValue)
                scanCursor = layout.key(.leases)
            }
            sizes.add(difference)
            expiries.note(difference)
            outcomes.note(difference)
        }
        timestamp = snapshot.timestamp
    }

    /// The index by time keeps a namespace's last commit beyond the retention, unless all its rows are gone.
    private func areKeysUnchanged(
        in snapshot: Snapshot,
        _ layout: NamespaceKeys,
        _ database: Database
    ) async throws -> Bool {
        let now = snapshot.timestamp
        let bounds = try await database.commits(in: layout.watched, around: now, upTo: now)
        guard bounds.last <= timestamp, bounds.safePoint <= now else { return false }
        return try await !snapshot.scan(layout.watched, ScanLimit(entries: 1, valueBytes: 0)).entries.isEmpty
    }

    mutating func scanPage(of snapshot: Snapshot, _ layout: NamespaceKeys) async throws {
        precondition(snapshot.timestamp == timestamp, "the ledger must be advanced to the snapshot first")
        guard let scanCursor else { return }
        let limit = ScanLimit(entries: Self.pageEntries, valueBytes: 0)
        let page = try await snapshot.scan(KeyRange(scanCursor, layout.all.upper), limit)
        for item in page.entries { sizes.add(item) }
        self.scanCursor = page.next
    }
}

/// A ``Row`` whose last three numbers are the lengths of the cursors. Its bytes are the cursors and the sizes.
extension UsageLedger {
    var encoded: [UInt8] {
        let cursors = [scanCursor, expiries.cursor, outcomes.cursor].map { $0 ?? [] }
        let counts = [expiries.suspected, outcomes.added, outcomes.turnover] + cursors.map(\.count)
        let numbers = [timestamp.rawValue, outcomes.startedAt.rawValue] + counts.map { UInt64(clamping: $0) }
        return Row(numbers, Array(cursors.joined()) + sizes.encoded).encoded
    }

    init(_ entry: StoredEntry) throws(TransactionError) {
        let row = try Row(entry, count: 8)
        var rest = row.bytes[...]
        let cursors = (5..<8).map { index -> [UInt8]? in
            let cursor = Array(rest.prefix(Int(row.integer(index))))
            rest.removeFirst(cursor.count)
            return cursor.isEmpty ? nil : cursor
        }
        guard let sizes = try? TableSizes(encoded: rest) else {
            throw .unreadable("the usage ledger of a namespace has an unknown format")
        }
        self.sizes = sizes
        timestamp = Timestamp(row.numbers[0])
        scanCursor = cursors[0]
        expiries = ExpirySweep(cursor: cursors[1], suspected: Int(row.integer(2)))
        outcomes = OutcomeSweep(
            cursor: cursors[2],
            startedAt: Timestamp(row.numbers[1]),
            added: Int(row.integer(3)),
            turnover: Int(row.integer(4))
        )
    }
}

import KVStore

/// Removes the expired outcomes of transactions.
///
/// They are ordered by id, so a pass reads all of them. It begins when a sixteenth may have expired or is new, which
/// limits how often an outcome is read during its life.
///
/// An index by expiry would cost each transaction another row.
struct OutcomeSweep {
    /// Nil between passes.
    var cursor: [UInt8]?
    /// The start of the last pass.
    var startedAt = Timestamp.zero
    /// The outcomes that were written since then.
    var added = 0
    /// The rate at which the outcomes that the last pass has kept expire: their number per longest retention.
    var turnover = 0

    private static let passesPerLife = 16
    /// So few are read with every measurement.
    private static let fewOutcomes = 250
    private static let deletionsPerCommit = 500

    mutating func note(_ difference: TableSizes) {
        let table = NamespaceKeys.Table.transactions.rawValue
        added += difference.size(ofTable: table).keys + difference.replacements(inTable: table)
    }

    mutating func beginIfDue(outcomes: Int, at now: Timestamp, retention: Duration, _ layout: NamespaceKeys) {
        let age = Duration.milliseconds(now.milliseconds) - .milliseconds(startedAt.milliseconds)
        let expired = Int(Double(max(turnover, outcomes)) * min(1, age / retention))
        guard cursor == nil, max(added, expired) * Self.passesPerLife + Self.fewOutcomes >= outcomes else { return }
        self = OutcomeSweep(cursor: layout.key(.transactions), startedAt: now)
    }

    /// Returns the number of removed outcomes.
    mutating func sweepPage(retention: Duration, _ layout: NamespaceKeys, _ database: Database) async throws -> Int {
        guard let cursor else { return 0 }
        let snapshot = try await database.snapshot()
        let limit = ScanLimit(entries: UsageLedger.pageEntries, valueBytes: TransactionRecord.maxHeaderBytes)
        let page = try await snapshot.scan(KeyRange(cursor, layout.range(.transactions).upper), limit)
        var expired: [EntryPage.Entry] = []
        for item in page.entries {
            let requested = TransactionRecord.keptSeconds(of: item.entry).map { Duration.seconds($0) }
            let life = min(requested ?? retention, retention)
            if item.entry.version < snapshot.timestamp.retreated(by: life) {
                expired.append(item)
            } else {
                turnover += Int(retention / max(life, .seconds(1)))
            }
        }
        for batch in expired.batches(of: Self.deletionsPerCommit) {
            _ = try await database.transact { transaction in
                for record in batch {
                    // An id that another node has collected may have been used again.
                    transaction.check(record.key, .hasVersion(record.entry.version))
                    transaction.delete(record.key)
                }
                transaction.allowDiskReserve()
            }
        }
        self.cursor = page.next
        return expired.count
    }
}

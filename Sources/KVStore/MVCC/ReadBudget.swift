/// The work that one read may do before it lets others have its thread.
///
/// On the loop, a scan may pass 4,000 rows, 4 MiB of values, and 32 to 256 of RocksDB's tombstones between two rows. It
/// then continues on the ``ReadPool``, one at a time for each namespace. There it returns a short page after 250,000
/// rows or 256 MiB, and a range whose tombstones have made it slow is compacted.
struct ReadBudget {
    /// Rows that an iterator passes. Other work is converted to them.
    var rows: Int
    /// The size of those rows. The engine loads a row's block even if nobody wants its value.
    var bytes = Int.max
    /// See ``SkipLimitingReader``; nil for no limit.
    var maxSkipped: Int?
    var caching = CacheUse.fill

    /// A seek searches every engine file.
    static let rowsPerSeek = 16

    static let unlimited = ReadBudget(rows: .max)
    static let readerThread = ReadBudget(rows: 250_000, bytes: 256 << 20)
    static let loopBytes = 4 << 20
    /// The bytes that the store loop reads per tick before it offloads reads to the read pool. Without this limit, a
    /// burst of large reads delays heartbeats beyond the election timeout.
    static let loopBytesPerTick = 8 << 20
    /// A lookup of a value up to this size may exceed the budget, so that counter reads are not retried.
    static let smallValueBytes = 4 << 10

    /// Returns the budget of a scan on the store loop.
    ///
    /// - Parameter maxEntries: See ``TransactionOptions/loopScanEntries``.
    static func loop(for limit: ScanLimit, maxEntries: Int) -> ReadBudget {
        // A long scan only finds out here whether its range is short.
        let rows = limit.entries > maxEntries ? max(1, maxEntries / 32) : 2 * maxEntries
        // The limit applies to each move, so it is lower for a scan with many.
        let maxSkipped = max(DeletedRanges.minRows, min(256, 16_384 / max(1, limit.entries)))
        return ReadBudget(rows: rows, bytes: loopBytes, maxSkipped: maxSkipped)
    }

    var isSpent: Bool { rows <= 0 || bytes <= 0 }
}

/// Why a scan has stopped before its page was complete.
enum ScanInterruption: Hashable, Sendable {
    case budgetSpent
    /// The engine has many deleted rows after the scan's position.
    case tooManySkipped
    /// See ``CachingEngine``.
    case notCached
}

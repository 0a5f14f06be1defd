import KVStore

/// Removes the expiries whose keys were deleted or written again.
///
/// A put with a TTL removes the expiry that it replaces, but other writes leave it, because a plain put reads nothing,
/// and a deletion of 999 keys has no operations to spare. A pass begins when those writes may have outdated an eighth of
/// the expiries, so each of them pays for eight rows at most, beyond one page.
struct ExpirySweep {
    /// Nil between passes.
    var cursor: [UInt8]?
    /// The keys that were replaced since the last pass began, less the expiries that were removed with them. Nothing is
    /// known before the first pass.
    var suspected = Int(Int32.max)

    private static let rowsPerWrite = 8
    private static let pageEntries = ServiceLimits.atomicAttachments

    mutating func note(_ difference: TableSizes) {
        let keys = difference.replacements(inTable: NamespaceKeys.Table.data.rawValue)
        let expiries = difference.replacements(inTable: NamespaceKeys.Table.expiries.rawValue)
        suspected = max(0, suspected + keys - expiries)
    }

    static func isDue(outdated: Int, of expiries: Int) -> Bool {
        outdated > 0 && outdated * rowsPerWrite + pageEntries >= expiries
    }

    mutating func beginIfDue(expiries: Int, keys: Int, _ layout: NamespaceKeys) {
        if expiries == 0 {
            cursor = nil
            suspected = 0
        }
        guard cursor == nil, Self.isDue(outdated: max(suspected, expiries - keys), of: expiries) else { return }
        cursor = layout.key(.expiries)
        suspected = 0
    }

    /// Returns the number of removed expiries.
    mutating func sweepPage(_ layout: NamespaceKeys, _ database: Database) async throws -> Int {
        guard let cursor else { return 0 }
        let snapshot = try await database.snapshot()
        let page = try await snapshot.scan(KeyRange(cursor, layout.range(.expiries).upper), limit: Self.pageEntries)
        let outdated = try await Attachment.read(page.entries, layout, snapshot).filter { !$0.isLive }
        // The next difference subtracts those that are removed, and leaves the others for the next pass.
        suspected += outdated.count
        let removed = try await LeaseRemoval(database, layout).removeSome(of: outdated, from: nil)
        self.cursor = page.next
        return removed.count
    }
}

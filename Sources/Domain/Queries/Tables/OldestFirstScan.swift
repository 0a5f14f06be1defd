import DomainCore
import KVStore

/// Reads lists whose keys end in an inverted id, merged and oldest first. The store scans only forwards, which for
/// these lists is newest first.
///
/// Each step scans a window of ids in all lists. A window that fits into one page is returned in reverse.
///
///     ids ─────────┬──────────────────┬────────────────────────────▶
///       returned   after              after + width           newest
///
/// The width adapts to the density of the ids. A page that overflows is discarded, and shows how wide a page is. If the
/// unread ids begin much later than `after`, as they do at the start and after a quiet period, a binary search with
/// one-entry scans finds them. Most entries are therefore read once, and the only state needed to resume is `after`.
///
/// A second, ascending index would cost every donation another write.
struct OldestFirstScan: Sendable {
    /// All entries up to this id have been returned.
    private(set) var after: UInt64
    private let lists: [DomainKey]
    /// The maximum number of entries per list and scan.
    private let limit: Int
    private var width = UInt64.max
    /// An upper bound on the ids.
    private var newest: UInt64

    var isAtEnd: Bool { after >= newest }

    /// - Parameters:
    ///   - last: The highest id to return.
    ///   - entries: The intended size of a step's result.
    init(_ lists: [DomainKey], after: UInt64, through last: UInt64 = .max, entries: Int) {
        newest = last
        self.lists = lists
        self.after = after
        // The lists are of unequal lengths, so most return far less than the limit.
        limit = max(2, min(entries, 2 * entries / lists.count))
    }

    /// Returns the next entries by ascending id, and by list if ids are equal. May return none before the end.
    mutating func next(in snapshot: Snapshot) async throws(TransactionError) -> [EntryPage.Entry] {
        if isAtEnd { return [] }
        let end = after + min(width, newest - after)
        let pages = try await scan(upTo: end, limit: limit, in: snapshot)
        if end == .max { newest = newestID(in: pages) ?? after }
        let overflows = zip(lists, pages).compactMap { list, page -> (unread: UInt64, width: UInt64)? in
            guard let unread = page.next.map({ id(in: $0, of: list) }) else { return nil }
            return (unread, (page.entries.first.map { id(in: $0.key, of: list) } ?? unread) - unread)
        }
        if let overflow = overflows.min(by: { $0.unread < $1.unread }) {
            try await skipGap(before: overflow.unread, within: max(1, overflow.width), in: snapshot)
            width = max(1, min(overflow.width, overflow.unread - after) / 4 * 3)
            return []
        }
        after = end
        adaptWidth(toCount: pages.map(\.entries.count).max() ?? 0)
        if pages.count == 1 { return pages[0].entries.reversed() }
        let entries = pages.flatMap(\.entries)
        let ids = zip(lists, pages).flatMap { list, page in page.entries.map { id(in: $0.key, of: list) } }
        return entries.indices.sorted { (ids[$0], $0) < (ids[$1], $1) }.map { entries[$0] }
    }

    /// Aims at pages that are three quarters full.
    private mutating func adaptWidth(toCount count: Int) {
        let ideal = UInt128(width) * UInt128(3 * limit) / UInt128(4 * max(1, count)) + 1
        width = UInt64(clamping: count == 0 ? 4 * UInt128(width) : min(ideal, 4 * UInt128(width)))
    }

    /// Advances over ids that no entry has, until the oldest unread entry is within a distance.
    ///
    /// - Parameter known: An id that is not below the oldest unread entry's.
    private mutating func skipGap(
        before known: UInt64,
        within distance: UInt64,
        in snapshot: Snapshot
    ) async throws(TransactionError) {
        var known = known
        while known - after > distance {
            let middle = after + (known - after) / 2
            let found = newestID(in: try await scan(upTo: middle, limit: 1, in: snapshot))
            if let found { known = found } else { after = middle }
        }
    }

    private func scan(upTo end: UInt64, limit: Int, in snapshot: Snapshot) async throws(TransactionError) -> [EntryPage]
    {
        let ranges = lists.map { $0.newestFirst(after: after, through: end) }
        return try await snapshot.scan(ranges, limit: limit)
    }

    /// A page can be empty and incomplete, if its scan has met too many rows that are newer than the snapshot.
    private func newestID(in pages: [EntryPage]) -> UInt64? {
        zip(lists, pages).compactMap { list, page in
            (page.entries.first?.key ?? page.next).map { id(in: $0, of: list) }
        }
        .max()
    }

    private func id(in key: [UInt8], of list: DomainKey) -> UInt64 { ~list.number(following: key) }
}

extension DomainKey {
    /// Returns the range of some ids in a list whose keys end in an inverted id.
    func newestFirst(after: UInt64, through last: UInt64) -> KeyRange {
        KeyRange(appendingNewestFirst(max(after, last)).bytes, appendingNewestFirst(after).bytes)
    }

    /// Returns the number that follows this prefix in a key.
    func number(following key: [UInt8]) -> UInt64 {
        key.dropFirst(bytes.count).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
    }
}

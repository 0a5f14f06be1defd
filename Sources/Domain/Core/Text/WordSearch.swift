package import KVStore

/// Finds the candidates for a search in a word index, in the order of their positions. See ``SearchTerms``.
///
/// A cursor is a position in eight bytes, so a list whose keys end with the position has the same cursors.
///
///     "vill"    village ●●●●●●●●●●● …    villa ●●    villeneuve ●       one word: the union of its terms' lists
///     "well"    well    ● ●   ●●  ● …    wells ●                        several words: the intersection
///
/// Short lists are read at once, and long ones a page at a time. A word with few results ends the reading of all others.
package struct WordSearch {
    private static let scanLimit = 128
    /// A list with more entries than this in one scan is left for later.
    private static let longList = 32
    /// The scans for one word. If they do not reach its last term, it is too common to narrow the search.
    private static let maxScans = 24
    /// The pages of long lists that one call reads.
    private static let maxRounds = 16

    /// The positions that may contain one word.
    private struct Postings {
        var positions: Set<UInt64> = []
        var longLists: [DomainKey] = []
        /// The ranges whose lists are not known yet.
        var unread: [(scope: DomainKey, range: KeyRange)]
    }

    private let snapshot: Snapshot
    private let words: [Postings]

    /// Returns nil if no word narrows the search.
    ///
    /// - Parameter scopes: Each word may be in any of them.
    package init?(_ search: TextSearch, scopes: [DomainKey], in snapshot: Snapshot) async throws(TransactionError) {
        if search.words.isEmpty { return nil }
        self.snapshot = snapshot
        var words = search.words.map { word in
            Postings(
                unread: scopes.flatMap { scope in SearchTerms.lists(for: word, in: scope).map { (scope, $0.range) } }
            )
        }
        for _ in 0..<Self.maxScans {
            var pages = try await snapshot.scan(words.flatMap(\.unread).map(\.range), limit: Self.scanLimit)[...]
            for index in words.indices {
                let ranges = words[index].unread
                words[index].unread = []
                for (scope, range) in ranges {
                    Self.take(pages.removeFirst(), of: range, in: scope, into: &words[index])
                }
            }
            let complete = words.filter(\.unread.isEmpty)
            let short = complete.filter(\.longLists.isEmpty)
            if short.contains(where: { $0.positions.count <= Self.longList }) {
                words = short
                break
            }
            if complete.count == words.count { break }
        }
        self.words = words.filter(\.unread.isEmpty)
        if self.words.isEmpty { return nil }
    }

    private static func take(_ page: EntryPage, of range: KeyRange, in scope: DomainKey, into word: inout Postings) {
        var entries = page.entries.compactMap { SearchTerms.parse($0.key, in: scope) }
        if var next = page.next {
            if let list = entries.last?.list, entries.count(where: { $0.list == list }) > longList {
                word.longLists.append(list)
                entries.removeAll { $0.list == list }
                next = list.range.upper
            }
            if next.lexicographicallyPrecedes(range.upper) { word.unread.append((scope, KeyRange(next, range.upper))) }
        }
        word.positions.formUnion(entries.map(\.position))
    }

    /// Returns one page of candidates. It may be short or empty and still have a next page.
    package func candidates(_ page: PageRequest) async throws(TransactionError) -> Page<UInt64> {
        var found: [UInt64] = []
        var after = page.after.map(Self.position)
        var size = page.limit + 1
        for _ in 0..<Self.maxRounds {
            let (positions, end) = try await intersection(after: after, limit: min(size, PageRequest.limits.upperBound))
            found += positions
            after = end
            if end == nil || found.count >= page.limit { break }
            size = 4 * min(size, PageRequest.limits.upperBound)
        }
        if found.count > page.limit {
            found.removeLast(found.count - page.limit)
            after = found.last
        }
        return Page(items: found, places: found.map(Self.cursor), next: after.map(Self.cursor))
    }

    /// Returns the positions that all words have, up to `end`, which is nil if there are no more.
    private func intersection(
        after start: UInt64?,
        limit: Int
    ) async throws(TransactionError) -> (positions: [UInt64], end: UInt64?) {
        var all: [Set<UInt64>] = []
        var ends: [UInt64?] = []
        for word in words {
            var positions = word.positions.filter { position in start.map { position > $0 } ?? true }
            var end: UInt64?
            if !word.longLists.isEmpty {
                // The cursor also skips the entries that have a suffix after that position.
                let request = PageRequest(limit: limit, after: start.map { Self.cursor($0) + Self.cursor(.max) })
                let page = try await snapshot.entries(under: word.longLists, request)
                positions.formUnion(page.places.map(Self.position))
                end = page.next.map(Self.position)
                // A scan that ends among invisible entries may not have reached a visible one of the same position.
                if let last = end, last > start ?? 0, page.places.last.map(Self.position) != last { end = last - 1 }
            }
            all.append(positions)
            ends.append(end)
        }
        let common = all.dropFirst().reduce(all[0]) { $0.intersection($1) }.sorted()
        guard let known = ends.compactMap(\.self).min() else { return (common, nil) }
        let positions = common.filter { $0 <= known }
        // No result can come before the next position of any word.
        var end = known
        for (word, read) in zip(all, ends) {
            let next = word.filter { $0 > known }.min().map { $0 - 1 }
            guard let skip = [next, read].compactMap(\.self).min() else { return (positions, nil) }
            end = max(end, skip)
        }
        return (positions, end)
    }

    private static func cursor(_ position: UInt64) -> [UInt8] { withUnsafeBytes(of: position.bigEndian) { Array($0) } }

    /// Returns the last position that a cursor has passed. A scan that ends between entries yields other lengths than 8.
    private static func position(_ cursor: [UInt8]) -> UInt64 {
        let padded = (cursor + [UInt8](repeating: 0, count: 8)).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
        return cursor.count < 8 && padded > 0 ? padded - 1 : padded
    }
}

internal import DomainCore
internal import KVStore

/// Finds the candidates for a search in the word index, newest first.
///
/// A *place* is an inverted event id, so places ascend from the newest event. The cursors are those of the list of all
/// events.
///
///     "vill"    village ●●●●●●●●●●● …    villa ●●    villeneuve ●       one word: the union of its terms' lists
///     "well"    well    ● ●   ●●  ● …    wells ●                        several words: the intersection
///
/// Short lists are read at once, and long ones a page at a time. A word with few events ends the reading of all others.
struct WordSearch {
    private static let scanLimit = 128
    /// A list with more entries than this in one scan is left for later.
    private static let longList = 32
    /// The scans for one word. If they do not reach its last term, it is too common to narrow the search.
    private static let maxScans = 24
    /// The pages of long lists that one call reads.
    private static let maxRounds = 16

    /// The events that may contain one word.
    private struct Postings {
        var places: Set<UInt64> = []
        var longLists: [DomainKey] = []
        /// The ranges whose lists are not known yet.
        var unread: [KeyRange]
    }

    private let snapshot: Snapshot
    private let words: [Postings]

    /// Returns nil if no word narrows the search.
    init?(_ search: TextSearch, in snapshot: Snapshot) async throws(TransactionError) {
        self.snapshot = snapshot
        var words = search.words.map { word in
            let lists = EventWords.lists(for: word)
            return Postings(unread: ([lists.prefix] + lists.cut).map(\.range))
        }
        for _ in 0..<Self.maxScans {
            var pages = try await snapshot.scan(words.flatMap(\.unread), limit: Self.scanLimit)[...]
            for index in words.indices {
                let ranges = words[index].unread
                words[index].unread = []
                for range in ranges { Self.take(pages.removeFirst(), of: range, into: &words[index]) }
            }
            let complete = words.filter(\.unread.isEmpty)
            let short = complete.filter(\.longLists.isEmpty)
            if short.contains(where: { $0.places.count <= Self.longList }) {
                words = short
                break
            }
            if complete.count == words.count { break }
        }
        self.words = words.filter(\.unread.isEmpty)
        if self.words.isEmpty { return nil }
    }

    private static func take(_ page: EntryPage, of range: KeyRange, into word: inout Postings) {
        var entries = page.entries.compactMap { EventWords.parse($0.key) }
        if var next = page.next {
            if let list = entries.last?.list, entries.count(where: { $0.list == list }) > longList {
                word.longLists.append(list)
                entries.removeAll { $0.list == list }
                next = list.range.upper
            }
            if next.lexicographicallyPrecedes(range.upper) { word.unread.append(KeyRange(next, range.upper)) }
        }
        word.places.formUnion(entries.map(\.place))
    }

    /// Returns one page of candidates. It may be short or empty and still have a next page.
    func candidates(_ page: PageRequest) async throws(TransactionError) -> Page<EventID> {
        var found: [UInt64] = []
        var after = page.after.map(Self.place)
        var size = page.limit + 1
        for _ in 0..<Self.maxRounds {
            let (places, end) = try await intersection(after: after, limit: min(size, PageRequest.limits.upperBound))
            found += places
            after = end
            if end == nil || found.count >= page.limit { break }
            size = 4 * min(size, PageRequest.limits.upperBound)
        }
        if found.count > page.limit {
            found.removeLast(found.count - page.limit)
            after = found.last
        }
        return Page(items: found.map { EventID(~$0) }, places: found.map(Self.cursor), next: after.map(Self.cursor))
    }

    /// Returns the places that all words have, up to `end`, which is nil if there are no more.
    private func intersection(
        after start: UInt64?,
        limit: Int
    ) async throws(TransactionError) -> (places: [UInt64], end: UInt64?) {
        var all: [Set<UInt64>] = []
        var ends: [UInt64?] = []
        for word in words {
            var places = word.places.filter { place in start.map { place > $0 } ?? true }
            var end: UInt64?
            if !word.longLists.isEmpty {
                let request = PageRequest(limit: limit, after: start.map(Self.cursor))
                let page = try await snapshot.entries(under: word.longLists, request)
                places.formUnion(page.places.map(Self.place))
                end = page.next.map(Self.place)
            }
            all.append(places)
            ends.append(end)
        }
        let common = all.dropFirst().reduce(all[0]) { $0.intersection($1) }.sorted()
        guard let known = ends.compactMap(\.self).min() else { return (common, nil) }
        let places = common.filter { $0 <= known }
        // No result lies before the next place of any word.
        var end = known
        for (word, read) in zip(all, ends) {
            let next = word.filter { $0 > known }.min().map { $0 - 1 }
            guard let skip = [next, read].compactMap(\.self).min() else { return (places, nil) }
            end = max(end, skip)
        }
        return (places, end)
    }

    private static func cursor(_ place: UInt64) -> [UInt8] { withUnsafeBytes(of: place.bigEndian) { Array($0) } }

    /// Returns the last place that a cursor has passed. A scan that ends between entries yields other lengths than 8.
    private static func place(_ cursor: [UInt8]) -> UInt64 {
        let padded = (cursor + [UInt8](repeating: 0, count: 8)).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
        return cursor.count < 8 && padded > 0 ? padded - 1 : padded
    }
}

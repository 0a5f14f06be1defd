package import KVStore

extension Snapshot {
    /// Returns one page of the entries under several prefixes, merged in the order of their key suffixes.
    ///
    ///     home 5      90  70  60 │ 40 …        page: 90  80  70  60  50; the cursor is 50
    ///     home 17     80  50  20 │             40 is read before 20 is returned
    ///
    /// A cursor in the merged list is therefore a cursor in each range, and stays valid if ranges are added.
    package func entries(
        under prefixes: [DomainKey],
        _ page: PageRequest
    ) async throws(TransactionError) -> Page<EntryPage.Entry> {
        if prefixes.count == 1 { return try await entries(under: prefixes[0], page) }
        var merge = EntryMerge(prefixes, after: page.after)
        var items: [EntryPage.Entry] = []
        var places: [[UInt8]] = []
        // Few ranges contribute more than this to one page.
        let share = min(page.limit, 2 * page.limit / prefixes.count + 8)
        for _ in 0..<PageRequest.maxScans {
            let unread = merge.unread
            if !unread.isEmpty { merge.take(try await scan(unread.map(\.range), limit: share), of: unread.map(\.list)) }
            while items.count < page.limit, let next = merge.next() {
                items.append(next.entry)
                places.append(next.place)
            }
            if merge.isAtEnd { return Page(items: items, places: places, next: nil) }
            if items.count == page.limit { return Page(items: items, places: places, next: places.last) }
        }
        // The scan budget ran out on a range whose rows are all invisible to this snapshot.
        return Page(items: items, places: places, next: merge.end)
    }
}

/// Merges sorted lists that are read incrementally.
private struct EntryMerge {
    private var lists: [List]

    private struct List {
        let prefix: DomainKey
        /// Entries that were read but not yet returned.
        var entries: ArraySlice<EntryPage.Entry> = []
        /// The cursor up to which the list was read; empty at the start.
        var readUpTo: [UInt8]
        var isExhausted = false

        var needsRead: Bool { entries.isEmpty && !isExhausted }
        var first: [UInt8]? { entries.first.map { prefix.place(of: $0.key) } }
    }

    init(_ prefixes: [DomainKey], after place: [UInt8]?) {
        lists = prefixes.map { List(prefix: $0, readUpTo: place ?? []) }
    }

    /// The lists that must be read further before any entry after ``end`` can be returned.
    var unread: [(list: Int, range: KeyRange)] {
        lists.indices.filter { lists[$0].needsRead }.map { place in
            let list = lists[place]
            return (place, list.prefix.range(after: list.readUpTo.isEmpty ? nil : list.readUpTo))
        }
    }

    /// The cursor up to which all lists were read, or nil if no list needs a read.
    var end: [UInt8]? { lists.filter(\.needsRead).map(\.readUpTo).min { $0.lexicographicallyPrecedes($1) } }

    var isAtEnd: Bool { lists.allSatisfy { $0.entries.isEmpty && $0.isExhausted } }

    mutating func take(_ pages: [EntryPage], of read: [Int]) {
        for (page, place) in zip(pages, read) {
            let prefix = lists[place].prefix
            lists[place].entries = page.entries[...]
            lists[place].isExhausted = page.next == nil
            let last = page.entries.last.map { prefix.place(of: $0.key) } ?? page.next.flatMap(prefix.place(before:))
            if let last { lists[place].readUpTo = last }
        }
    }

    /// Removes and returns the smallest entry. Returns nil if there is none, or if a list must be read first.
    mutating func next() -> (entry: EntryPage.Entry, place: [UInt8])? {
        var least: (list: Int, place: [UInt8])?
        for list in lists.indices {
            guard let first = lists[list].first else { continue }
            if least.map({ first.lexicographicallyPrecedes($0.place) }) ?? true { least = (list, first) }
        }
        guard let least, end.map({ !$0.lexicographicallyPrecedes(least.place) }) ?? true else { return nil }
        return (lists[least.list].entries.removeFirst(), least.place)
    }
}

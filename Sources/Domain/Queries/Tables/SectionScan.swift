import DomainCore
import KVStore

/// Reads the entries of one section of a table by ascending id, a page at a time.
enum SectionScan: Sendable {
    /// Lists whose keys end in an inverted id.
    case reversed(OldestFirstScan)
    /// A list whose keys end in an id.
    case forward(DomainKey, after: UInt64, limit: Int)
    /// Some entries of such a list, by their ascending ids, and then all entries after an id that is not below those.
    case listed(DomainKey, ArraySlice<UInt64>, thenAllAfter: UInt64, after: UInt64, limit: Int)
    /// The offline gifts of some days.
    case offlineGifts(OfflineGiftScan)

    /// All entries up to this id have been returned.
    var after: UInt64 {
        switch self {
        case .reversed(let scan): scan.isAtEnd ? .max : scan.after
        case .forward(_, let after, _), .listed(_, _, _, let after, _): after
        case .offlineGifts(let scan): scan.isAtEnd ? .max : scan.after
        }
    }

    var isAtEnd: Bool { after == .max }

    /// Returns the next entries. May return none before the end.
    mutating func next(in snapshot: Snapshot) async throws -> [EntryPage.Entry] {
        switch self {
        case .reversed(var scan):
            let entries = try await scan.next(in: snapshot)
            self = .reversed(scan)
            return entries
        case .offlineGifts(var scan):
            let entries = try await scan.next(in: snapshot)
            self = scan.fallback ?? .offlineGifts(scan)
            return entries
        case .listed(let list, let ids, let rest, let after, let limit):
            guard let last = ids.prefix(limit).last else {
                self = .forward(list, after: max(after, rest), limit: limit)
                return try await next(in: snapshot)
            }
            let entries = try await snapshot.entries(under: list, withIDs: ids.prefix(limit))
            self = .listed(list, ids.dropFirst(limit), thenAllAfter: rest, after: last, limit: limit)
            return entries
        case .forward(let list, let after, let limit):
            if isAtEnd { return [] }
            let page = try await snapshot.scan(
                KeyRange(list.appending(after + 1).bytes, list.range.upper),
                limit: limit
            )
            let end = page.next.map { next in
                max(page.entries.last.map { list.number(following: $0.key) } ?? 0, list.number(following: next) - 1)
            }
            self = .forward(list, after: end ?? .max, limit: limit)
            return page.entries
        }
    }
}

extension Snapshot {
    /// Returns the entries of a list whose keys end in an id. Throws if one is missing.
    func entries(under list: DomainKey, withIDs ids: ArraySlice<UInt64>) async throws -> [EntryPage.Entry] {
        let keys = ids.map { list.appending($0) }
        return try await zip(keys, neighboringEntries(at: keys)).map { key, entry in
            guard let entry else { throw TransactionError.unreadable("a record is listed that does not exist") }
            return EntryPage.Entry(key: key.bytes, entry: entry)
        }
    }
}

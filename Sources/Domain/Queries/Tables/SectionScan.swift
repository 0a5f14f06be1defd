import DomainCore
import KVStore

/// Reads the entries of one section of a table by ascending id, a page at a time.
enum SectionScan: Sendable {
    /// Lists whose keys end in an inverted id.
    case reversed(OldestFirstScan)
    /// A range of a list whose keys end in an id.
    case forward(DomainKey, after: UInt64, through: UInt64 = .max, limit: Int)
    case listed(ListedScan)
    /// Two scans, of which the first has the lower ids.
    indirect case joined(SectionScan, then: SectionScan)
    case end
    case offlineGifts(OfflineGiftScan)

    /// All entries up to this id have been returned.
    var after: UInt64 {
        switch self {
        case .reversed(let scan): scan.isAtEnd ? .max : scan.after
        case .forward(_, let after, let last, _): after < last ? after : .max
        case .listed(let scan): scan.after
        case .joined(let first, let second): first.isAtEnd ? second.after : first.after
        case .end: .max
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
        case .listed(var scan):
            let entries = try await scan.next(in: snapshot)
            self = .listed(scan)
            return entries
        case .joined(var first, let second):
            if first.isAtEnd {
                self = second
                return try await next(in: snapshot)
            }
            let entries = try await first.next(in: snapshot)
            self = .joined(first, then: second)
            return entries
        case .end: return []
        case .forward(let list, let after, let last, let limit):
            if isAtEnd { return [] }
            let upper = last == .max ? list.range.upper : list.appending(last + 1).bytes
            let page = try await snapshot.scan(KeyRange(list.appending(after + 1).bytes, upper), limit: limit)
            let end = page.next.map { next in
                max(page.entries.last.map { list.number(following: $0.key) } ?? 0, list.number(following: next) - 1)
            }
            self = .forward(list, after: end ?? .max, through: last, limit: limit)
            return page.entries
        }
    }
}

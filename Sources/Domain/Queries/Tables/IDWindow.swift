import DomainCore
import KVStore

/// Finds the ids between which the ledger entries, refunds, orders or ticket scans of a period are.
///
/// The id of each is minted shortly before its commit, so ids follow time in all lists. An entry from well before the
/// period therefore rules out all lower ids, and one from well after it all higher ids. A binary search finds such
/// entries, and its result for one list shortens the search in the next.
struct IDWindow: Sendable {
    /// Returns the times of some entries of a list, in order.
    typealias Times = ([EntryPage.Entry]) async throws -> [Instant]

    /// Far more than the time between minting an entry's id and committing it, even across an outage.
    static let margin = Duration.hours(24)

    private var start: Boundary?
    private var end: Boundary?

    init(_ period: TimeRange) {
        let searched = period.widened(by: Self.margin)
        start = searched.from.map { Boundary(time: $0) }
        end = searched.to.map { Boundary(time: $0) }
    }

    /// No entry of the period has this id or a lower one.
    var after: UInt64 { start?.earlier ?? 0 }
    /// No entry of the period has a higher id.
    var through: UInt64 { end?.later ?? .max }

    /// Narrows the window until it contains few other entries of these lists, whose keys end in an inverted id.
    mutating func narrow(to lists: [DomainKey], in snapshot: Snapshot, times: Times) async throws {
        for list in lists {
            try await start?.search(list, in: snapshot, times: times)
            try await end?.search(list, in: snapshot, times: times)
        }
    }
}

/// The ids of the closest known entries on either side of a time.
private struct Boundary: Sendable {
    private static let probeSize = 4

    let time: Instant
    /// The id of an entry from before ``time``, or 0.
    var earlier: UInt64 = 0
    /// The id of an entry from at or after ``time``, or the highest number.
    var later = UInt64.max

    mutating func search(_ list: DomainKey, in snapshot: Snapshot, times: IDWindow.Times) async throws {
        // The list's entries that remain to be classified have ids above `low` and up to `high`.
        var low = earlier
        var high = later - 1
        var probe = high
        while low < high {
            let range = list.newestFirst(after: low, through: probe)
            let page = try await snapshot.scan(range, limit: Self.probeSize)
            for (entry, entryTime) in zip(page.entries, try await times(page.entries)) {
                let id = ~list.number(following: entry.key)
                guard entryTime >= time else {
                    earlier = id
                    break
                }
                later = id
                high = id - 1
            }
            if earlier > low || page.next == nil {
                low = probe
            } else if page.entries.isEmpty, let next = page.next {
                // The scan has met too many rows that are newer than the snapshot.
                probe = ~list.number(following: next)
                continue
            }
            if low < high { probe = high - (high - low) / 2 }
        }
    }
}

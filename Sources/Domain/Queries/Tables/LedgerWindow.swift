import DomainCore
import DomainLedger
import KVStore

/// Finds the ids between which the ledger entries of a period are.
///
/// An entry's id is minted shortly before its commit, so ids follow the time of posting in all accounts. An entry that
/// was posted well before the period therefore rules out all lower ids, and one that was posted well after it all
/// higher ids. A binary search finds such entries, and what it has learned from one account shortens the next search.
struct LedgerWindow: Sendable {
    /// Far more than the time between minting an entry's id and committing it, even across an outage.
    private static let margin = Duration.hours(24)

    private var start: Boundary?
    private var end: Boundary?

    /// - Parameter period: The times of posting that are wanted.
    init(_ period: TimeRange) {
        let searched = period.widened(by: Self.margin)
        start = searched.from.map { Boundary(time: $0) }
        end = searched.to.map { Boundary(time: $0) }
    }

    /// No entry of the period has this id or a lower one.
    var after: UInt64 { start?.earlier ?? 0 }
    /// No entry of the period has a higher id.
    var through: UInt64 { end?.later ?? .max }

    /// Narrows the window until it contains few other entries of these histories.
    mutating func narrow(to lists: [DomainKey], in snapshot: Snapshot) async throws(TransactionError) {
        for list in lists {
            try await start?.search(list, in: snapshot)
            try await end?.search(list, in: snapshot)
        }
    }
}

/// The ids of the closest known entries on either side of a time.
private struct Boundary: Sendable {
    private static let probeSize = 4

    let time: Instant
    /// The id of an entry that was posted before ``time``, or 0.
    var earlier: UInt64 = 0
    /// The id of an entry that was posted at or after ``time``, or the highest number.
    var later = UInt64.max

    mutating func search(_ list: DomainKey, in snapshot: Snapshot) async throws(TransactionError) {
        // The list's entries that remain to be classified have ids above `low` and up to `high`.
        var low = earlier
        var high = later - 1
        var probe = high
        while low < high {
            let range = KeyRange(list.appendingNewestFirst(probe).bytes, list.appendingNewestFirst(low).bytes)
            let page = try await snapshot.scan(range, limit: Self.probeSize)
            for entry in page.entries {
                let id = ~list.number(following: entry.key)
                guard try Posting(entry).at.instant >= time else {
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

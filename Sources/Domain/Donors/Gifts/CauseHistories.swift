import DomainCore
import DomainEvents
import DomainLedger
import KVStore

/// The ledger histories of some causes in all of their homes (key shards), merged newest first.
struct CauseHistories: Sendable {
    /// A card gift has its own entry, and up to two entries for fees, which are posted later and in batches.
    private static let entriesPerGift = 4

    private let snapshot: Snapshot
    private let lists: [DomainKey]

    var isEmpty: Bool { lists.isEmpty }

    init(of events: [EventID], in snapshot: Snapshot) async throws {
        self.snapshot = snapshot
        lists = try await zip(events, snapshot.homes(of: events)).flatMap { event, homes in
            homes.all.map { LedgerKeys.entries(of: .cause(event), in: $0) }
        }
    }

    /// Returns up to a page of the entries that are donations. Fees fill half of a history or more, so this reads a
    /// second page of entries to fill the result. Entries are far cheaper to read than the donations of another, larger
    /// page.
    func donations(_ page: PageRequest) async throws -> Page<Posting> {
        let first = try await donations(among: page)
        let missing = page.limit - first.items.count
        guard missing > 0, let next = first.next else { return first }
        let size = min(Self.entriesPerGift * missing, PageRequest.limits.upperBound)
        let more = try await donations(among: PageRequest(limit: size, after: next))
        return Page(
            items: first.items + more.items.prefix(missing),
            places: first.places + more.places.prefix(missing),
            next: more.items.count > missing ? more.places[missing - 1] : more.next
        )
    }

    /// Returns the donations among one page of entries.
    func donations(among page: PageRequest) async throws -> Page<Posting> {
        try await snapshot.merged(lists, page).map { try Posting($0) }.keeping { $0.entry.kind == .donation }
    }
}

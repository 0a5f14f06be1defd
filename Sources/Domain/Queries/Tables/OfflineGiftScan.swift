import DomainCore
import DomainDonors
import KVStore

/// Reads some of an organization's offline gifts by ascending id.
///
/// The scan first collects the ids from parts of the indexes by event and day, and then reads those gifts. Its rows
/// have the order of a scan of all gifts, so a cursor of either scan is valid for the other.
struct OfflineGiftScan: Sendable {
    /// Bounds the entries of one step, together with ``limit``.
    private static let rangesPerStep = 16

    /// All gifts up to this id have been returned.
    private(set) var after: UInt64
    private let organization: OrganizationID
    private let total: Int
    private let limit: Int
    /// The parts of the indexes that have not been read.
    private var ranges: [KeyRange]
    /// The ids of the gifts that have not been returned. They are sorted and distinct once ``ranges`` is empty.
    private var ids: ArraySlice<UInt64> = []

    var isAtEnd: Bool { ranges.isEmpty && ids.isEmpty }

    /// A scan of all gifts, if the indexes list so many that it is quicker than reading them one by one.
    var fallback: SectionScan? {
        guard ids.count > max(limit, total / 3) else { return nil }
        return .forward(GiftScan.offlineGifts(of: organization), after: after, limit: limit)
    }

    /// - Parameter total: About how many offline gifts the organization has.
    init(of organization: OrganizationID, listedIn ranges: [KeyRange], total: Int, after: UInt64, limit: Int) {
        self.organization = organization
        self.total = total
        self.after = after
        self.limit = limit
        self.ranges = ranges
    }

    /// Returns the next gifts. May return none before the end.
    mutating func next(in snapshot: Snapshot) async throws -> [EntryPage.Entry] {
        guard ranges.isEmpty else {
            try await collectIDs(in: snapshot)
            return []
        }
        let batch = ids.prefix(limit)
        let list = GiftScan.offlineGifts(of: organization)
        let entries = try await snapshot.requiredEntries(at: batch.map { list.appending($0) })
        ids = ids.dropFirst(batch.count)
        after = batch.last ?? after
        return entries
    }

    private mutating func collectIDs(in snapshot: Snapshot) async throws {
        let batch = Array(ranges.prefix(Self.rangesPerStep))
        let pages = try await snapshot.scan(batch, limit: limit)
        let found = try pages.flatMap(\.entries).map { try DonorKeys.listed($0.key).gift.rawValue }
        ids += found.filter { $0 > after }
        let rests = zip(batch, pages).compactMap { range, page in page.next.map { KeyRange($0, range.upper) } }
        ranges = rests + ranges.dropFirst(batch.count)
        if ranges.isEmpty { ids = Set(ids).sorted()[...] }
    }
}

import DomainCalendar
import DomainCore
import DomainDonors
import KVStore

/// Finds the offline gifts of an organization that can have a selected row.
///
/// A gift has rows on its own day, and on the days of its bounce and its refunds. Each kind of day has an index by
/// event. Until the index of the returns is built, any gift of a selected event can have a return in the period.
struct OfflineGiftFinder: Sendable {
    private let organization: OrganizationID
    private let selection: RowSelection
    private let zone: NamedTimeZone
    private let snapshot: Snapshot

    init(_ selection: RowSelection, of organization: OrganizationID, _ zone: NamedTimeZone, in snapshot: Snapshot) {
        self.organization = organization
        self.selection = selection
        self.zone = zone
        self.snapshot = snapshot
    }

    /// Returns a scan of the gifts after an id.
    ///
    /// - Parameters:
    ///   - events: The selected events.
    ///   - total: About how many offline gifts the organization has.
    func scan(
        of table: QueryTable,
        events: [EventID],
        total: Int,
        after: UInt64,
        limit: Int
    ) async throws -> SectionScan {
        var period = selection.offlinePeriod
        var readsGifts = table != .allRefunds
        var readsReturns = table != .allGifts
        if readsReturns, try await !snapshot.isReadable(OfflineGift.byReturn) {
            period = .all
            readsGifts = true
            readsReturns = false
        }
        if readsGifts, period == .all, selection.includesAllEvents {
            return .forward(GiftScan.offlineGifts(of: organization), after: after, limit: limit)
        }
        let dates = period.days(in: zone)
        let days = max(0, dates.lowerBound.daysSince1970)...max(0, dates.upperBound.daysSince1970)
        var ranges: [KeyRange] = []
        if readsGifts { ranges += events.map { DonorKeys.gifts(to: $0, of: organization, days: days) } }
        if readsReturns { ranges += events.map { DonorKeys.returns(at: $0, of: organization, days: days) } }
        let scan = OfflineGiftScan(of: organization, listedIn: ranges, total: total, after: after, limit: limit)
        return .offlineGifts(scan)
    }
}

import DomainCore
import DomainDonations
import DomainEvents
import DomainRecurringGifts
import KVStore

/// Finds an organization's running recurring gifts that match a ``RecurringGiftFilter``, newest first.
///
/// A cursor is the time of the first donation and a number among the matches of the same time. It holds no id.
struct RecurringGiftSearch {
    /// The number of gifts that are read at a time for a page.
    private static let batchSize = 64

    private let filter: RecurringGiftFilter
    private let reader: GiftReader
    /// Nil if the search is empty, or is the id of a payment.
    private let words: TextSearch?
    /// If the filter names payments, the donations that match. Only their recurring gifts are read.
    private let donations: [Donation]?

    private var snapshot: Snapshot { reader.snapshot }

    init(
        _ filter: RecurringGiftFilter,
        of organization: OrganizationID,
        in snapshot: Snapshot,
        _ recurring: RecurringGifts
    ) async throws {
        let reader = try await GiftReader(of: organization, in: snapshot, details: [])
        let words = TextSearch(filter.search)
        let named = words.isEmpty ? nil : try await reader.recurringDonation(named: filter.search, recurring)
        var donations = named.map { [$0] }
        if let day = filter.paidOn {
            let paid = try await reader.onlineDonations(on: day)
            donations = paid.filter { named == nil || $0.recurringGift == named?.recurringGift }
        }
        self.filter = filter
        self.reader = reader
        self.words = words.isEmpty || named != nil ? nil : words
        self.donations = donations
    }

    /// Returns consecutive matches.
    ///
    /// - Parameter page: Nil for all matches. Otherwise the result has those of the page, the one after them, and the
    ///   earlier ones that count toward their cursors.
    func matches(for page: PageRequest?) async throws -> [ReceivedRecurringGift] {
        if let donations {
            return try await matches(among: snapshot.recurringGifts(of: donations).values.newestFirst)
        }
        var found: [ReceivedRecurringGift] = []
        try await snapshot.visitRecurringGifts(
            to: reader.causes.keys.filter { $0 == filter.event ?? $0 }.sorted(),
            madeBy: page?.after.flatMap(Self.time(inCursor:)),
            batchSize: page == nil ? PageRequest.limits.upperBound : Self.batchSize
        ) { gifts in
            found += try await matches(among: gifts)
            guard let page else { return true }
            return Self.rest(of: found, after: page.after).count <= page.limit
        }
        return found
    }

    /// - Parameter gifts: A result of ``matches(for:)``.
    func page(_ page: PageRequest, among gifts: [ReceivedRecurringGift]) async throws -> Page<ListedRecurringGift> {
        let rest = Self.rest(of: gifts, after: page.after)
        let shown = rest.prefix(page.limit)
        let items = try await snapshot.listed(shown.map(\.gift), of: reader.organization)
        let places = shown.map(\.cursor)
        return Page(items: items, places: places, next: rest.count > shown.count ? places.last : nil)
    }

    private func matches(among gifts: [RecurringGift]) async throws -> [ReceivedRecurringGift] {
        let admitted = try await snapshot.shares(of: gifts) { reader.causes[$0.id] != nil }.filter(filter.admits)
        guard let words else { return admitted }
        let named = try await snapshot.listed(admitted.filter { !$0.record.gift.isAnonymous }, of: reader.organization)
        return named.filter { words.matches($0.donor?.searchTexts ?? []) }.map(\.gift)
    }

    // MARK: Cursors

    /// Returns the gifts that follow a cursor, each with its own cursor.
    private static func rest(
        of gifts: [ReceivedRecurringGift],
        after start: [UInt8]?
    ) -> ArraySlice<(gift: ReceivedRecurringGift, cursor: [UInt8])> {
        var counts: [Instant: UInt64] = [:]
        let all = gifts.map { gift in
            let made = gift.record.made
            counts[made, default: 0] += 1
            return (gift: gift, cursor: [made.milliseconds, ~counts[made, default: 0]].flatMap([UInt8].newestFirst))
        }
        return all.drop { !(start ?? []).lexicographicallyPrecedes($0.cursor) }
    }

    /// Returns nil for bytes that are too short to hold a time.
    private static func time(inCursor cursor: [UInt8]) -> Instant? {
        guard cursor.count >= 8 else { return nil }
        let milliseconds = ~cursor.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        return Instant(milliseconds: min(milliseconds, Instant.latest.milliseconds))
    }
}

extension GiftReader {
    /// Returns the donation of a recurring gift whose transaction or whose payment at the gateway has a typed id.
    fileprivate func recurringDonation(named typed: String, _ recurring: RecurringGifts) async throws -> Donation? {
        // Documents group the digits of an id, and exports put a number sign before it.
        let number = typed.filter { !$0.isWhitespace && $0 != "#" }
        let found: Donation?
        if let transaction = TransferID(number) {
            found = try await donation(behind: transaction)
        } else {
            found = try await recurring.donation(withGatewayPayment: number)
        }
        return found?.recurringGift == nil ? nil : found
    }

    fileprivate func onlineDonations(on day: CalendarDate) async throws -> [Donation] {
        var filter = ReceivedGiftFilter()
        filter.source = .online
        filter.from = day
        filter.to = day
        let timeline = try await GiftTimeline(self, filter)
        let gifts = try await ListCursor { try await timeline.page($0) }.collect()
        return gifts.filter(filter.admits).compactMap(\.online)
    }
}

import DomainCore
import DomainDonors
import DomainTickets
import KVStore

/// Finds the cheques and cash that are not in a deposit, among an organization's offline gifts and sales.
///
/// Both lists are read latest first. The items add up to the balance of ``BookAccount/undeposited``, so the search ends
/// when it has found that amount, and does not read payments that were deposited long ago.
struct UndepositedItems {
    private static let firstPage = PageRequest(limit: 50)

    private let organization: OrganizationID
    private let snapshot: Snapshot

    init(of organization: OrganizationID, in snapshot: Snapshot) {
        self.organization = organization
        self.snapshot = snapshot
    }

    /// - Parameter examining: After this many gifts the page ends, even if it is short or empty.
    func gifts(_ page: PageRequest, examining: Int) async throws -> Page<OfflineGift> {
        try await gifts(after: page.after, limit: page.limit, examining: examining)
    }

    func gifts() async throws -> [OfflineGift] { try await gifts(after: nil, limit: .max, examining: .max).items }

    func sales() async throws -> [OfflineSale] {
        try await collect(after: nil, limit: .max, examining: .max, amount: \.payment.inHand) {
            try await salePage($0)
        } others: {
            let reader = try await GiftReader(of: organization, in: snapshot, details: [])
            return try await giftPage(Self.firstPage, reader).items.map(\.payment.inHand)
        }.items
    }

    /// Returns the cheques that were in hand on `day` and have bounced since.
    func bounced(since day: CalendarDate) async throws -> (gifts: [OfflineGift], sales: [OfflineSale]) {
        func wasInHand(_ payment: OfflinePayment) -> Bool {
            payment.inHand > 0 && payment.date <= day && payment.bouncedOn.map { day <= $0 } == true
        }
        // A bounce is booked on its day or, if that day is closed, later.
        var subjects: Set<UInt64> = []
        let lines = OfflineLines(of: organization, in: snapshot)
        try await lines.scan(day.daysSince1970...Int(Int32.max), []) { subjects.insert($0.position[2]) }
        let ids = subjects.sorted(by: >)
        let gifts: [OfflineGift?] = try await snapshot.optionalRecords(
            at: ids.map { OfflineGift.key(OfflineGiftID($0), of: organization) }
        )
        let sales: [OfflineSale?] = try await snapshot.optionalRecords(
            at: ids.map { OfflineSale.key(ReservationID($0), of: organization) }
        )
        let ownGifts = gifts.compactMap(\.self).filter { wasInHand($0.payment) }
        let ownSales = sales.compactMap(\.self).filter { wasInHand($0.payment) }
        return (
            try await indexesWithoutDeposit(ownGifts, id: \.id).map { ownGifts[$0] },
            try await indexesWithoutDeposit(ownSales) { OfflineGiftID($0.id.rawValue) }.map { ownSales[$0] }
        )
    }

    private func gifts(after cursor: [UInt8]?, limit: Int, examining: Int) async throws -> Page<OfflineGift> {
        let reader = try await GiftReader(of: organization, in: snapshot, details: [])
        return try await collect(after: cursor, limit: limit, examining: examining, amount: \.payment.inHand) {
            try await giftPage($0, reader)
        } others: {
            try await salePage(Self.firstPage).items.map(\.payment.inHand)
        }
    }

    /// - Parameter others: Returns the amounts of the latest items in the other list.
    private func collect<Item>(
        after cursor: [UInt8]?,
        limit: Int,
        examining: Int,
        amount: (Item) -> Int64,
        read: (PageRequest) async throws -> Page<Item>,
        others: () async throws -> [Int64]
    ) async throws -> Page<Item> {
        var items = [Item]()
        var places = [[UInt8]]()
        var rest = try await OfflineBookSums(.init(of: organization), in: snapshot).balance(of: .undeposited)
        var request = PageRequest(limit: Self.firstPage.limit, after: cursor)
        var examined = 0
        while rest != 0 {
            if examined >= examining { return Page(items: items, places: places, next: request.after) }
            let part = try await read(request)
            examined += request.limit
            items = items + part.items
            places = places + part.places
            if items.count > limit {
                let kept = Array(places.prefix(limit))
                return Page(items: Array(items.prefix(limit)), places: kept, next: kept.last)
            }
            guard let next = part.next else { break }
            var found = part.items.map(amount)
            if request.limit == Self.firstPage.limit { found += try await others() }
            for each in found { rest -= Int128(each) }
            request = PageRequest(limit: min(2 * request.limit, PageRequest.limits.upperBound), after: next)
        }
        return Page(items: items, places: places, next: nil)
    }

    private func giftPage(_ request: PageRequest, _ reader: GiftReader) async throws -> Page<OfflineGift> {
        var filter = ReceivedGiftFilter()
        filter.source = .offline
        let all = try await reader.page(filter, request)
        let gifts = Page(items: all.items.compactMap(\.offline), places: all.places, next: all.next)
        return try await withoutDeposit(gifts) { $0.payment.isDepositable && !$0.isHistory ? $0.id : nil }
    }

    private func salePage(_ request: PageRequest) async throws -> Page<OfflineSale> {
        let all = try await snapshot.records(OfflineSale.self, under: OfflineSale.keys(of: organization), request)
        return try await withoutDeposit(all.map(\.record)) {
            $0.payment.isDepositable ? OfflineGiftID($0.id.rawValue) : nil
        }
    }

    private func withoutDeposit<Item>(_ page: Page<Item>, id: (Item) -> OfflineGiftID?) async throws -> Page<Item> {
        let kept = try await indexesWithoutDeposit(page.items, id: id)
        return Page(items: kept.map { page.items[$0] }, places: kept.map { page.places[$0] }, next: page.next)
    }

    /// - Parameter id: Returns nil for an item that cannot be deposited.
    private func indexesWithoutDeposit<Item>(_ items: [Item], id: (Item) -> OfflineGiftID?) async throws -> [Int] {
        let eligible = items.enumerated().compactMap { index, item in id(item).map { (index: index, id: $0) } }
        let deposits = try await snapshot.entries(
            at: eligible.map { BookKeys.deposit(holding: $0.id, of: organization) }
        )
        return zip(eligible, deposits).filter { $1 == nil }.map(\.0.index)
    }
}

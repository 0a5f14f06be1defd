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
    /// The undeposited amount.
    private let balance: Int128

    init(of organization: OrganizationID, in snapshot: Snapshot) async throws {
        self.organization = organization
        self.snapshot = snapshot
        balance = try await OfflineLines(of: organization, in: snapshot).balance(of: .undeposited)
    }

    /// - Parameter examining: After this many gifts the page ends, even if it is short or empty.
    func gifts(_ page: PageRequest, examining: Int) async throws -> Page<OfflineGift> {
        let reader = try await GiftReader(of: organization, in: snapshot, details: [])
        return try await collect(page, examining: examining, amount: \.payment.inHand) {
            try await giftPage($0, reader)
        } others: {
            try await salePage(Self.firstPage).items.map(\.payment.inHand)
        }
    }

    func sales(limit: Int) async throws -> [OfflineSale] {
        try await collect(PageRequest(limit: limit), examining: .max, amount: \.payment.inHand) {
            try await salePage($0)
        } others: {
            let reader = try await GiftReader(of: organization, in: snapshot, details: [])
            return try await giftPage(Self.firstPage, reader).items.map(\.payment.inHand)
        }.items
    }

    /// Returns the cheques that were in hand on `day` and have bounced since. It searches only the last gifts up to
    /// that day, and the latest sales.
    func bounced(since day: CalendarDate) async throws -> (gifts: [OfflineGift], sales: [OfflineSale]) {
        func wasInHand(_ payment: OfflinePayment) -> Bool {
            payment.inHand > 0 && payment.date <= day && payment.bouncedOn.map { day <= $0 } == true
        }
        let request = PageRequest(limit: Deposit.giftCounts.upperBound)
        var filter = ReceivedGiftFilter()
        filter.source = .offline
        filter.to = day
        let gifts = try await GiftReader(of: organization, in: snapshot, details: []).page(filter, request).map(
            \.offline
        )
        let sales = try await snapshot.records(OfflineSale.self, under: OfflineSale.keys(of: organization), request)
            .map(\.record)
        let ownGifts = try await withoutDeposit(gifts) { gift in gift.flatMap { wasInHand($0.payment) ? $0.id : nil } }
        let ownSales = try await withoutDeposit(sales) { wasInHand($0.payment) ? OfflineGiftID($0.id.rawValue) : nil }
        return (ownGifts.items.compactMap(\.self), ownSales.items)
    }

    /// - Parameter others: Returns the amounts of the latest items in the other list.
    private func collect<Item>(
        _ page: PageRequest,
        examining: Int,
        amount: (Item) -> Int64,
        read: (PageRequest) async throws -> Page<Item>,
        others: () async throws -> [Int64]
    ) async throws -> Page<Item> {
        var items = [Item]()
        var places = [[UInt8]]()
        var rest = balance
        var request = PageRequest(limit: Self.firstPage.limit, after: page.after)
        var examined = 0
        while rest != 0 {
            if examined >= examining { return Page(items: items, places: places, next: request.after) }
            let part = try await read(request)
            examined += request.limit
            items = items + part.items
            places = places + part.places
            if items.count > page.limit {
                let kept = Array(places.prefix(page.limit))
                return Page(items: Array(items.prefix(page.limit)), places: kept, next: kept.last)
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

    /// - Parameter id: Returns nil for an item that cannot be deposited.
    private func withoutDeposit<Item>(_ page: Page<Item>, id: (Item) -> OfflineGiftID?) async throws -> Page<Item> {
        let eligible = page.items.enumerated().compactMap { index, item in id(item).map { (index: index, id: $0) } }
        let deposits = try await snapshot.entries(
            at: eligible.map { BookKeys.deposit(holding: $0.id, of: organization) }
        )
        let kept = zip(eligible, deposits).filter { $1 == nil }.map(\.0.index)
        return Page(items: kept.map { page.items[$0] }, places: kept.map { page.places[$0] }, next: page.next)
    }
}

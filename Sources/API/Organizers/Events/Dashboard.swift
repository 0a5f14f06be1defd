import APIGiving
import APIPageFramework
import APISiteServices
import APITickets
import DomainAnalytics
import DomainCommitments
import KVStore

/// Loads an event's dashboard data, for the initial page and for its live updates.
struct Dashboard: Sendable {
    private static let latestCount = 6
    private static let chartDays = 14

    let lookup: OrganizerLookup
    let event: Event
    let user: UserID
    private let zone: String?
    private let analytics: Analytics

    private var platform: Platform { lookup.platform }

    init(_ lookup: OrganizerLookup, _ event: Event, for user: UserID) {
        self.lookup = lookup
        self.event = event
        self.user = user
        zone = event.pageTimeZone
        analytics = lookup.platform.analytics
    }

    /// The live sections, and the timestamp at which they were read.
    struct Parts: Sendable {
        let figures: DashboardView.Figures
        let sales: DashboardView.Sales
        let latest: DashboardView.Latest
        let at: Timestamp
    }

    /// Reads the live sections from one snapshot.
    func parts() async throws -> Parts {
        try await ReadScope.run(on: platform.services.database) { try await parts(with: totals()) }
    }

    /// Reads the totals, and prefetches the keys that the other steps begin with. Those steps can then run concurrently
    /// without reading a key twice.
    private func totals() async throws -> Causes.Totals {
        ReadScope.expect(keys: [CommitmentKeys.promised(at: event.id)])
        return try await platform.causes.totals(of: event.id)
    }

    private func parts(with totals: Causes.Totals) async throws -> Parts {
        let places = try await platform.tickets.types.availability(of: event.id)
        let snapshot = try await platform.services.database.snapshot()
        let money = DashboardView.Balances(
            tickets: try await snapshot.ticketIncome(of: [event])[0],
            unpaid: places.types.isEmpty ? .zero(event.currency) : try await snapshot.amountDue(to: event),
            promised: Money(try await snapshot.count(at: CommitmentKeys.promised(at: event.id)), event.currency)
        )
        let inside = places.types.isEmpty ? 0 : try await TicketCounts(of: event, in: snapshot).used
        return Parts(
            figures: DashboardView.Figures(event, totals, places, money, inside: inside),
            sales: DashboardView.Sales(places),
            latest: try await latest(sales: places.capacity.sold > 0 ? latestSales() : []),
            at: totals.at
        )
    }

    private func latest(sales: [Sale]) async throws -> DashboardView.Latest {
        let clock = EventTimeFormatter(zone: zone, now: platform.services.now)
        let reader = try await platform.gifts(to: event, [.donor, .returns])
        let gifts = try await ListCursor(pageSize: Self.latestCount) { try await reader.page(ReceivedGiftFilter(), $0) }
            .page(PageRequest(limit: Self.latestCount)) { !$0.isVoid }
        let names = try await lookup.names(sales.map(\.reservation.namedHolder))
        var rows: [(at: Instant, row: DashboardView.Latest.Row)] = gifts.items.map { gift in
            let row = DashboardView.Latest.Row(
                who: gift.donorText,
                what: "\(gift.timeText(clock)), gift",
                note: gift.returnsText,
                amount: MoneyText.short(gift.net)
            )
            // An offline gift that was recorded on a later day is sorted under the day on which it was given.
            return (min(gift.createdAt, reader.zone.startOfDay(gift.date.adding(days: 1))), row)
        }
        rows += sales.map { sale in
            let reservation = sale.reservation
            let kept = KeptAmount(sale)
            let row = DashboardView.Latest.Row(
                who: reservation.holderName(in: names),
                what: "\(clock.text(reservation.made)), \(CountText.of(reservation.remainingPlaces, "ticket"))",
                note: kept.note,
                amount: kept.note == nil ? MoneyText.price(kept.money) : MoneyText.short(kept.money)
            )
            return (reservation.made, row)
        }
        let latest = rows.sorted { $0.at > $1.at }.prefix(Self.latestCount).map(\.row)
        return DashboardView.Latest(rows: latest)
    }

    /// Returns the latest paid reservations. Many reservations are abandoned.
    private func latestSales() async throws -> [Sale] {
        let reservations = ListCursor(pageSize: 50) {
            try await platform.staffOrders.sales(.all, of: event.id, for: user, $0)
        }
        let sales = try await reservations.page(PageRequest(limit: Self.latestCount)) { $0.reservation.status == .paid }
            .items
        return try await platform.services.database.snapshot().addingOwedRefunds(to: sales)
    }

    /// Returns the full view for the initial page load.
    func view() async throws -> DashboardView {
        let totals = try await totals()
        async let giftDays = analytics.giftDays(of: event.id, for: user)
        let parts = try await parts(with: totals)
        let (days, today) = try await giftDays
        let chart = DayChart(
            "Gifts per day",
            DayWindow(days, today: today, length: Self.chartDays),
            money: \.combined,
            event.currency
        )
        let hasGifts = days.contains { $0.combinedGifts > 0 }
        return DashboardView(
            name: event.details.name,
            status: event.status == .open ? nil : event.status == .closed ? "Closed" : "Cancelled",
            unlisted: ListingNote(try await platform.events.listings(of: [event], under: platform.policy)[0]),
            figures: parts.figures,
            sales: parts.sales,
            latest: parts.latest,
            days: hasGifts ? DashboardView.DailyGifts(chart: chart, days: chart.values.reversed()) : nil
        )
    }
}

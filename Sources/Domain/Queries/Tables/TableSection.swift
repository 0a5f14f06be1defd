import DomainCore
import DomainEvents
import DomainMeetings
import DomainPayments
import KVStore

/// What the rows of an event have in common, and what is needed to find them.
struct EventSummary: Sendable {
    let id: EventID
    let organization: OrganizationID
    let name: String
    let currency: Currency
    var homes: CauseHomes
    /// The number of gifts. Read only for the tables that list them.
    var gifts = 0
    /// Whether the event's sales have paid for refunds. Read only for `tickets` and `all_sales`.
    var hasRefunds = false
    /// Whether the event's sales bear chargebacks. Read only together with ``hasRefunds``.
    var hasChargebacks = false

    init(_ event: Event) {
        id = event.id
        organization = event.organizationID
        name = event.details.name
        currency = event.currency
        homes = CauseHomes(of: event.id)
    }
}

/// The part of a table that belongs to one event or meeting, or all orders, offline gifts or offline sales, or the books.
enum TableSection: Sendable {
    case event(EventSummary)
    case meeting(MeetingID, of: EventSummary?)
    /// With the names of the organization's events.
    case orders(events: [EventID: String])
    case offlineGifts(count: Int)
    case refundsOfOfflineGifts(events: [EventID: String], giftCount: Int)
    case offlineSales(events: [EventID: String])
    case books(events: [EventID: String])

    /// The number of entries, or 0 if it is unknown.
    var expectedEntries: Int {
        switch self {
        case .event(let event): event.gifts
        case .offlineGifts(let count): count
        case .meeting, .orders, .refundsOfOfflineGifts, .offlineSales, .books: 0
        }
    }

    /// The section's share of the work, in entries. Starting a section takes about as long as reading a hundred.
    var weight: Int { 100 + expectedEntries }

    /// Returns the sections of an organization's table. The same snapshot always gives the same list.
    static func all(
        of table: QueryTable,
        _ organization: OrganizationID,
        in snapshot: Snapshot
    ) async throws -> [TableSection] {
        var events: [EventSummary] = []
        let ids = try await snapshot.eventIDs(of: organization)
        for start in stride(from: 0, to: ids.count, by: PageRequest.limits.upperBound) {
            let batch = Array(ids[start...].prefix(PageRequest.limits.upperBound))
            events += try await snapshot.requiredEvents(batch).map(EventSummary.init)
        }
        let names = Dictionary(uniqueKeysWithValues: events.map { ($0.id, $0.name) })
        func offlineGiftCount() async throws -> Int {
            try await snapshot.offlineTotals(of: ids, organization).reduce(0) { $0 + Int($1.count) }
        }
        switch table {
        case .answers: return try await meetings(of: organization, events, in: snapshot)
        case .orders, .orderMovements: return [.orders(events: names)]
        case .books: return [.books(events: names)]
        case .sales: return events.map { .event($0) } + [.offlineSales(events: names), .books(events: names)]
        case .refunds, .recurringGifts: break
        case .allRefunds:
            let offline = try await offlineGiftCount()
            return events.map { .event($0) }
                + [.refundsOfOfflineGifts(events: names, giftCount: offline), .offlineSales(events: names)]
        case .allSales:
            try await readReturns(of: &events, in: snapshot)
            return events.map { .event($0) } + [.offlineSales(events: names)]
        case .tickets: try await readReturns(of: &events, in: snapshot)
        case .movements, .gifts: try await readHomes(of: &events, in: snapshot)
        case .allGifts, .allDonations:
            try await readHomes(of: &events, in: snapshot)
            let offline = try await offlineGiftCount()
            // The totals do not count bounced gifts.
            return events.map { .event($0) }
                + (offline > 0 || table == .allDonations ? [.offlineGifts(count: offline)] : [])
        }
        return events.map { .event($0) }
    }

    private static func readHomes(of events: inout [EventSummary], in snapshot: Snapshot) async throws(TransactionError)
    {
        for (index, homes) in try await snapshot.homes(of: events.map(\.id)).enumerated() {
            events[index].homes = homes
        }
        let counters = events.flatMap { CauseAccount($0.id, $0.currency).counters(in: $0.homes).gifts }
        var counts = try await snapshot.counters(counters)[...]
        for index in events.indices {
            events[index].gifts = Int(counts.prefix(events[index].homes.count).reduce(0, +))
            counts.removeFirst(events[index].homes.count)
        }
    }

    private static func readReturns(
        of events: inout [EventSummary],
        in snapshot: Snapshot
    ) async throws(TransactionError) {
        let keys = events.flatMap { event in
            [
                EventFunds.spent(.refunded, from: .sales, of: event.id),
                EventFunds.spent(.disputed, from: .sales, of: event.id),
            ]
        }
        let amounts = try await snapshot.counters(keys)
        for index in events.indices {
            events[index].hasRefunds = amounts[2 * index] != 0
            events[index].hasChargebacks = amounts[2 * index + 1] != 0
        }
    }

    /// Meetings without an event come last.
    private static func meetings(
        of organization: OrganizationID,
        _ events: [EventSummary],
        in snapshot: Snapshot
    ) async throws(TransactionError) -> [TableSection] {
        let eventsByID = Dictionary(uniqueKeysWithValues: events.map { ($0.id, $0) })
        return try await snapshot.meetings(of: organization)
            .sorted { ($0.event?.rawValue ?? .max, $0.meeting) < ($1.event?.rawValue ?? .max, $1.meeting) }
            .map { entry in .meeting(entry.meeting, of: entry.event.flatMap { eventsByID[$0] }) }
    }
}

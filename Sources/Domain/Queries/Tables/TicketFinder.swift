import DomainCalendar
import DomainCore
import DomainLedger
import DomainTickets
import KVStore

/// Finds the tickets of an event that can have a selected row. No index lists tickets by the times of their rows.
///
/// A ticket that was admitted in a period is in that part of the event's list of scans. For a period of `at`, the
/// finder relies on two facts. Ids follow time, as ``IDWindow`` explains. And only an offline payment, which staff date
/// freely, can have a time before its order was made.
///
///     tickets by id  ────────────────────┬───────────────────────────────────────────────────▶
///       issued before the period:        │ issued since the period began:
///       those of an order that was paid  │ all, unless the event took its first order after the period
///       online since the period began    │
///                                        │
///       on either side, those of an order with an offline payment or a bounce in the period
///
/// The tickets after the period are read because a card can be settled any time after its charge, and only the order
/// has the time of the charge. Their orders are read only if they were made by the end of the period.
struct TicketFinder: Sendable {
    /// A card's part payment counts from the start of its day, so it can be charged this long after the period.
    private static let longestDay = Duration.hours(25)

    private let selection: RowSelection
    private let zone: NamedTimeZone
    private let snapshot: Snapshot
    private var scans: IDWindow
    private var orders: IDWindow
    /// Covers the orders of all tickets up to the start of ``orders``. An order's id can be above those of its tickets.
    private var earlierOrders: IDWindow
    /// The orders with an offline payment or a bounce in the period. Nil until they are needed.
    private var paidOffline: [EventID: Set<ReservationID>]?

    init(_ selection: RowSelection, _ zone: NamedTimeZone, in snapshot: Snapshot) {
        self.selection = selection
        self.zone = zone
        self.snapshot = snapshot
        let start = selection.earliestChange
        scans = IDWindow(selection.admissions)
        orders = IDWindow(TimeRange(from: start, to: selection.offlinePeriod.to?.advanced(by: Self.longestDay)))
        earlierOrders = IDWindow(TimeRange(to: start?.advanced(by: .zero - IDWindow.margin)))
    }

    /// Returns a scan of an event's tickets after an id. It has the order of a scan of all tickets, so a cursor of
    /// either scan is valid for the other.
    mutating func scan(of event: EventSummary, after: UInt64, limit: Int) async throws -> SectionScan {
        let (tickets, allAfter) =
            selection.admissions == .all ? try await sold(at: event) : (try await scanned(at: event.id), .max)
        let ids = Set(tickets.map(\.rawValue)).filter { $0 > after && $0 <= allAfter }.sorted()
        return .listed(TicketKeys.tickets(of: event.id), ids[...], thenAllAfter: allAfter, after: after, limit: limit)
    }

    /// Drops the tickets whose own records show that no row of theirs is selected, which saves reading their orders.
    func selected(among entries: [EntryPage.Entry]) throws -> [EntryPage.Entry] {
        guard orders.through < .max || selection.admissions != .all else { return entries }
        return try entries.filter { entry in
            let ticket = try Stored<Ticket>(entry.entry, at: entry.key).record
            guard selection.admissions == .all else {
                return ticket.use.map { selection.admissions.contains($0.at) } == true
            }
            return ticket.reservation.rawValue <= orders.through
                || paidOffline?[ticket.event]?.contains(ticket.reservation) == true
        }
    }

    private mutating func scanned(at event: EventID) async throws -> [TicketID] {
        let list = TicketKeys.checkIns(at: event)
        try await scans.narrow(to: [list], in: snapshot) { [snapshot] in
            try await snapshot.checkIns(listedIn: $0, at: event).map(\.at)
        }
        var tickets: [TicketID] = []
        try await snapshot.forEachPage(in: [list.newestFirst(after: scans.after, through: scans.through)]) {
            tickets += try $0.map { try TicketID(scannedIn: $0) }
        }
        return tickets
    }

    /// Returns some single tickets, and the id after which all tickets must be read.
    private mutating func sold(at event: EventSummary) async throws -> (tickets: [TicketID], allAfter: UInt64) {
        let list = TicketKeys.reservations(of: event.id)
        let times: IDWindow.Times = { [snapshot] in try await snapshot.reservations(listedIn: $0).map(\.made) }
        try await orders.narrow(to: [list], in: snapshot, times: times)
        if orders.after == 0, orders.through == .max { return ([], 0) }
        var paid = try await ordersPaidOffline(of: event)
        let page = try await snapshot.scan(list.newestFirst(after: 0, through: orders.through - 1), limit: 1)
        let hasBegun = !page.entries.isEmpty || page.next != nil
        if hasBegun, orders.after > 0 {
            try await earlierOrders.narrow(to: [list], in: snapshot, times: times)
            paid.formUnion(try await earlierOrdersPaidOnline(at: event.id))
        }
        let tickets = try await snapshot.reservations(anyHolder: paid.sorted()).flatMap(\.tickets)
        return (tickets, hasBegun ? orders.after : .max)
    }

    private func earlierOrdersPaidOnline(at event: EventID) async throws -> [ReservationID] {
        let range = LedgerKeys.entries(of: .eventSales(event)).newestFirst(after: orders.after, through: .max)
        var paid: [ReservationID] = []
        try await snapshot.forEachPage(in: [range]) { entries in
            paid += try entries.map { try Posting($0).entry }
                .filter { $0.kind == .ticketSale && $0.reference <= earlierOrders.through }
                .map { ReservationID($0.reference) }
        }
        return paid
    }

    /// Reads all of the organization's offline sales once. The books list them by the days on which they are booked,
    /// and those differ from their own days in a closed month.
    private mutating func ordersPaidOffline(of event: EventSummary) async throws -> Set<ReservationID> {
        if let paidOffline { return paidOffline[event.id] ?? [] }
        var found: [EventID: Set<ReservationID>] = [:]
        try await snapshot.forEachPage(in: [OfflineSale.keys(of: event.organization).range]) { entries in
            for sale in try entries.records(of: OfflineSale.self) where selection.includes(sale.payment, in: zone) {
                found[sale.event, default: []].insert(sale.order)
            }
        }
        paidOffline = found
        return found[event.id] ?? []
    }
}

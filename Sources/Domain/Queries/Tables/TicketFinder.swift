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
///     tickets by id  ────────────────┬────────────────────────┬─────────────────────────────▶
///       issued before the period     │ issued in the period:  │ issued after the period
///                                    │ all                    │
///
/// Before and after the period, only the tickets of some orders are read:
///
/// - those with an offline payment or a bounce in the period;
/// - those whose card was charged in the period, and settled later;
/// - those that the ledger shows as paid in the period, such as an earlier invoice;
/// - those that were made in the period, and have got their tickets later.
struct TicketFinder: Sendable {
    /// A card's part payment counts from the start of its day, so it can be charged this long after the period.
    private static let longestDay = Duration.hours(25)
    private static let offlineSalesPerRead = 1_000

    private let selection: RowSelection
    private let zone: NamedTimeZone
    private let snapshot: Snapshot
    private var scans: IDWindow
    private var orders: IDWindow
    /// Covers the orders of all tickets up to the start of ``orders``. An order's id can be above those of its tickets.
    private var earlierOrders: IDWindow
    /// The times at which a card can have been charged for a selected row.
    private let charges: TimeRange
    /// The orders with an offline payment or a bounce in the period. Nil until they are needed.
    private var paidOffline: [EventID: Set<ReservationID>]?

    init(_ selection: RowSelection, _ zone: NamedTimeZone, in snapshot: Snapshot) {
        self.selection = selection
        self.zone = zone
        self.snapshot = snapshot
        let start = selection.earliestChange
        scans = IDWindow(selection.admissions)
        let end = selection.offlinePeriod.to?.advanced(by: Self.longestDay)
        charges = TimeRange(from: selection.offlinePeriod.from, to: end)
        orders = IDWindow(TimeRange(from: start, to: end))
        earlierOrders = IDWindow(TimeRange(to: start?.advanced(by: .zero - IDWindow.margin)))
    }

    /// Returns a scan of an event's tickets after an id. It has the order of a scan of all tickets, so a cursor of
    /// either scan is valid for the other.
    mutating func scan(of event: EventSummary, after: UInt64, limit: Int) async throws -> SectionScan {
        let list = TicketKeys.tickets(of: event.id)
        func listed(_ ids: [UInt64], after start: UInt64) -> SectionScan {
            .listed(ListedScan(ids, after: max(after, start), limit: limit) { list.appending($0) })
        }
        guard selection.admissions == .all else {
            return listed(try await scanned(at: event.id).map(\.rawValue), after: 0)
        }
        let single = try await ticketsOutsidePeriod(of: event).map(\.rawValue)
        let period = SectionScan.forward(list, after: max(after, orders.after), through: orders.through, limit: limit)
        return .joined(
            listed(single.filter { $0 <= orders.after }, after: 0),
            then: .joined(period, then: listed(single, after: max(orders.after, orders.through)))
        )
    }

    /// Returns a scan of an organization's offline payments for tickets after an id. It has those of the period, or of
    /// all times until their index is built.
    ///
    /// - Parameter events: Nil for all events.
    func offlineSales(
        of organization: OrganizationID,
        at events: [EventID]?,
        after: UInt64,
        limit: Int
    ) async throws -> SectionScan {
        let list = OfflineSale.keys(of: organization)
        var ids: Set<ReservationID>?
        if selection.offlinePeriod != .all {
            ids = try await snapshot.offlineSaleIDs(of: organization, on: selection.offlinePeriod.days(in: zone))
        }
        if let events, ids?.isEmpty != true {
            let range = (ids?.min()?.rawValue ?? 0)...(ids?.max()?.rawValue ?? .max)
            let ofEvents = try await snapshot.offlineSaleIDs(of: organization, at: events, in: range)
            ids = ids?.intersection(ofEvents) ?? ofEvents
        }
        guard let ids else { return .reversed(OldestFirstScan([list], after: after, entries: limit)) }
        return .listed(ListedScan(ids.map(\.rawValue), after: after, limit: limit) { list.appendingNewestFirst($0) })
    }

    /// Drops the tickets that were not admitted in the period, which saves reading their orders.
    func selected(among entries: [EntryPage.Entry]) throws -> [EntryPage.Entry] {
        guard selection.admissions != .all else { return entries }
        return try entries.filter { entry in
            let ticket = try Stored<Ticket>(entry.entry, at: entry.key).record
            return ticket.use.map { selection.admissions.contains($0.at) } == true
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

    /// Narrows ``orders`` for an event, and returns the tickets outside that window that can have a selected row. The
    /// result has some tickets inside the window too.
    private mutating func ticketsOutsidePeriod(of event: EventSummary) async throws -> [TicketID] {
        let list = TicketKeys.reservations(of: event.id)
        let times: IDWindow.Times = { [snapshot] in try await snapshot.reservations(listedIn: $0).map(\.made) }
        try await orders.narrow(to: [list], in: snapshot, times: times)
        if orders.after == 0, orders.through == .max { return [] }
        var paid = try await ordersPaidOffline(of: event)
        var issuedLater: [TicketID] = []
        let page = try await snapshot.scan(list.newestFirst(after: 0, through: orders.through - 1), limit: 1)
        if !page.entries.isEmpty || page.next != nil {
            try await earlierOrders.narrow(to: [list], in: snapshot, times: times)
            paid.formUnion(try await ordersPaidOnline(at: event.id))
            issuedLater = try await ticketsIssuedLater(forOrdersIn: list)
        }
        return try await snapshot.reservations(anyHolder: paid.sorted()).flatMap(\.tickets) + issuedLater
    }

    /// Returns the orders whose card was charged in the period and settled later, and the earlier orders that were paid
    /// in it.
    private func ordersPaidOnline(at event: EventID) async throws -> Set<ReservationID> {
        let charged = try await snapshot.reservationIDs(of: event, chargedIn: charges.bounds)
        var paid = charged ?? []
        guard orders.after > 0 else { return paid }
        // Until the charges are indexed, any later entry can be the settlement of a charge in the period.
        let last = charged == nil ? .max : orders.through
        let range = LedgerKeys.entries(of: .eventSales(event)).newestFirst(after: orders.after, through: last)
        try await snapshot.forEachPage(in: [range]) { entries in
            let earlier = try entries.map { try Posting($0).entry }
                .filter { $0.kind == .ticketSale && $0.reference <= earlierOrders.through }
            paid.formUnion(earlier.map { ReservationID($0.reference) })
        }
        return paid
    }

    /// Returns the tickets after the window of the orders inside it. A held order gets its tickets when it is paid.
    private func ticketsIssuedLater(forOrdersIn list: DomainKey) async throws -> [TicketID] {
        guard orders.through < .max else { return [] }
        var tickets: [TicketID] = []
        try await snapshot.forEachPage(in: [list.newestFirst(after: orders.after, through: orders.through)]) {
            let issued = try await snapshot.reservations(listedIn: $0).flatMap(\.tickets)
            tickets += issued.filter { $0.rawValue > orders.through }
        }
        return tickets
    }

    /// If all events are selected, this reads the period's offline payments once for all of them.
    private mutating func ordersPaidOffline(of event: EventSummary) async throws -> Set<ReservationID> {
        if let paidOffline { return paidOffline[event.id] ?? [] }
        var found: [EventID: Set<ReservationID>] = [:]
        let events = selection.includesAllEvents ? nil : [event.id]
        var scan = try await offlineSales(of: event.organization, at: events, after: 0, limit: Self.offlineSalesPerRead)
        while !scan.isAtEnd {
            let sales = try await scan.next(in: snapshot).records(of: OfflineSale.self)
            for sale in sales where selection.includes(sale.payment, in: zone) {
                found[sale.event, default: []].insert(sale.order)
            }
        }
        if events == nil { paidOffline = found }
        return found[event.id] ?? []
    }
}

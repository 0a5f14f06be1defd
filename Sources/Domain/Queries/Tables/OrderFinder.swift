import DomainCore
import DomainDispatch
import KVStore

/// Finds the orders of an organization that can have a selected row.
///
///     orders by id  ─────────────────────────┬──────────────────────────┬──────────────────▶
///       accepted before the period:          │ accepted in the period:  │ accepted later:
///       in `order_movements`, those with an  │ all, or those of the     │ none
///       invoice, a credit note or a          │ selected events          │
///       chargeback in the period             │                          │
struct OrderFinder: Sendable {
    private let organization: OrganizationID
    private let selection: RowSelection
    private let snapshot: Snapshot

    init(_ selection: RowSelection, of organization: OrganizationID, in snapshot: Snapshot) {
        self.organization = organization
        self.selection = selection
        self.snapshot = snapshot
    }

    /// Returns a scan of the orders after an id. It has the order of a scan of all orders, so a cursor of either scan
    /// is valid for the other.
    ///
    /// - Parameter events: The names of the organization's events.
    func scan(of table: QueryTable, events: [EventID: String], after: UInt64, limit: Int) async throws -> SectionScan {
        let all = OrderKeys.orders(of: organization)
        var lists = [all]
        if let selected = selection.events(among: events), try await snapshot.isReadable(Order.byEvent) {
            lists = selected.map { OrderKeys.orders(of: organization, at: $0) }
        }
        if lists.isEmpty { return .end }
        var window = IDWindow(selection.period)
        try await window.narrow(to: lists, in: snapshot) { try await snapshot.orders(listedIn: $0).map(\.acceptedAt) }
        func accepted(after start: UInt64) -> SectionScan {
            .reversed(OldestFirstScan(lists, after: max(after, start), through: window.through, entries: limit))
        }
        guard table == .orderMovements, after < window.after else { return accepted(after: window.after) }
        guard let moved = try await ordersPaidOrReturned() else { return accepted(after: 0) }
        let earlier = moved.map(\.rawValue).filter { $0 <= window.after }
        return .joined(
            .listed(ListedScan(earlier, after: after, limit: limit) { all.appendingNewestFirst($0) }),
            then: accepted(after: window.after)
        )
    }

    /// Returns the orders that were paid or returned in the period or close to it, or nil until the list of chargebacks
    /// is built.
    private func ordersPaidOrReturned() async throws -> Set<OrderID>? {
        // The margin also covers the seller's time zone, in whose years the invoices are numbered.
        let times = selection.period.widened(by: IDWindow.margin).bounds
        guard var orders = try await snapshot.orderIDs(of: organization, chargedBackIn: times) else { return nil }
        let latest = min(times.upperBound, snapshot.timestamp.instant.advanced(by: IDWindow.margin))
        for year in stride(from: min(times.lowerBound, latest).utcDay.year, through: latest.utcDay.year, by: 1) {
            // The numbers of a year's invoices and credit notes follow time, as ids do.
            let list = Invoice.list(of: organization, year: year)
            var numbers = IDWindow(selection.period)
            try await numbers.narrow(to: [list], in: snapshot) { try $0.records(of: Invoice.self).map(\.issuedAt) }
            try await snapshot.forEachPage(in: [list.newestFirst(after: numbers.after, through: numbers.through)]) {
                orders.formUnion(try $0.records(of: Invoice.self).map(\.order))
            }
        }
        return orders
    }
}

import DomainCore
import DomainDonors
import DomainEvents
import KVStore

/// Reads the money for the ``BankBook``s of one snapshot. They share one read of the sales, invoices, deposits and
/// promises, if the book with the earliest days is made first.
final class BankReader {
    let organization: OrganizationID
    let snapshot: Snapshot
    private let context: DonorContext
    private var provided: (query: MoneyQuery, items: [MoneyItem])?

    init(of organization: OrganizationID, in snapshot: Snapshot, _ context: DonorContext) {
        self.organization = organization
        self.snapshot = snapshot
        self.context = context
    }

    /// Returns the money that has moved on some days, and all money that is due. Later movements may be included.
    ///
    /// - Parameter amounts: A gift that was received elsewhere is read only if it has one of these amounts.
    func items(on days: ClosedRange<CalendarDate>, amounts: Set<Int64>) async throws -> [MoneyItem] {
        let since = days.lowerBound
        let (earlier, shared) = try await providedMoney(since: since)
        let query = query(since: since, events: earlier.events)
        let keeper = context.bankKeeper
        var items =
            try await keeper?.bankMoney(matching: query, through: days.upperBound, amounts: amounts, in: snapshot) ?? []
        items += shared.filter { $0.payment?.hasMoved(since: since) ?? true }
        let ids = Set(items.map(\.id))
        items.removeAll { $0.id.kind == .deposit && $0.date < since && ids.isDisjoint(with: $0.contents) }
        return items
    }

    private func providedMoney(since day: CalendarDate) async throws -> (query: MoneyQuery, items: [MoneyItem]) {
        if let provided, provided.query.since <= day { return provided }
        let query = query(since: day, events: try await snapshot.eventIDs(of: organization).reversed())
        var items: [MoneyItem] = []
        for provider in context.moneyProviders { items += try await provider.money(matching: query, in: snapshot) }
        provided = (query, items)
        return (query, items)
    }

    private func query(since day: CalendarDate, events: [EventID]) -> MoneyQuery {
        MoneyQuery(organization: organization, events: events, since: day, includesUndeposited: false)
    }
}

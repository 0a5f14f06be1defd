package import DomainCore
import DomainLedger
import KVStore

extension EventDetails {
    /// The end or, without one, the start.
    var statedDate: Instant? { ends ?? starts }
}

/// Keeps the latest date that ticket buyers were given, because organizers can later edit an event's dates. A payout of
/// sales before that date needs an administrator's override.
extension Event {
    /// The later of the event's current date and its ``withdrawnDate``.
    package var announcedDate: Instant? { [details.statedDate, withdrawnDate].compactMap(\.self).max() }

    /// Sets ``withdrawnDate`` if an edit makes the date earlier or removes it. Before the first sale, this does
    /// nothing.
    mutating func keepAnnouncedDate(of old: Event, in txn: Transaction) async throws(TransactionError) {
        guard let date = old.announcedDate, announcedDate.map({ $0 < date }) ?? true else { return }
        let sales = LedgerAccount.eventSales(id)
        let isBeingPaid = try await !txn.holds(at: sales).isEmpty()
        let wasPaid = try await !txn.allEntries(under: LedgerKeys.entries(of: sales)).isEmpty()
        if wasPaid || isBeingPaid { withdrawnDate = date }
    }
}

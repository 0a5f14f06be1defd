package import DomainCore
import DomainLedger
import KVStore

extension EventDetails {
    /// The end or, without one, the start.
    var statedDate: Instant? { ends ?? starts }
}

/// Organizers can edit an event's dates, so the current ones do not say what its buyers were told.
extension Event {
    /// The latest date that a buyer was told.
    package var announcedDate: Instant? { [details.statedDate, withdrawnDate].compactMap(\.self).max() }

    /// Remembers a date that an edit takes back. Before the first sale, dates can be corrected freely.
    mutating func keepAnnouncedDate(of old: Event, in txn: Transaction) async throws(TransactionError) {
        guard txn.level >= .payoutRisks, let date = old.announcedDate, announcedDate.map({ $0 < date }) ?? true else {
            return
        }
        let sales = LedgerAccount.eventSales(id)
        let isBeingPaid = try await !txn.holds(at: sales).collect(limit: 1).items.isEmpty
        let wasPaid = try await !txn.allEntries(under: LedgerKeys.entries(of: sales)).collect(limit: 1).items.isEmpty
        if wasPaid || isBeingPaid { withdrawnDate = date }
    }
}

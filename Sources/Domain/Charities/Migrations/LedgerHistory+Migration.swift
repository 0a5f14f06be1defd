import DomainCore
import DomainDonors
import DomainEvents
import KVStore

extension LedgerHistory {
    /// Stores the segments, so that the first reader of a long history need not scan it.
    static let scan = BackfillScan(.offlineSums, over: Event.table) { rows, _, database in
        for row in rows {
            let event = try Stored<Event>(row.entry, at: row.key).record
            for history in try await all(event.ledgerAccounts, of: [event], in: database.snapshot()) {
                try await history.store(in: database, timeout: .seconds(5))
            }
        }
    }
}

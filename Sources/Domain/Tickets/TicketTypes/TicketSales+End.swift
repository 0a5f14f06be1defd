package import DomainCore
import DomainEvents
package import KVStore

extension Transaction {
    /// Returns the time at which an event's sales end, for the ticket types that have no end of their own.
    ///
    /// Earlier releases store only an event's explicit end, and their verification rejects any other value. An end that
    /// is derived from the event's start is therefore stored only once the cluster is upgraded.
    func endOfSales(of event: Event) async throws(TransactionError) -> Instant? {
        guard event.details.ends == nil, event.details.starts != nil else { return event.details.ends }
        return try await maintains(Event.indexBackfill) ? event.details.overAt : nil
    }
}

extension Database {
    /// Stores the derived end of sales for an event that an earlier release created with a start and no end. It is safe
    /// to repeat.
    package func backfillEndOfSales(of id: EventID) async throws {
        _ = try await transact { txn in
            let key = TicketKeys.sales(of: id)
            guard var sales = try await txn.record(TicketSales.self, at: key)?.record, sales.ends == nil,
                let event = try await txn.event(id),
                let ends = try await txn.endOfSales(of: event)
            else { return }
            sales.ends = ends
            txn.put(sales, at: key)
        }
    }
}

package import DomainCore
internal import DomainEvents
package import KVStore

extension Transaction {
    /// Returns when an event's sales end, unless a ticket type has its own end.
    ///
    /// Earlier releases store only an explicit end, and verify that. The end that follows from a start is therefore
    /// stored only once the cluster is upgraded.
    func endOfSales(of event: Event) async throws(TransactionError) -> Instant? {
        guard event.details.ends == nil, event.details.starts != nil else { return event.details.ends }
        return try await maintains(Event.indexBackfill) ? event.details.overAt : nil
    }
}

extension Database {
    /// Gives the sales of an event from an earlier release the end that follows from its start. It is safe to repeat.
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

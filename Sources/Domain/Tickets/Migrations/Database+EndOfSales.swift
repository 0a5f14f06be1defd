package import DomainCore
import DomainEvents
package import KVStore

extension Database {
    /// Stores the end of sales for an event with a start and no end, which had none below level 3. Idempotent.
    package func backfillEndOfSales(of id: EventID) async throws {
        _ = try await transact { txn in
            let key = TicketKeys.sales(of: id)
            guard var sales = try await txn.record(TicketSales.self, at: key)?.record, sales.ends == nil,
                let ends = try await txn.event(id)?.details.overAt
            else { return }
            sales.ends = ends
            txn.put(sales, at: key)
        }
    }
}

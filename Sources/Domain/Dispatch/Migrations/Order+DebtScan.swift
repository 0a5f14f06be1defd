import DomainCore
import KVStore

extension Order {
    /// Tracks the debts that were stored below level 7, which brings back those that were archived.
    static let debtScan = BackfillScan(Backfill("unpaid-orders", since: 7), over: table) { rows, _, database in
        for row in rows {
            let seen = try Stored<Order>(row.entry, at: row.key).record
            guard seen.isDebt, seen.reminder == nil else { continue }
            _ = try await database.transact { txn in
                guard let old = try await txn.order(seen.id)?.record else { return }
                var order = old
                order.trackDebt(at: try await txn.now())
                try await txn.save(order, replacing: old)
            }
        }
    }
}

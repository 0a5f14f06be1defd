package import DomainCore
import KVStore

extension Backfill {
    /// Records the gateway's payouts, and lists the balance entries by their source.
    static let gatewayPayouts = Backfill("gateway-payouts", since: 4)
    /// Lists the balance entries of charges by their intent.
    static let chargeIntents = Backfill("charge-intents", since: 5)
    /// Lists the entries that the site's charity has to book, and finds the time of the ledger's first payment.
    static let accountMovements = Backfill("account-movements", since: 5)
    /// Lists the entries whose sums the site's charity has to book.
    static let accountSums = Backfill("account-sums", since: 6)
    /// Records the money of orders for the books of the site's charity, and counts the tax of each seller.
    package static let orderMovements = Backfill("order-movements", since: 7)
}

extension GatewayPayout {
    /// Records the payouts of earlier balance entries. A payout's entry is booked when it is first written, so it
    /// cannot change during the scan.
    static let backfillScan = BackfillScan(.gatewayPayouts, over: BalanceEntry.table) { rows, _, database in
        for row in rows {
            let entry = try Stored<BalanceEntry>(row.entry, at: row.key).record
            if entry.kind == .payout { _ = try await database.transact { try await note(entry, in: $0) } }
        }
    }
}

extension ReconciliationProgress {
    static let beginScan = BackfillScan(.accountMovements, over: BalanceEntry.table) { rows, _, database in
        let entries = try rows.map { try Stored<BalanceEntry>($0.entry, at: $0.key).record }
        _ = try await database.transact { txn in
            guard let old = try await txn.record(Self.self, at: ReconciliationKeys.progress)?.record else { return }
            var progress = old
            for entry in entries { progress.noteBegin(entry) }
            if progress != old { txn.put(progress, at: ReconciliationKeys.progress) }
        }
    }
}

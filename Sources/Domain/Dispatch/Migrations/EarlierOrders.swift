import DomainCore
import DomainPayments
import KVStore

/// Derives from the orders stored below level 4 what a new order records itself: that its associate has accepted the
/// engagement, and that they may be in debt.
enum EarlierOrders {
    private static let backfill = Backfill("associate-consent-and-debts", since: 4)

    static let scan = BackfillScan(backfill, over: Order.table) { rows, snapshot, database in
        // Only fields that never change are used, so the snapshot's orders will do.
        for row in rows {
            let order = try Stored<Order>(row.entry, at: row.key).record
            let user = order.associate
            let currency = order.terms.currency
            if try await snapshot.associateBalance(of: user, in: currency) < 0 {
                _ = try await database.transact { try await $0.listDebtor(associate: user, currency) }
            }
            guard try await lacksConsent(order, snapshot) else { continue }
            _ = try await database.transact { txn in
                if try await lacksConsent(order, txn) {
                    try await txn.acceptEngagement(of: user, in: order.organization)
                }
            }
        }
    }

    /// An order does not show consent to an engagement that began after it.
    private static func lacksConsent(_ order: Order, _ view: some RecordView) async throws -> Bool {
        guard let found = try await view.engagement(of: order.associate, in: order.organization) else { return false }
        return !found.isAccepted && found.createdAt <= order.acceptedAt
    }
}

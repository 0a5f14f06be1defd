package import DomainCore
package import DomainLedger
import DomainPayments
package import KVStore

/// A ledger entry of an associate's account, with the order that it belongs to.
package struct AssociateEntry: Hashable, Sendable {
    package let posting: Posting
    /// Nil for a payout, a repayment or a write-off.
    package let order: OrderID?
    package let serviceName: String?
}

/// An associate's balance is the sum of their entries and their holds.
extension Snapshot {
    /// Returns the posted entries, newest first.
    package func associateEntries(of user: UserID, _ page: PageRequest) async throws -> Page<AssociateEntry> {
        let postings = try await entries(of: .associate(user), page)
        let parts = postings.items.compactMap { posting in
            OrderPart(posting.entry, of: .associate(user)).map { (transfer: posting.transfer, part: $0) }
        }
        let ids = try await orderIDs(of: parts.map(\.part)).map { OrderID($0) }
        let ordersByTransfer = Dictionary(uniqueKeysWithValues: zip(parts.map(\.transfer), ids))
        let orders: [Stored<Order>] = try await records(at: Set(ids).sorted().map(OrderKeys.order))
        let names = Dictionary(uniqueKeysWithValues: orders.map { ($0.record.id, $0.record.terms.serviceName) })
        return postings.map { posting in
            let order = ordersByTransfer[posting.transfer]
            return AssociateEntry(posting: posting, order: order, serviceName: order.flatMap { names[$0] })
        }
    }

    /// Returns the debits of open payouts and of pending card refunds, oldest first.
    package func associateHolds(of user: UserID) async throws(TransactionError) -> [Stored<LedgerEntry>] {
        try await holds(at: .associate(user)).collect()
    }
}

extension AssociateEntry {
    /// Returns the ranges whose change feeds report every change of an associate's balance.
    package static func changeRanges(of user: UserID) -> (entries: KeyRange, holds: KeyRange) {
        (LedgerKeys.entries(of: .associate(user)).range, LedgerKeys.holds(at: .associate(user)).range)
    }
}

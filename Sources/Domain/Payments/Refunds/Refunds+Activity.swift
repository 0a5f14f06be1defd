import DomainAccounts
import DomainCore
import DomainEvents
import KVStore

extension Refunds {
    /// Adds a refund to the activity log of each organization that funds it. If the payer has requested the refund, it
    /// is logged only for the events that the payer may organize.
    func recordActivity(of order: RefundOrder, _ id: RefundID, by user: UserID, in txn: Transaction) async throws {
        // Write one entry for each organization, not for each share, because a refund may have a hundred shares.
        var entries: [(event: Event, isGift: Bool, amount: Int64, hasOneEvent: Bool)] = []
        for share in order.shares {
            guard let event = try await txn.event(share.event) else {
                continue
            }
            if user == order.payer, try await !organizers.mayOrganize(user, event, in: txn) { continue }
            if let index = entries.firstIndex(where: { $0.event.organizationID == event.organizationID }) {
                entries[index].amount += share.amount
                entries[index].hasOneEvent = false
            } else {
                entries.append((event, share.purse == .gifts, share.amount, true))
            }
        }
        for entry in entries {
            try await services.recordActivity(
                entry.isGift ? .giftRefunded : .ticketsRefunded,
                by: user,
                for: entry.event.organizationID,
                event: entry.hasOneEvent ? entry.event.id : nil,
                subject: id.rawValue,
                amount: Money(entry.amount, order.currency),
                in: txn
            )
        }
    }
}

extension ActivityAction {
    fileprivate static let giftRefunded = ActivityAction("gift-refunded", "refunded a gift")
    fileprivate static let ticketsRefunded = ActivityAction("tickets-refunded", "refunded tickets")
}

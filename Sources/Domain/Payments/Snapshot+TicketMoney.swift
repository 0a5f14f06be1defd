package import DomainCore
package import DomainEvents
import DomainLedger
package import KVStore

extension Snapshot {
    /// Returns each event's income from tickets that were paid by card or from a wallet, after refunds and chargebacks,
    /// and before fees and payouts. Reads in one round trip.
    package func ticketMoney(of events: [Event]) async throws(TransactionError) -> [EventID: Money] {
        let uses: [EventFunds.Use] = [.paidOut, .fees, .debtSettled]
        let keys = events.flatMap { event in
            [LedgerKeys.balance(of: .eventSales(event.id), event.currency)]
                + uses.map { EventFunds.spent($0, from: .sales, of: event.id) }
        }
        let amounts = try await counters(keys)
        let width = uses.count + 1
        var found: [EventID: Money] = [:]
        for (index, event) in events.enumerated() {
            found[event.id] = Money(amounts[(index * width)...].prefix(width).reduce(0, +), event.currency)
        }
        return found
    }
}

import DomainCore
import DomainEvents
import DomainLedger
import KVStore

/// An event for which the platform has advanced money that it has not recovered. The risk checks of payouts and of
/// refunds to cards start from these events.
struct EventShortfall: Sendable {
    let event: EventID
    let organization: OrganizationID
    /// The current debt. It is zero if the whole debt was written off.
    let debt: Money
    /// Whether the debt and the write-offs exceed the fees that the event has borne. If they do not, payments backed
    /// all of the event's refunds.
    let exceedsFees: Bool
}

extension Snapshot {
    /// Returns the events that have a debt or a write-off, oldest first.
    func eventShortfalls() async throws(TransactionError) -> [EventShortfall] {
        let listed = try await allRecords(DebtAccount.self, under: DebtKeys.eventDebtors).map(\.record)
        // The list keeps repaid debts. Only these two counters can be negative, so two batched reads rule most events
        // out.
        let gifts = try await counters(listed.map { LedgerKeys.balance(of: $0.debtor.account(.gifts), $0.currency) })
        let sales = try await counters(listed.map { LedgerKeys.balance(of: $0.debtor.account(.sales), $0.currency) })
        let writeOffKeys = listed.map(DebtKeys.writeOffs)
        var shortfalls: [EventShortfall] = []
        for (index, entry) in try await entries(at: writeOffKeys).enumerated() {
            var writtenOff: Int64 = 0
            if let entry {
                let items = try Stored<WriteOffs>(entry, at: writeOffKeys[index].bytes).record.items
                writtenOff = items.reduce(0) { $0 + $1.amount }
            }
            let isWrittenOff = writtenOff > 0
            guard isWrittenOff || min(gifts[index], sales[index]) < 0, let id = listed[index].debtor.event else {
                continue
            }
            let event = try await requiredEvent(id)
            let debt = Money(try await debt(of: event), event.currency)
            guard isWrittenOff || debt.amount > 0 else { continue }
            let exceedsFees = try await debt.amount + writtenOff > fees(of: id).values.reduce(0, +)
            shortfalls.append(
                EventShortfall(event: id, organization: event.organizationID, debt: debt, exceedsFees: exceedsFees)
            )
        }
        return shortfalls
    }
}

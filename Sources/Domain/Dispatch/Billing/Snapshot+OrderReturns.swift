package import DomainCore
package import KVStore

extension Snapshot {
    /// Returns an order's credit notes, oldest first.
    package func creditNotes(of order: Order) async throws(TransactionError) -> [Invoice] {
        if order.billing.credited == OrderBill(order.bill.currency) { return [] }
        let entries = try await allRecords(InvoiceEntry.self, under: BillingKeys.creditNotes(of: order.id))
        let notes: [Stored<Invoice>] = try await records(at: entries.map(\.record.invoiceKey))
        return notes.map(\.record).sorted { ($0.issuedAt, $0.id) < ($1.issuedAt, $1.id) }
    }

    /// Returns the times at which the amount that is charged back has changed, for the orders that have any. Only an
    /// order's history shows a dispute that was won.
    package func chargebackTimes(of orders: [Order]) async throws -> [OrderID: [Instant]] {
        let paidByCard = orders.filter { $0.billing.invoice != nil && $0.billing.payment?.method == .card }
        var times: [OrderID: [Instant]] = [:]
        try await forEachPage(in: paidByCard.map { OrderKeys.history(of: $0.id).range }) { entries in
            for item in entries {
                let change = try Stored<OrderHistoryEntry>(item.entry, at: item.key).record
                guard change.event == .disputeChanged,
                    let order = paidByCard.first(where: { item.key.starts(with: OrderKeys.history(of: $0.id).bytes) })
                else { continue }
                times[order.id, default: []].append(change.at)
            }
        }
        return times
    }

    /// Returns a seller's orders that have one of ``chargebackTimes(of:)`` in a period, or nil until their list is built.
    package func orderIDs(
        of seller: OrganizationID,
        chargedBackIn period: ClosedRange<Instant>
    ) async throws -> Set<OrderID>? {
        guard try await state(of: OrderChargebacks.backfill) == .readable else { return nil }
        let first = OrderChargebacks.list(at: period.lowerBound, of: seller)
        let last = OrderChargebacks.list(at: period.upperBound, of: seller)
        var ids: Set<OrderID> = []
        try await forEachPage(in: [KeyRange(first.bytes, last.range.upper)]) { entries in
            ids.formUnion(try entries.map { try OrderChargebacks.order(listedIn: ScannedEntry($0)) })
        }
        return ids
    }
}

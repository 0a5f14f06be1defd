package import DomainCore
package import KVStore

/// Batched reads of the money that events have paid back.
extension Snapshot {
    /// Returns the refunds that entries under ``RefundKeys/refunds(of:)`` refer to, in order.
    package func refunds(listedIn listed: [EntryPage.Entry]) async throws(TransactionError) -> [Refund] {
        let keys = try listed.map { item throws(TransactionError) in
            let entry = try Stored<EventRefund>(item.entry, at: item.key).record
            return RefundKeys.refund(entry.refund, of: entry.payer)
        }
        var refunds: [Refund] = []
        for (key, entry) in zip(keys, try await entries(at: keys)) {
            guard let entry else { throw .unreadable("a refund is listed that does not exist") }
            refunds.append(try Stored<Refund>(entry, at: key.bytes).record)
        }
        return refunds
    }

    /// Returns the refunds of a purpose, newest first. The search ends once they add up to `sum`.
    func refunds(
        of purpose: Payment.Purpose,
        paidBy payment: PaymentID?,
        payer: UserID,
        sum: Int64
    ) async throws(TransactionError) -> [Refund] {
        var missing = sum
        var found = [Refund]()
        var all = refunds(to: payer)
        while missing > 0, let page = try await all.nextPage() {
            for refund in page.items.map(\.record) where refund.purpose == purpose && refund.payment == payment {
                if !refund.isResend { missing -= refund.money.amount }
                found.append(refund)
            }
        }
        return found
    }

    /// Returns the amount that the payer's bank has taken back of each event's gift, even if the platform bore the
    /// loss.
    package func giftChargebacks(of payment: Payment) async throws(TransactionError) -> [EventID: Int64] {
        var amounts: [EventID: Int64] = [:]
        for share in try await disputes(of: payment).flatMap(\.shares) where share.purse == .gifts {
            if let event = share.event { amounts[event, default: 0] += share.amount }
        }
        return amounts
    }

    /// Returns the amount that a fund currently bears of each payment's chargebacks. Undisputed payments are omitted.
    package func chargebacks(
        of payments: [(id: PaymentID, payer: UserID)],
        borneBy event: EventID,
        from fund: Fund
    ) async throws(TransactionError) -> [PaymentID: Int64] {
        var amounts: [PaymentID: Int64] = [:]
        for payment in try await self.payments(payments).map(\.record) where payment.disputed != 0 {
            let shares = try await disputes(of: payment).flatMap(\.shares)
            amounts[payment.id] = shares.filter { $0.isOf(event, fund) && !$0.isLoss }.reduce(0) { $0 + $1.amount }
        }
        return amounts
    }
}

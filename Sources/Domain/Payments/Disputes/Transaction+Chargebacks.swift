package import DomainCore
package import KVStore

extension Transaction {
    /// Returns the parts of a payment's chargebacks that events' gifts bear, and whether each is final.
    package func chargebacks(
        of payment: Payment
    ) async throws(TransactionError) -> [(event: EventID, amount: Int64, isLost: Bool)] {
        let disputes = try await allRecords(Dispute.self, under: DisputeKeys.disputes(of: payment.id, payment.payer))
        return disputes.flatMap { dispute in
            dispute.record.shares.filter { !$0.isLoss && $0.purse == .gifts }.compactMap { share in
                share.event.map { (event: $0, amount: share.amount, isLost: dispute.record.isLost) }
            }
        }
    }
}

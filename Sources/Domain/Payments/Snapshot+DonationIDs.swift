import DomainCore
package import KVStore

extension Snapshot {
    /// Returns the id of the donation that a payment pays or a refund returns, if the number is the id of either.
    package func donationID(ofPaymentOrRefund id: UInt64) async throws(TransactionError) -> UInt64? {
        let keys = [PaymentKeys.payer(of: PaymentID(id)), RefundKeys.payer(of: RefundID(id))]
        let payers: [PayerOf?] = try await optionalRecords(at: keys)
        if let payer = payers[0]?.payer { return try await payment(PaymentID(id), of: payer)?.record.donationID }
        guard let payer = payers[1]?.payer, let purpose = try await refund(RefundID(id), of: payer)?.record.purpose
        else { return nil }
        return purpose.kind == .donation ? purpose.id : nil
    }
}

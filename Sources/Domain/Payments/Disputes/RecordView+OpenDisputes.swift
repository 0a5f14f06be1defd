package import DomainCore
package import KVStore

extension RecordView {
    /// Returns the payments of a payer that are charged back while the bank has not decided.
    package func openlyDisputedPayments(of payer: UserID) async throws(TransactionError) -> [Payment] {
        let prefix = DomainKey(.disputes, in: Bucket(of: payer)).appending(payer)
        var payments: [Payment] = []
        for dispute in try await allRecords(Dispute.self, under: prefix) where dispute.record.isOpen {
            if payments.contains(where: { $0.id == dispute.record.payment }) { continue }
            if let found = try await payment(dispute.record.payment, of: payer) { payments.append(found.record) }
        }
        return payments
    }
}

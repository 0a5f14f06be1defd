import DomainCore
import DomainLedger
import KVStore

/// All guests who type the same email address share one account. Each amount in it belongs to one payment.
extension RecordView {
    /// Returns the amount that is still owed to a guest for one payment.
    ///
    /// An admin's repayment names no payment, so it counts against every earlier refund. In case of doubt, the platform
    /// therefore bears the cost, and never another guest.
    func liability(for payment: Payment) async throws(TransactionError) -> Int64 {
        let wallet = LedgerAccount.wallet(payment.payer)
        let currency = payment.money.currency
        let balance = try await balance(of: wallet, currency)
        guard balance > 0 else { return 0 }
        let refunds = try await allRecords(Refund.self, under: RefundKeys.refunds(to: payment.payer))
        let own = Set(refunds.map(\.record).filter { $0.payment == payment.id }.map(\.id.rawValue))
        let entries = try await allRecords(LedgerEntry.self, under: LedgerKeys.entries(of: wallet))
        var owed: Int64 = 0
        for entry in entries.sorted(by: { $0.version < $1.version }).map(\.record)
        where entry.kind == .refund && entry.money.currency == currency {
            if case .platform(.bank, _) = entry.counterpart {
                owed = max(0, owed + entry.money.amount)
            } else if own.contains(entry.reference) {
                owed += entry.money.amount
            }
        }
        // A chargeback or an external refund has already taken this much out of the guest's account.
        let taken = payment.reclaimed - (payment.repayment.writtenOff ?? 0)
        return min(balance, max(0, owed - taken))
    }
}

extension Transaction {
    /// Writes off an amount for a guest. The payer need not own the email address, so the address must not carry a
    /// debt.
    func writeOff(_ amount: Int64, ofGuest account: DebtAccount, as id: TransferID) async throws(TransactionError) {
        let now = try await now()
        let key = DebtKeys.writeOffs(of: account)
        let part = DebtSettlement.Part(.gifts, amount, as: id)
        try await DebtSettlement(.writeOff, of: account, [part], made: now, reason: "Guests carry no debts.")
            .post(in: self)
        var writeOffs = try await record(WriteOffs.self, at: key)?.record ?? WriteOffs()
        writeOffs.add(amount, at: now)
        put(writeOffs, at: key)
    }
}

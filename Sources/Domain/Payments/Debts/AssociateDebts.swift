package import DomainCore
import DomainLedger
package import KVStore

extension Debts {
    /// Returns the debtor that a settlement means if it names only a user. That is the user's wallet, unless only their
    /// earnings as an associate are below zero.
    package func debtor(_ user: UserID, in currency: Currency?) async throws(TransactionError) -> Debtor {
        let snapshot = try await services.database.snapshot()
        guard let currency, try await snapshot.balance(of: .wallet(user), currency) >= 0,
            try await snapshot.balance(of: .associate(user), currency) < 0
        else { return .user(user) }
        return .associate(user)
    }
}

extension Transaction {
    /// Adds an associate whose balance may be below zero to the debtors.
    package func listDebtor(associate user: UserID, _ currency: Currency) async throws(TransactionError) {
        let account = DebtAccount(.associate(user), currency)
        // Write only a missing row. All debtors share a bucket, which a write for every cash order would make hot.
        if try await get(DebtKeys.debtor(account).bytes) == nil { listDebtor(account) }
    }

    /// Moves money that has just returned to an associate on to `dispute-loss`, up to the amount that was written off.
    ///
    /// - Parameter since: When the money was taken. Earlier write-offs are not reversed.
    package func reverseWriteOffs(
        ofAssociate user: UserID,
        returned: Money,
        as transfer: TransferID,
        since: Instant
    ) async throws(TransactionError) {
        let part = DebtSettlement.Part(.gifts, returned.amount, as: transfer)
        try await reverseWriteOffs(of: DebtAccount(.associate(user), returned.currency), part, since: since)
    }
}

extension Payment {
    /// When a chargeback or a refund at the gateway first took money back.
    package var firstTakenBack: Instant? { repayment.firstTaken }
}

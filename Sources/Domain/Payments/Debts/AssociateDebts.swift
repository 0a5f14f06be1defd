package import DomainCore
internal import DomainLedger
package import KVStore

extension FeatureLevel {
    /// Associates in the list of debtors, and settlements of their debts.
    package static let associateDebts: FeatureLevel = 4
}

extension Debts {
    /// Returns the account that a settlement means if it names only a user: the wallet, unless only the earnings owe.
    package func debtor(_ user: UserID, in currency: Currency?) async throws(TransactionError) -> Debtor {
        let snapshot = try await services.database.snapshot()
        guard let currency, try await snapshot.balance(of: .wallet(user), currency) >= 0,
            try await snapshot.balance(of: .associate(user), currency) < 0
        else { return .user(user) }
        return .associate(user)
    }
}

extension Transaction {
    /// Lists an associate whose balance may be below zero. Requires ``FeatureLevel/associateDebts``.
    package func listDebtor(associate user: UserID, _ currency: Currency) async throws(TransactionError) {
        let account = DebtAccount(.associate(user), currency)
        // All debtors share a bucket, which a write for every cash order would make hot.
        if try await get(DebtKeys.debtor(account).bytes) == nil { listDebtor(account) }
    }

    /// Passes money that has just returned to an associate on to `dispute-loss`, as far as it was written off.
    ///
    /// - Parameter since: When the money was taken.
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

package import DomainCore
package import KVStore

extension RecordView {
    /// Returns the balance of an account other than a cause, less its pending debits. It can be negative. For causes,
    /// see ``CauseAccount``.
    package func balance(of account: LedgerAccount, _ currency: Currency) async throws(TransactionError) -> Int64 {
        try await count(at: LedgerKeys.balance(of: account, currency))
    }

    /// Returns the balances of an account other than a cause, sorted by currency. In a wallet, a negative amount is a
    /// debt.
    package func balances(of account: LedgerAccount) async throws(TransactionError) -> [Money] {
        var balances: [Money] = []
        for item in try await allEntries(under: LedgerKeys.balances(of: account)).collect() {
            guard case .counter(let value) = item.entry.content else { throw .unreadable("a balance is not a counter") }
            do throws(RecordError) {
                var reader = try KeyReader(item.key)
                _ = try LedgerKeys.account(&reader)
                balances.append(Money(value, try reader.currency()))
            } catch {
                throw .unreadable("a key of a balance: \(error)")
            }
        }
        return balances
    }

    /// Returns an account's sides of its pending transfers, oldest first.
    package func holds(
        at account: LedgerAccount,
        in home: Home? = nil
    ) -> ListCursor<Stored<LedgerEntry>, TransactionError> {
        all(under: LedgerKeys.holds(at: account, in: home))
    }

    /// Returns a transfer, or nil if it does not exist.
    ///
    /// - Parameter home: The transfer's ``Transfer/home``. Nil means the home in its id, which is right for all
    ///   transfers except donations.
    package func transfer(_ id: TransferID, in home: Home?) async throws(TransactionError) -> Stored<Transfer>? {
        try await record(at: LedgerKeys.transfer(id, in: home))
    }
}

extension Snapshot {
    /// Returns the transfers with these ids, in order, and throws if one is missing. None may be a donation.
    package func transfers(_ ids: [TransferID]) async throws(TransactionError) -> [Stored<Transfer>] {
        try await records(at: ids.map { LedgerKeys.transfer($0) })
    }
}

extension LedgerAccount {
    /// Whether the key that refused a transaction is one of this account's balances.
    package func hasBalance(at key: [UInt8]) -> Bool { key.starts(with: LedgerKeys.balances(of: self).bytes) }
}

extension Expectation {
    package init(_ rule: String, transfer id: TransferID, _ label: String, _ holds: @escaping (Transfer) -> Bool) {
        self.init(rule, LedgerKeys.transfer(id), label, holds)
    }
}

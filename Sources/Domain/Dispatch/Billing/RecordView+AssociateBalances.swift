package import DomainCore
import DomainLedger
package import KVStore

/// An associate's balance is what the platform owes them, less their open payouts. It is negative if they owe money,
/// such as commission and tax for cash orders, or a refund of earnings that were already paid out.
extension RecordView {
    package func associateBalance(of user: UserID, in currency: Currency) async throws(TransactionError) -> Int64 {
        try await balance(of: .associate(user), currency)
    }

    /// Returns the balances in all currencies in which the user's account has had a transfer, sorted by currency.
    package func associateBalances(of user: UserID) async throws(TransactionError) -> [Money] {
        try await balances(of: .associate(user))
    }
}

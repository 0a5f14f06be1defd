import DomainCore
import DomainLedger
import KVStore

/// A wallet that has spent card money which was then taken back, and has not repaid it. ``RefundTrace`` follows that
/// money to its recipients.
struct WalletShortfall: Sendable {
    let user: UserID
    /// The sum of the debt and the amount written off.
    let money: Money
    /// The latest commit that has taken money back.
    let takenAt: Timestamp
}

extension Snapshot {
    /// Returns the wallets that have a debt or a write-off. Guest users are left out, because they cannot spend from
    /// their wallets.
    func walletShortfalls() async throws(TransactionError) -> [WalletShortfall] {
        let listed = try await allRecords(DebtAccount.self, under: DebtKeys.walletDebtors)
        let accounts = listed.map(\.record)
        let balances = try await counters(
            accounts.map { LedgerKeys.balance(of: $0.debtor.account(.gifts), $0.currency) }
        )
        let writeOffs: [WriteOffs?] = try await optionalRecords(at: accounts.map(DebtKeys.writeOffs))
        return accounts.indices.compactMap { index in
            let amount = (writeOffs[index]?.items ?? []).reduce(max(0, -balances[index])) { $0 + $1.amount }
            guard amount > 0, case .user(let user) = accounts[index].debtor, !user.isGuest else { return nil }
            let money = Money(amount, accounts[index].currency)
            return WalletShortfall(user: user, money: money, takenAt: listed[index].version)
        }
    }
}

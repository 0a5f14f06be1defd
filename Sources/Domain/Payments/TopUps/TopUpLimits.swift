public import DomainCore
package import KVStore

/// Per-user limits on top-ups. A user's other card payments count towards the unsettled limit too, while they are
/// processing, and are refused beyond it. Guest users are counted, but have no limit.
///
/// All users of a home share its clearing account. Without limits, one user could fill it with top-ups that never
/// settle or with a low-value currency, and everyone else's top-ups would be refused.
///
/// Both limits are bounded counters in the user's bucket, updated in commits that a top-up needs anyway:
///
///     unsettled   0x10 │ bucket of the user │ 0x31 │ user     minor units, in top-ups that have not ended
///     taken in    0x10 │ bucket of the user │ 0x32 │ user     minor units, in top-ups that were not declined
///
/// Amounts are summed across currencies without conversion: the limits are far above realistic balances in any
/// currency.
public struct TopUpLimits: Hashable, Sendable {
    /// The maximum number of unsettled top-ups per user.
    public let unsettledCount: Int64
    /// The maximum sum of a user's unsettled top-ups, in minor units.
    public let unsettledAmount: Int64
    /// The maximum lifetime sum of a user's top-ups, in minor units.
    public let total: Int64

    /// The defaults: 200 unsettled top-ups worth up to 10 times the maximum amount, and 100 times that amount in total.
    public static let usual = TopUpLimits(
        unsettledCount: 200,
        unsettledAmount: 10 * Money.greatestAmount,
        total: 100 * Money.greatestAmount
    )

    public init(unsettledCount: Int64, unsettledAmount: Int64, total: Int64) {
        precondition(unsettledCount > 0 && unsettledCount <= unsettledAmount, "unsettledCount is out of range")
        precondition(total >= unsettledAmount, "total must be at least unsettledAmount")
        self.unsettledCount = unsettledCount
        self.unsettledAmount = unsettledAmount
        self.total = total
    }

    /// Returns the weight of a top-up in the unsettled counter: its amount, but at least `unsettledAmount /
    /// unsettledCount`. This lets one counter enforce both limits.
    public func weight(of money: Money) -> Int64 { max(money.amount, unsettledAmount / unsettledCount) }

    /// Counts a new top-up. The transaction is refused with `bound-reached` if a limit would be exceeded.
    package func begin(_ topUp: inout TopUp, in txn: Transaction) throws(TransactionError) {
        let weight = weight(of: topUp.money)
        topUp.unsettledWeight = weight
        try txn.add(weight, to: WalletKeys.unsettled(topUp.user).bytes, ceiling: unsettledAmount)
        try txn.add(topUp.money.amount, to: WalletKeys.takenIn(topUp.user).bytes, ceiling: total)
    }

    /// Releases the limits held by a top-up that has just ended. Top-ups that predate the limits were never counted.
    package static func end(_ topUp: TopUp, in txn: Transaction) throws(TransactionError) {
        guard let weight = topUp.unsettledWeight else { return }
        try txn.add(-weight, to: WalletKeys.unsettled(topUp.user).bytes)
        guard topUp.status == .declined else { return }
        try txn.add(-topUp.money.amount, to: WalletKeys.takenIn(topUp.user).bytes)
    }

    /// Returns the error for a full counter at `key`, or nil if `key` is not one of the user's limit counters.
    package func refusal(at key: [UInt8], of user: UserID) -> DomainError? {
        switch key {
        case WalletKeys.unsettled(user).bytes:
            DomainError(
                .conflict,
                "too-many-unsettled",
                """
                At most \(unsettledCount) top-ups of a user, and \(unsettledAmount) minor units in them, may be awaiting the \
                payment gateway. Retry with a new idempotency key once some have settled.
                """
            )
        case WalletKeys.takenIn(user).bytes:
            DomainError(.conflict, "balance-limit", "A user's top-ups are limited to \(total) minor units in total.")
        default: nil
        }
    }
}

extension WalletKeys {
    static func unsettled(_ user: UserID) -> DomainKey {
        DomainKey(.unsettledTopUps, in: Bucket(of: user)).appending(user)
    }

    static func takenIn(_ user: UserID) -> DomainKey { DomainKey(.takenIn, in: Bucket(of: user)).appending(user) }
}

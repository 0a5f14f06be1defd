package import DomainCore

extension GatewayDispute.Movement {
    /// Expresses a dispute's balance transactions in the payment's currency.
    ///
    /// The gateway reports only settled amounts, each converted at the rate of its day. The first withdrawal counts as
    /// the disputed amount, and the last return of a won dispute counts as everything that is still withdrawn. Any
    /// other amount is converted back at its own rate or, if it has none, at the rate of the first withdrawal.
    ///
    /// - Parameter transactions: Oldest first. A rate is in settled minor units per minor unit of the payment.
    package static func movements(
        of transactions: [(settled: SettledAmount, rate: Double?)],
        disputed: Money,
        isWon: Bool
    ) -> [Self] {
        var withdrawn: Int64 = 0
        var firstRate: Double?
        return transactions.enumerated().map { index, transaction in
            let settled = transaction.settled
            var movement = Self(id: settled.transaction, amount: settled.amount, fee: settled.fee)
            movement.settled = settled
            if settled.currency != disputed.currency {
                movement.fee = 0
                if settled.amount < 0, firstRate == nil {
                    firstRate = -Double(settled.amount) / Double(disputed.amount)
                    movement.amount = -disputed.amount
                } else if settled.amount > 0, isWon, transactions[(index + 1)...].allSatisfy({ $0.settled.amount == 0 })
                {
                    movement.amount = withdrawn
                } else {
                    let exact = (transaction.rate ?? firstRate).map { Double(settled.amount) / $0 } ?? 0
                    movement.amount = max(-disputed.amount, min(withdrawn, Int64(exactly: exact.rounded()) ?? 0))
                }
            }
            withdrawn -= movement.amount
            return movement
        }
    }
}

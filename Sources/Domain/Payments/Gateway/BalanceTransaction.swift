package import DomainCore

/// One change of the platform's balance at the gateway.
package struct BalanceTransaction: Hashable, Sendable {
    /// The gateway's id. For a dispute, it is the id of the ``GatewayDispute/Movement``.
    package var id: String
    /// When the transaction was made, by the gateway's clock.
    package var created: Instant
    package var source: Source
    /// The amount and fee in the account's currency. Nil if they cannot be represented as ``Money``, or if the
    /// transaction changes a separate balance, such as a reserve.
    package var settled: SettledAmount?
    /// The gross amount in the payment's currency, negative for a debit. Nil unless the source is a charge, a refund or
    /// a dispute.
    package var money: Money?
    /// The gateway's id of the charge, if that is the source.
    package var charge: String?
    /// The intent that was charged, refunded or disputed.
    package var intent: String?
    /// The payment named in the intent's metadata.
    package var payment: PaymentID?
    /// The ledger id in the intent's metadata. Intents of earlier releases have none.
    package var ledger: String?
    /// Why the bank has refused the payout that this transaction returns.
    package var payoutFailure: String?

    package enum Source: Hashable, Sendable {
        case charge
        /// A refund's debit. The refund is in its current state, which may be `failed` by now.
        case refund(GatewayRefund)
        /// The credit that returns the money of a failed refund.
        case refundFailure(GatewayRefund)
        /// A withdrawal or a return. The dispute is in its current state, with all movements.
        case dispute(GatewayDispute)
        /// A transfer to the platform's bank or, if the amount is positive, its return.
        case payout(id: String)
        /// A fee that belongs to no payment. The transaction's amount is the fee.
        case fee
        case other(type: String)
    }

    package init(id: String, created: Instant, source: Source, settled: SettledAmount?) {
        self.id = id
        self.created = created
        self.source = source
        self.settled = settled
    }
}

/// The amount of a balance transaction, in the currency in which the gateway settled it.
package struct SettledAmount: Hashable, Sendable {
    /// The id of the balance transaction.
    package var transaction: String
    package var currency: Currency
    /// In minor units, negative for a debit.
    package var amount: Int64
    /// In minor units, negative if a fee is returned.
    package var fee: Int64

    /// The change of the balance.
    package var net: Int64 { amount - fee }

    package init(transaction: String, currency: Currency, amount: Int64, fee: Int64) {
        self.transaction = transaction
        self.currency = currency
        self.amount = amount
        self.fee = fee
    }
}

/// One page of the gateway's list of balance transactions.
package struct BalancePage: Hashable, Sendable {
    /// At most 100 transactions, oldest first. The list can be empty although `hasMore` is true.
    package var transactions: [BalanceTransaction]
    /// An opaque position. Store it once the page's transactions are booked.
    package var cursor: String
    /// Whether to request the next page now.
    package var hasMore: Bool

    package init(transactions: [BalanceTransaction], cursor: String, hasMore: Bool) {
        self.transactions = transactions
        self.cursor = cursor
        self.hasMore = hasMore
    }

    /// Creates a page of a list that continues with older transactions.
    package init(newestFirst listed: [BalanceTransaction], hasMore: Bool) {
        self.init(transactions: listed.reversed(), cursor: listed.last?.id ?? "", hasMore: hasMore && !listed.isEmpty)
    }
}

public import DomainCore

/// One of an event's two funds.
public enum Fund: UInt64, Hashable, Sendable, CaseIterable {
    /// Donations.
    case gifts = 1
    /// Sales revenue.
    case sales = 2

    /// The name used in the API. A report needs it for each row, and reflection would be slow.
    public var name: String {
        switch self {
        case .gifts: "gifts"
        case .sales: "sales"
        }
    }
}

/// A request for a refund, including the accounts that fund it.
public struct RefundOrder: Hashable, Sendable {
    /// The recipient of the refund.
    public var payer: UserID
    /// The purpose of the original payment.
    public var purpose: Payment.Purpose
    /// The card payment being refunded, or nil if a wallet paid.
    public var payment: PaymentID?
    public var currency: Currency
    /// The events' shares, at most one per event.
    public var shares: [Share]
    /// The reason given by the requester.
    public var reason: String?
    /// Whether to refund to the wallet even though a card paid.
    public var isForWallet: Bool
    /// Whether the payer's identity is hidden from everyone else.
    public var isAnonymous: Bool
    /// Whether the payer has a right to the money, so that an event which lacks it goes into debt. This holds for the
    /// tickets of a cancelled event, and for those that their buyer returns under the terms on which they were sold.
    package var isOwed = false
    /// The amount that was charged back when the refund was planned. Set only for a refund of the money that a final
    /// chargeback has left.
    var knownChargeback: Int64 = 0
    /// Whether the gateway has already made the refund. See ``ExternalRefund``.
    var isExternal = false
    /// The refunds of the same sale's other card payments, which begin in the same commit. They and this order must
    /// each have one share, of the same event's sales. If any of them goes to a card, this order must do so too.
    package var further: [FurtherRefund] = []

    /// The part of a sale's refund that goes to another payment.
    package struct FurtherRefund: Hashable, Sendable {
        package let id: RefundID
        let order: RefundOrder

        package init(_ order: RefundOrder, id: RefundID) {
            self.id = id
            self.order = order
        }
    }

    /// The part of a refund that one event funds.
    public struct Share: Hashable, Sendable {
        public var event: EventID
        /// The fund to debit.
        public var purse: Fund
        /// The amount in minor units, at least 1.
        public var amount: Int64
        /// The home in which the event was credited, or nil for its own.
        public var origin: Home?

        public init(_ event: EventID, _ purse: Fund, amount: Int64, from origin: Home? = nil) {
            self.event = event
            self.purse = purse
            self.amount = amount
            self.origin = origin
        }
    }

    public init(
        to payer: UserID,
        of purpose: Payment.Purpose,
        paidBy payment: PaymentID?,
        _ currency: Currency,
        _ shares: [Share],
        reason: String? = nil,
        isForWallet: Bool = false,
        isAnonymous: Bool = false
    ) {
        self.payer = payer
        self.purpose = purpose
        self.payment = payment
        self.currency = currency
        self.shares = shares
        self.reason = reason
        self.isForWallet = isForWallet
        self.isAnonymous = isAnonymous
    }

    /// The sum of all shares.
    public var total: Money { Money(shares.reduce(0) { $0 + $1.amount }, currency) }
}

extension DomainError {
    /// The amount exceeds the payment minus earlier refunds.
    package static let refundTooLarge = DomainError(
        .conflict,
        "refund-too-large",
        "The amount exceeds the unrefunded part of the payment."
    )

    /// The event's balance does not cover the amount, or the money must stay in the event; see ``Withdrawal``.
    static let refundUnfunded = DomainError(
        .conflict,
        "insufficient-funds",
        "The event's balance is too low: the money was paid out or refunded."
    )

    /// The payment has been charged back.
    package static let disputed = DomainError(
        .conflict,
        "disputed",
        "The payment was charged back by the payer's bank."
    )

    /// The payment has not succeeded, so there is nothing to refund.
    package static let notPaid = DomainError(.conflict, "not-paid", "The payment has not succeeded.")
}

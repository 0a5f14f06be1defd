public import DomainCore

/// A request to charge a card.
public struct CardCharge: Hashable, Sendable {
    /// The payment id, which the gateway stores with the intent.
    public let payment: PaymentID
    public let money: Money
    /// The gateway's token for the card.
    public let source: String
    /// Whether the gateway should save the card.
    public var keepsCard = false
    /// The previously saved card to charge, if any.
    public var keptCard: KeptCard?
    /// The ledger id, which the gateway stores with the intent. It tells apart sites that share a gateway account.
    package var ledger: String?
    /// A text by which staff find the payment in the gateway's dashboard.
    package var description: String?
    /// The name of the cause, for the card statement.
    package var statementName: String?
    package var memo: ChargeMemo?

    public init(payment: PaymentID, money: Money, source: String) {
        self.payment = payment
        self.money = money
        self.source = source
    }
}

/// A charge as reported by the gateway.
public struct PaymentIntent: Hashable, Sendable {
    /// The gateway's id.
    public var id: String
    /// The payment id in the intent's metadata, or nil if Gala did not create the intent. The id may belong to another
    /// Gala site that shares the gateway account.
    public var payment: PaymentID?
    /// The amount, or nil if it cannot be represented as ``Money``.
    public var money: Money?
    public var status: Status
    /// The URL at which the payer must confirm.
    public var actionURL: String?
    /// The reason for a decline.
    public var reason: String?
    /// The gateway's fee in minor units, or nil until it is known.
    public var fee: Int64?
    /// The card, if the gateway has saved it.
    public var keptCard: KeptCard?
    /// The ledger id in the intent's metadata. Intents of earlier releases have none.
    package var ledger: String?
    /// Why the last card was declined.
    package var decline: CardDecline?
    /// The charge's balance transaction, once it exists. If its currency is not the payment's, `fee` stays nil.
    package var settled: SettledAmount?
    package var mode: GatewayMode?
    /// The memo in the intent's metadata. Intents that were created below feature level 4 have none.
    package var memo: ChargeMemo?
    /// When the intent was created, by the gateway's clock.
    package var created: Instant?
    /// The payment method of the latest charge, or nil for a card.
    package var method: GatewayMethod?
    /// When the latest charge was made, by the gateway's clock.
    package var charged: Instant?

    public enum Status: Hashable, Sendable {
        /// The card was declined.
        case requiresPaymentMethod
        /// The intent has not been confirmed yet.
        case requiresConfirmation
        /// The payer must confirm with their bank.
        case requiresAction
        /// The gateway has not decided.
        case processing
        /// The money was taken.
        case succeeded
        /// The money will never be taken.
        case canceled
    }

    public init(
        id: String,
        payment: PaymentID?,
        money: Money?,
        status: Status,
        actionURL: String? = nil,
        reason: String? = nil,
        fee: Int64? = nil,
        keptCard: KeptCard? = nil
    ) {
        self.id = id
        self.payment = payment
        self.money = money
        self.status = status
        self.actionURL = actionURL
        self.reason = reason
        self.fee = fee
        self.keptCard = keptCard
    }
}

/// A request to refund money to a card.
public struct CardRefund: Hashable, Sendable {
    /// The refund id, which the gateway stores with its own refund.
    public let refund: RefundID
    /// The gateway's id of the original charge.
    public let intent: String
    public let money: Money
    /// The ledger id, which the gateway stores with its own refund. It is set only for the refund of an unmatched
    /// charge.
    package var ledger: String?
    /// A text by which staff find the refund in the gateway's dashboard.
    package var description: String?
    /// Whether to request the refund again after it has failed for lack of funds.
    package var repeatsUnfunded = false

    public init(refund: RefundID, intent: String, money: Money) {
        self.refund = refund
        self.intent = intent
        self.money = money
    }
}

/// A refund as reported by the gateway.
public struct GatewayRefund: Hashable, Sendable {
    /// The refund id in the metadata, or nil if Gala did not request the refund. The id may belong to another Gala site
    /// that shares the gateway account.
    public var refund: RefundID?
    public var status: Status
    /// The gateway's id.
    package var id: String?
    /// The intent that is refunded.
    package var intent: String?
    /// The refunded amount, in the payment's currency.
    package var money: Money?
    /// The ledger id in the refund's own metadata. Most refunds have none; see ``CardRefund/ledger``.
    package var ledger: String?
    /// The gateway's code for a failure, such as `expired_or_canceled_card`.
    package var failureCode: String?
    /// Whether the refund failed because staff cancelled it.
    package var isCanceled = false
    /// Whether the refund is pending because the account's balance is too low.
    package var awaitsFunds = false

    /// Whether the refund failed because the account's balance stayed too low.
    package var isUnfunded: Bool { failureCode == "insufficient_funds" }

    /// Whether the refund failed because the payer already has the money, by a chargeback.
    package var isAlreadyRepaid: Bool { GatewayError.meansAlreadyRepaid(failureCode) }

    public enum Status: Hashable, Sendable {
        /// The gateway has not decided.
        case pending
        /// The money is on its way to the card.
        case succeeded
        /// The card rejected the refund and the money is back at the gateway. This can follow ``succeeded``.
        case failed(reason: String)
    }

    public init(refund: RefundID?, status: Status) {
        self.refund = refund
        self.status = status
    }
}

/// A dispute as reported by the gateway: the payer has asked their bank to reverse a payment.
public struct GatewayDispute: Hashable, Sendable {
    /// The gateway's id.
    public var id: String
    /// The payment id in the metadata of the disputed intent, or nil if Gala did not create the intent.
    public var payment: PaymentID?
    /// The changes of the gateway's balance, oldest first. Their ids are stable.
    public var movements: [Movement]
    /// Whether the bank has decided for the payer, so that the chargeback is final.
    public var isLost: Bool
    /// Whether the bank has decided for the platform.
    package var isWon = false
    /// The disputed intent.
    package var intent: String?
    /// The ledger id in the intent's metadata.
    package var ledger: String?
    /// The disputed amount, in the payment's currency.
    package var money: Money?
    /// When evidence is due. Nil unless the bank is waiting for it.
    package var respondBy: Instant?

    /// A debit or credit of the platform's gateway account.
    public struct Movement: Hashable, Sendable {
        /// The gateway's id.
        public var id: String
        /// The amount in minor units of the payment's currency, negative for a debit.
        public var amount: Int64
        /// The gateway's fee in minor units, negative if a fee is returned. Zero if it is in another currency.
        public var fee: Int64
        /// The amount and fee in the account's currency.
        package var settled: SettledAmount?

        public init(id: String, amount: Int64, fee: Int64) {
            self.id = id
            self.amount = amount
            self.fee = fee
        }
    }

    public init(id: String, payment: PaymentID?, movements: [Movement], isLost: Bool) {
        self.id = id
        self.payment = payment
        self.movements = movements
        self.isLost = isLost
    }
}

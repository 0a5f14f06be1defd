public import DomainCore

/// The record of money that is returned to a payer. ``Refunds`` creates and advances it.
///
///     to a wallet or in cash   succeeded at once
///     to a card                processing ──▶ succeeded, to the card
///                                   └─────────────┴──▶ succeeded, to the wallet; or withheld
///
/// A refund from the gateway's dashboard starts as succeeded. A refund never fails. If the card rejects the money, even
/// after the gateway has reported success, the ``target`` becomes the payer's wallet, and an admin then
/// pays the money by bank transfer (``RefundLiabilities``). If the gateway refuses because a
/// chargeback or another refund has already returned the money, the refund is *withheld*; see ``Repayment``.
///
/// The ``shares`` say which accounts fund the refund. They are debited in the first commit, and their transfers stay
/// pending while the refund is processing. The refunds of a card payment never exceed its amount.
public struct Refund: DatedRecord, Hashable {
    public let id: RefundID
    /// The recipient of the refund.
    public let payer: UserID
    public let money: Money
    /// The purpose of the original payment.
    public let purpose: Payment.Purpose
    /// The card payment being refunded, or nil if the payer paid from a wallet or in cash.
    public let payment: PaymentID?
    /// The reason given by the requester.
    public internal(set) var reason: String?
    /// The accounts that fund the refund.
    public internal(set) var shares: [Share]
    /// The creation time.
    public let begun: Instant
    public internal(set) var target: Target
    public internal(set) var status: Status
    /// The gateway's id of the original charge. Nil unless the money was meant for the card.
    let intent: String?
    /// When the first ``RefundJob`` is due.
    let firstPoll: Instant
    /// Whether the refund was made at the gateway rather than in Gala.
    package internal(set) var isExternal = false
    /// Whether the refund's money was kept back, because a chargeback or another refund had already repaid the payer,
    /// or because an external refund failed for lack of funds. See ``Repayment``.
    package internal(set) var isWithheld = false
    /// Whether the refund passes on withheld money. The payment and its events count only the original refund.
    package internal(set) var isResend = false
    public var unknownFields = UnknownFields()

    /// The destination of a refund.
    public enum Target: UInt64, Hashable, Sendable, CaseIterable {
        /// Back to the card.
        case card = 1
        /// The payer's wallet, for example because it paid or because the card rejected the refund.
        case wallet = 2
        /// Cash handed to the payer.
        case cash = 3

        /// The name used in the API.
        public var name: String { "\(self)" }
    }

    /// The status of a refund. Refunds never fail: if the card rejects one, it goes to the wallet.
    public enum Status: UInt64, Hashable, Sendable, CaseIterable {
        /// The gateway has not decided.
        case processing = 1
        /// The refund is booked. Its money is on its way to the card, is in the wallet, is to be handed over in cash,
        /// or is withheld.
        case succeeded = 2

        /// The name used in the API.
        public var name: String { "\(self)" }
    }

    /// The part of a refund that one account funds.
    public struct Share: Record, Hashable {
        /// The funding event, or nil if no event holds the money, as with an order or a payment that arrived too late.
        public let event: EventID?
        /// The event's fund that is debited.
        public let purse: Fund
        /// The amount in minor units.
        public let amount: Int64
        /// The transfers out of the account.
        package let transfers: [TransferID]
        public var unknownFields = UnknownFields()

        package init(event: EventID?, purse: Fund = .gifts, amount: Int64, transfers: [TransferID]) {
            self.event = event
            self.purse = purse
            self.amount = amount
            self.transfers = transfers
        }

        public init(from reader: inout RecordReader) throws(RecordError) {
            event = try reader.id(ifPresent: 1)
            purse = try reader.choice(2)
            amount = try reader.signed(3)
            transfers = try reader.numbers(4).map { TransferID($0) }
        }

        public func write(to writer: inout RecordWriter) {
            writer.id(1, event)
            writer.choice(2, purse)
            writer.signed(3, amount)
            writer.numbers(4, transfers.map(\.rawValue))
        }
    }

    package init(
        _ order: RefundOrder,
        id: RefundID,
        _ charge: Payment?,
        shares: [Share],
        begun: Instant,
        firstPoll: Instant
    ) {
        self.id = id
        payer = order.payer
        money = order.total
        purpose = order.purpose
        payment = charge?.id
        reason = order.reason
        self.shares = shares
        self.begun = begun
        self.firstPoll = firstPoll
        let isForCard = charge != nil && !order.isForWallet && order.knownChargeback == 0
        target = isForCard ? .card : .wallet
        status = isForCard && !order.isExternal ? .processing : .succeeded
        isExternal = order.isExternal
        intent = order.isForWallet ? nil : charge?.intent
    }

    /// Creates the refund of a sale, without its shares.
    init(_ sale: SaleRefund, id: RefundID, _ charge: Payment?, begun: Instant, firstPoll: Instant) {
        self.id = id
        payer = sale.payer
        money = sale.money
        purpose = sale.purpose
        payment = charge?.id
        reason = sale.reason
        shares = []
        self.begun = begun
        self.firstPoll = firstPoll
        target = charge != nil ? .card : sale.isCash ? .cash : .wallet
        status = charge != nil && !sale.isExternal ? .processing : .succeeded
        isExternal = sale.isExternal
        intent = charge?.intent
    }

    /// Creates a full refund of a payment whose purchase was no longer available when the money arrived.
    init(ofLate charge: Payment, id: RefundID, transfer: TransferID, begun: Instant) {
        self.init(of: charge, amount: charge.money.amount, id: id, transfer: transfer, begun: begun)
    }

    /// Creates a refund to the card that no event funds.
    init(of charge: Payment, amount: Int64, id: RefundID, transfer: TransferID, begun: Instant) {
        self.id = id
        payer = charge.payer
        money = Money(amount, charge.money.currency)
        purpose = charge.purpose
        payment = charge.id
        reason = nil
        shares = [Share(event: nil, amount: amount, transfers: [transfer])]
        self.begun = begun
        firstPoll = begun
        target = .card
        status = .processing
        intent = charge.intent
    }

    public init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        payer = try reader.id(2)
        money = try reader.money(3)
        purpose = Payment.Purpose(try reader.choice(4), id: try reader.number(5))
        payment = try reader.id(ifPresent: 6)
        reason = try reader.text(ifPresent: 7)
        shares = try reader.records(8)
        begun = try reader.instant(9)
        target = try reader.choice(10)
        status = try reader.choice(11)
        intent = try reader.text(ifPresent: 12)
        firstPoll = try reader.instant(13)
        isExternal = try reader.flag(ifPresent: 14) ?? false
        isWithheld = try reader.flag(ifPresent: 15) ?? false
        isResend = try reader.flag(ifPresent: 16) ?? false
    }

    public func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, payer)
        writer.money(3, money)
        writer.choice(4, purpose.kind)
        writer.number(5, purpose.id)
        writer.id(6, payment)
        writer.text(7, reason)
        writer.records(8, shares)
        writer.instant(9, begun)
        writer.choice(10, target)
        writer.choice(11, status)
        writer.text(12, intent)
        writer.instant(13, firstPoll)
        writer.flag(14, isExternal ? true : nil)
        writer.flag(15, isWithheld ? true : nil)
        writer.flag(16, isResend ? true : nil)
    }

    /// Whether the money went to the wallet because the card could not take it.
    var isRedirected: Bool { target == .wallet && intent != nil }

    /// Whether the money is booked as going to the card, so that a failure at the gateway must still be booked.
    var awaitsCard: Bool { target == .card && !isWithheld }
}

package enum RefundKeys {
    static func refund(_ id: RefundID, of payer: UserID) -> DomainKey {
        refunds(to: payer).appendingNewestFirst(id)
    }

    static func refunds(to payer: UserID) -> DomainKey { DomainKey(.refunds, in: Bucket(of: payer)).appending(payer) }

    static func payer(of id: RefundID) -> DomainKey { DomainKey(.refundPayers, in: id.bucket).appending(id) }

    package static func refunds(of event: EventID) -> DomainKey {
        DomainKey(.refundsOfEvents, in: Bucket(of: event)).appending(event)
    }

    static func refund(_ id: RefundID, of event: EventID) -> DomainKey {
        refunds(of: event).appendingNewestFirst(id)
    }
}

/// The index entry from an event to a refund that it funds.
struct EventRefund: Record, Hashable {
    let refund: RefundID
    let payer: UserID
    var unknownFields = UnknownFields()

    init(_ refund: Refund) {
        self.refund = refund.id
        payer = refund.payer
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        refund = try reader.id(1)
        payer = try reader.id(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, refund)
        writer.id(2, payer)
    }
}

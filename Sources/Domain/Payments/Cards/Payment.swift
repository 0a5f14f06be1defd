public import DomainCore
import DomainEvents

/// The record of one card payment through the payment gateway. ``Payments`` creates and advances it.
///
///     processing ──▶ succeeded
///          └───────▶ declined
///
/// The status changes once, and once money can have moved, only the gateway decides the outcome. A processing payment
/// may be waiting for the payer (``nextAction``) or be abandoned (``isAbandoned``). An abandoned payment still succeeds
/// if the gateway has already taken the money. Refunds and disputes leave the status alone, and change ``refunded`` and
/// ``disputed`` instead.
///
/// The ``purpose`` names the top-up, donation, reservation or order that is paid for. The ``intent`` is the gateway's
/// object for the charge, and a payment never gets a second one. A payment is *open* (``isOpen``) until its outcome
/// and, after a success, the gateway's fee are known. ``PaymentJob`` polls open payments.
public struct Payment: DatedRecord, Hashable {
    public let id: PaymentID
    public let payer: UserID
    public let money: Money
    public let purpose: Purpose
    /// The gateway's token for the card (`tok_…`, `pm_…`), `checkout` if the payer uses the gateway's hosted page, or
    /// `rebuilt` if the payment was created afterwards for a charge that had none.
    public let source: String
    /// The URL to which the payer returns after confirming with their bank. If nil, they cannot be asked to confirm.
    public let returnURL: String?
    /// The creation time.
    public package(set) var begun: Instant
    public private(set) var status: Status = .processing
    /// The reason for a decline, as shown to the payer. It is the gateway's message or Gala's own; see
    /// ``DeclineCause``.
    public package(set) var reason: String?
    /// The class of ``reason``. Nil for declines before feature level 3.
    package internal(set) var cause: DeclineCause?
    /// Set if the payer pays on the gateway's hosted page.
    package internal(set) var checkout: Checkout?
    /// The latest claim to confirm the intent.
    var confirmation: ConfirmationClaim?
    /// The id of the gateway's intent. It is stored before the intent is confirmed or, for a checkout, on success.
    public internal(set) var intent: String?
    /// The URL at which the payer must confirm the payment or enter their card, or nil if no action is needed.
    public package(set) var nextAction: String?
    /// The time at which the payer was first sent to their bank or to the gateway's page.
    var actionSince: Instant?
    /// The gateway's fee in minor units, or nil until it is reported. A fee in another currency is stored as 0, and
    /// ``Reconciliation`` books it.
    var fee: Int64?
    /// Whether the payment is no longer wanted. The charge is then cancelled if still possible.
    var isAbandoned = false
    /// The amount refunded, including pending refunds, in minor units.
    public internal(set) var refunded: Int64 = 0
    /// The amount currently charged back by the payer's bank, in minor units.
    public internal(set) var disputed: Int64 = 0
    /// The overlap between the payment's refunds and chargebacks.
    var repayment = Repayment()
    /// The amount added to the payer's unsettled counter, or nil for a top-up, which counts itself, and for a rebuilt
    /// payment. See ``TopUpLimits``.
    var unsettledWeight: Int64?
    /// When the first ``PaymentJob`` is due.
    var firstPoll: Instant
    /// Whether the gateway should save the card for off-session charges.
    package let keepsCard: Bool
    /// The saved card. Without ``keepsCard``, it was saved earlier and is the card to charge. With it, it is set once an
    /// intent exists, and is until then the card that the new one replaces, if any.
    package var keptCard: KeptCard?
    /// Set while the payment is processing, if a decline counts against a limit.
    var screening: Screening?
    /// Set if a part of ``money`` is for a gift, and only the remainder is for ``purpose``.
    package let giftPart: GiftPart?
    /// The fees that the recipients bear, or nil if the platform bears them. The choice is made when the payment
    /// begins.
    var fees: RecipientFees?
    /// See ``CardOrder/slice``.
    let slice: Home?
    /// The memo is kept while the payment is processing, so that any node can send it to the gateway.
    package var memo: ChargeMemo?
    /// The payment method, such as PayPal. It is set when the payment succeeds, and stays nil for a card.
    package internal(set) var gatewayMethod: GatewayMethod?
    /// When the gateway made the charge. The time is not stored: it is set only in the copy that
    /// ``PaymentPurpose/succeeded(_:)`` receives.
    var charged: Instant?
    /// The home that stores the payment's first job and the transfer of its fee.
    var home: Home { slice ?? Home(namedBy: id) }
    public var unknownFields = UnknownFields()

    /// A reference to the record that a payment pays for.
    public struct Purpose: Hashable, Sendable {
        /// The capability that owns the record.
        public let kind: Kind
        /// The id of the top-up, donation, reservation or order.
        public let id: UInt64

        /// The raw values are persisted.
        public enum Kind: UInt64, Hashable, Sendable, CaseIterable {
            /// A top-up of the payer's wallet.
            case topUp = 1
            /// A donation to one or more events.
            case donation = 2
            /// Tickets.
            case reservation = 3
            /// A service that an associate has performed. An order of tickets is a ``reservation``.
            case order = 4

            /// The name used in the API.
            public var name: String {
                switch self {
                case .topUp: "top-up"
                case .donation: "donation"
                case .reservation: "reservation"
                case .order: "order"
                }
            }
        }

        public init(_ kind: Kind, _ id: some Identifier) {
            self.kind = kind
            self.id = id.rawValue
        }

        package init(_ kind: Kind, id: UInt64) {
            self.kind = kind
            self.id = id
        }
    }

    public enum Status: UInt64, Hashable, Sendable, CaseIterable {
        /// The gateway has not decided, or its decision is not known yet.
        case processing = 1
        /// The money was taken.
        case succeeded = 2
        /// The money was not taken and never will be.
        case declined = 3

        /// The name used in the API.
        public var name: String {
            switch self {
            case .processing: "processing"
            case .succeeded: "succeeded"
            case .declined: "declined"
            }
        }
    }

    /// A decision by the gateway.
    enum Event: Hashable {
        case succeed
        case decline
    }

    /// The valid status transitions. Refunds and disputes do not change the status.
    static let lifeCycle = LifeCycle<Status, Event>([
        .init(.processing, .succeed, .succeeded), .init(.processing, .decline, .declined),
    ])

    init(id: PaymentID, _ order: CardOrder, begun: Instant, firstPoll: Instant) {
        self.id = id
        payer = order.payer
        money = order.money
        purpose = order.purpose
        source = order.source
        returnURL = order.returnURL
        self.begun = begun
        self.firstPoll = firstPoll
        keepsCard = order.keepsCard
        keptCard = order.keptCard
        checkout = order.checkout
        giftPart = order.giftPart
        slice = order.slice
    }

    /// Whether the payment is off-session, that is, charged to a saved card while the payer is absent. The payer cannot
    /// confirm it, and the capability that began it notifies the payer of a decline.
    var isUnattended: Bool { !keepsCard && keptCard != nil }

    /// Ends the payment.
    ///
    /// - Returns: False if it had already ended. The first decision wins; late or repeated ones are ignored.
    mutating func end(by event: Event) -> Bool {
        guard let next = (try? Self.lifeCycle.next(from: status, on: event, naming: \.name)) ?? nil else {
            return false
        }
        status = next
        nextAction = nil
        memo = nil
        return true
    }

    /// Whether the outcome or the fee must still be fetched from the gateway.
    var isOpen: Bool { status == .processing || status == .succeeded && fee == nil }

    /// The `payment-declined` error for a declined payment. A request gets `failure` instead, if that is set.
    public var refusal: DomainError {
        DomainError(.declined, "payment-declined", reason ?? "The payment was declined.")
    }

    public init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        payer = try reader.id(2)
        money = try reader.money(3)
        purpose = Purpose(try reader.choice(4), id: try reader.number(5))
        source = try reader.text(6)
        returnURL = try reader.text(ifPresent: 7)
        begun = try reader.instant(8)
        status = try reader.choice(9)
        reason = try reader.text(ifPresent: 10)
        intent = try reader.text(ifPresent: 11)
        nextAction = try reader.text(ifPresent: 12)
        actionSince = try reader.instant(ifPresent: 13)
        fee = try reader.signed(ifPresent: 14)
        isAbandoned = try reader.flag(ifPresent: 15) ?? false
        refunded = try reader.signed(ifPresent: 16) ?? 0
        unsettledWeight = try reader.signed(ifPresent: 17)
        firstPoll = try reader.instant(18)
        disputed = try reader.signed(ifPresent: 19) ?? 0
        repayment = try reader.record(ifPresent: 20) ?? Repayment()
        keepsCard = try reader.flag(ifPresent: 30) ?? false
        keptCard = try reader.record(ifPresent: 31)
        checkout = try reader.record(ifPresent: 40)
        confirmation = try reader.record(ifPresent: 41)
        cause = try reader.choice(ifPresent: 42)
        screening = try reader.record(ifPresent: 50)
        giftPart = try reader.record(ifPresent: 60)
        fees = try reader.record(ifPresent: 61)
        slice = try reader.home(ifPresent: 70)
        memo = try reader.record(ifPresent: 80)
        gatewayMethod = GatewayMethod(try reader.text(ifPresent: 90))
        if let giftPart, giftPart.amount < 1 || giftPart.amount >= money.amount {
            throw RecordError("the gift in a payment is out of range")
        }
    }

    public func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, payer)
        writer.money(3, money)
        writer.choice(4, purpose.kind)
        writer.number(5, purpose.id)
        writer.text(6, source)
        writer.text(7, returnURL)
        writer.instant(8, begun)
        writer.choice(9, status)
        writer.text(10, reason)
        writer.text(11, intent)
        writer.text(12, nextAction)
        writer.instant(13, actionSince)
        writer.signed(14, fee)
        writer.flag(15, isAbandoned ? true : nil)
        writer.signed(16, refunded == 0 ? nil : refunded)
        writer.signed(17, unsettledWeight)
        writer.instant(18, firstPoll)
        writer.signed(19, disputed == 0 ? nil : disputed)
        writer.record(20, repayment == Repayment() ? nil : repayment)
        writer.flag(30, keepsCard ? true : nil)
        writer.record(31, keptCard)
        writer.record(40, checkout)
        writer.record(41, confirmation)
        writer.choice(42, cause)
        writer.record(50, screening)
        writer.record(60, giftPart)
        writer.record(61, fees)
        writer.home(70, slice)
        writer.record(80, memo)
        writer.text(90, gatewayMethod?.name)
    }
}

/// The keys of payments, which are stored with their payer, and of unmatched intents.
enum PaymentKeys {
    static func history(of payer: UserID) -> DomainKey {
        DomainKey(.payments, in: Bucket(of: payer)).appending(payer)
    }

    static func payment(_ id: PaymentID, of payer: UserID) -> DomainKey {
        history(of: payer).appendingNewestFirst(id)
    }

    static func payer(of id: PaymentID) -> DomainKey { DomainKey(.payers, in: id.bucket).appending(id) }

    static func unmatched(_ intent: String) -> DomainKey {
        DomainKey(.unmatchedIntents, in: Bucket(of: intent)).appending(intent)
    }
}

/// The index entry from a payment or refund id to its payer.
struct PayerOf: Record {
    let payer: UserID
    var unknownFields = UnknownFields()

    init(_ payer: UserID) { self.payer = payer }

    init(from reader: inout RecordReader) throws(RecordError) { payer = try reader.id(1) }

    func write(to writer: inout RecordWriter) { writer.id(1, payer) }
}

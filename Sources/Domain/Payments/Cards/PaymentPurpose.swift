public import DomainCore
public import KVStore

/// The writes that a capability makes when one of its payments is decided. To add a new kind of payment:
///
/// 1. Implement a ``PaymentPurpose`` and return it from the capability's ``PaymentPurposeProvider``.
/// 2. Begin payments with ``Payments/take(_:once:begin:explaining:answer:)``:
///
///        try await payments.take(
///            CardOrder(payer: user, money: reservation.total, source: card, for: .init(.reservation, reservation.id)),
///            once: key
///        ) { payment, txn in
///            // First commit: the reservation becomes `processing`, and its transfers are held with `Ledger.hold`.
///            // A `DomainError` refuses the request, and nothing is charged.
///        } explaining: { reason, refusedKey in
///            // Maps a refusal by the store to an error, as in every idempotent request.
///        } answer: { payment, txn in
///            // Builds the response if the payment has succeeded or is still processing. It sees the writes of
///            // the same commit. A declined payment gets an error response instead.
///        }
///
/// The decision may come milliseconds or days after the first commit, and the node may crash in between. The first to
/// learn of it (the request, a callback, a reader or a job on any node) commits the payment's status, the gateway's fee
/// and the purpose's writes atomically.
///
/// Each method is called just before that commit, so it can mint ids, and returns a closure that performs the writes.
/// The closure may run several times and must read everything that it depends on within its transaction.
public protocol PaymentPurpose: Sendable {
    /// The kind of payment that this purpose handles.
    var kind: Payment.Purpose.Kind { get }

    /// Called when the gateway has taken the money. The closure completes the purchase, posts any held transfers and
    /// returns ``MoneyUse/kept``.
    ///
    /// If the payment was abandoned with ``Payments/abandon(_:of:at:in:)`` and the purchase is no longer available, the
    /// closure voids any remaining holds and returns ``MoneyUse/tooLate``. The payer is then refunded in full.
    func succeeded(_ payment: Payment) async throws -> @Sendable (Transaction) async throws -> MoneyUse

    /// Called when the payment has ended without a charge, for any reason. The closure voids the held transfers.
    func declined(_ payment: Payment) async throws -> @Sendable (Transaction) async throws -> Void

    /// Returns the events that received a payment, each with its unrefunded share. A chargeback is taken from these
    /// shares. The payer bears any further part of the payment, such as a part that was already refunded. A
    /// `SellerPurpose` returns no events, and bears its chargebacks itself.
    func recipients(of payment: Payment) async throws -> [RefundOrder.Share]

    /// Called when a dispute over a successful payment changes state. The closure updates the purchase; the money is
    /// moved separately.
    func disputed(
        _ payment: Payment,
        _ news: DisputeUpdate
    ) async throws -> @Sendable (Transaction) async throws -> Void
}

extension PaymentPurpose {
    public func recipients(of payment: Payment) async throws -> [RefundOrder.Share] { [] }

    public func disputed(
        _ payment: Payment,
        _ news: DisputeUpdate
    ) async throws -> @Sendable (Transaction) async throws -> Void { { _ in } }
}

/// A change in the state of a dispute.
public enum DisputeUpdate: Hashable, Sendable {
    /// The bank has charged back all or a part of the payment, and is investigating. This is reported again if the bank
    /// takes more.
    case begun
    /// The bank has returned the money, and nothing of the payment is charged back any more.
    case won
    /// The chargeback is final.
    case lost
}

/// The use made of a successful payment.
public enum MoneyUse: Hashable, Sendable {
    /// The money paid for its purpose.
    case kept
    /// The money is refunded to the card or, if that fails, to the payer's wallet.
    case tooLate
}

/// A request to pay by card.
public struct CardOrder: Hashable, Sendable {
    public var payer: UserID
    public var money: Money
    /// The gateway's token for the card (`tok_…`, `pm_…`), or `checkout` if the payer uses the gateway's hosted page.
    public var source: String
    /// The URL to which the payer returns after confirming with their bank. If nil, a card that requires confirmation
    /// is declined.
    public var returnURL: String?
    public var purpose: Payment.Purpose
    /// Whether the gateway should save the card for off-session charges.
    public var keepsCard = false
    /// A previously saved card to charge off-session. A checkout with ``keepsCard`` instead saves the new card for the
    /// same customer.
    public var keptCard: KeptCard?
    /// The payment's start time, or nil for the node's estimate of now, which may lag commit timestamps by seconds.
    package var begun: Instant?
    /// The caller's visit, if the payer is a guest user. Declined cards are counted for each visit.
    package var guest: GuestMark?
    /// Set if the payer enters the card on the gateway's hosted page.
    var checkout: Checkout?
    /// When the purpose gives up an unpaid checkout. The gateway is polled just before, in case a callback was lost.
    package var deadline: Instant?
    /// The name for the card statement, if the caller has already read it.
    package var statementName: String?
    /// The part of the amount that is a gift.
    package var giftPart: GiftPart?
    /// One of the ``UsedSlices`` in the payer's partition, if the payer's home is split.
    package var slice: Home?
    /// Describes the purchase to ``RebuildablePurpose``. The gateway stores these bytes, so they hold only ids and
    /// amounts.
    package var details: [UInt8]?
    /// For an off-session charge, the date that it pays. The gateway stores it, so that a restore cannot cause a second
    /// charge for that date.
    package var occurrence: ChargeMemo.Occurrence?
    /// The promises from a paddle raise that the charge pays.
    package var promises: [ChargeMemo.Promise] = []

    public init(
        payer: UserID,
        money: Money,
        source: String,
        returnURL: String? = nil,
        for purpose: Payment.Purpose
    ) {
        self.payer = payer
        self.money = money
        self.source = source
        self.returnURL = returnURL
        self.purpose = purpose
    }
}

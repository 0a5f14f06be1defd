public import DomainCore
package import DomainDonations
package import DomainPayments

/// A user's claim to places at one event: first a temporary hold, and after payment the record of the sale.
///
///     held ── pay from the wallet, or free ──▶ paid ── last ticket ends ──▶ refunded
///     held ── begin card payment ──▶ processing ── success ──▶ paid
///     processing ── decline ──▶ held
///     held ──▶ released          held, processing ──▶ expired, cancelled
///     expired ── late success of the card payment ──▶ paid
///
/// **Hold.** One transaction writes the reservation, takes its places, and counts them towards the limits of the holder
/// and the promo code. The items keep the prices and terms of that time. The timer ``HoldExpiry`` ends the hold, and
/// the transaction that ends a hold gives back everything that it took.
///
/// **Payment.** A wallet payment moves the money and issues the tickets in one transaction. A card payment extends the
/// hold and writes a pending transfer, and ``ReservationPurpose`` later applies the gateway's decision. If a card
/// payment succeeds after the hold has expired, it buys the places if they are still free, and is refunded otherwise.
///
/// **Refund.** Each ``Reservation/Refund`` ends tickets, returns money, or does both, in one transaction (see
/// ``RefundPlan``). The status stays `paid` until the last ticket has ended, however much money has gone back. When an
/// event is cancelled, its holds become `cancelled` and its paid reservations are refunded.
///
/// A reservation that was paid has exactly one ``Ticket`` per place, and its refunds never exceed ``total``. The status
/// `paid` means that the tickets were issued: a ``StaffOrder`` has that status even while its invoice is unpaid. The
/// record is stored with its holder, so that the reservations of a busy event are spread over the cluster.
public struct Reservation: DatedRecord, Hashable {
    public let id: ReservationID
    public let event: EventID
    /// The user that holds and pays for the places. A transfer of a ticket does not change it. For a staff order
    /// without an email address, see ``isKeptByStaff``.
    public let holder: UserID
    public private(set) var status: Status
    /// Incremented on every status change. An expiry timer is valid for one revision.
    private(set) var revision: UInt64
    /// The event's currency.
    public let currency: Currency
    /// The places, at the prices in effect when they were reserved.
    public internal(set) var items: [Item]
    /// The creation time.
    public let made: Instant
    /// The time at which the hold expires. A card payment that is processing extends the hold beyond this time.
    public let expires: Instant
    /// The transfer that pays for the places, or nil if they are unpaid, free or paid offline. It is pending while a
    /// card payment is processing.
    public internal(set) var sale: TransferID?
    /// The latest card payment, or nil if there was none or the wallet paid afterwards.
    public internal(set) var payment: PaymentID?
    /// The gateway's payment method, if ``payment`` has bought the places with a method other than a card.
    package internal(set) var gatewayMethod: GatewayMethod?
    /// The time of the card's charge. It is set only if the charge may fall on another day than the posting of
    /// ``sale``.
    package internal(set) var charged: Instant?
    /// The extended end of the hold while a card payment is processing.
    var paymentEnds: Instant?
    /// The tickets, in the order of the items. Empty until paid.
    public internal(set) var tickets: [TicketID]
    /// The promo code applied, case-folded.
    public internal(set) var promoCode: String?
    /// Whether an organizer issued the tickets without a payment through Gala: free of charge, or for a ``StaffOrder``
    /// that is free, unpaid, or paid offline or in parts. The items are then fully discounted, and the places do not
    /// count towards the per-user limit.
    public internal(set) var isComplimentary = false
    /// The guest's visit and name. It is set if the holder is a guest user (a buyer without an account), until that
    /// user is erased.
    package var guest: GuestMark?
    /// A digest of the client's network, while a guest's places wait for a confirmation or a payment. See
    /// ``ClientShare``.
    var client: UInt64?
    /// The refunds, oldest first.
    public internal(set) var refunds: [Refund] = []
    /// One attendee for each place, or none at all. The sale moves the attendees into the tickets.
    var attendees: [TicketAttendee] = []
    /// The gift that the buyer adds to ``total``, in minor units. See ``AddedGifts``.
    package internal(set) var addedGift: Int64?
    /// The donation that pays ``addedGift``, once it has begun.
    package internal(set) var addedDonation: DonationID?
    /// Whether one payment covers both the places and ``addedGift``.
    var includesGift = false
    /// The tax details for ``addedGift``. The array has at most one element: an optional would be stored inline, and
    /// would enlarge every copy of a reservation.
    var giftTaxDetails: [TaxDetails] = []
    /// The details of the order, if staff made the reservation for a guest.
    package internal(set) var staffOrder: StaffOrder?
    /// The recipient of the invoice, if the buyer is to get one.
    package internal(set) var billing: BillingDetails?
    public var unknownFields = UnknownFields()

    public enum Status: UInt64, Hashable, Sendable, CaseIterable {
        /// The places are held until the reservation expires.
        case held = 1
        /// A card payment has begun and its outcome is not known yet.
        case processing = 2
        /// The tickets were issued. A ``StaffOrder`` may still be unpaid.
        case paid = 3
        /// The hold expired before payment.
        case expired = 4
        /// The hold was released before payment.
        case released = 5
        /// The event was cancelled before payment. A paid reservation becomes `refunded` instead.
        case cancelled = 6
        /// All tickets have ended.
        case refunded = 7

        /// The name used in the API.
        public var name: String { "\(self)" }
    }

    /// An event in the life cycle of a reservation.
    enum Step: Hashable, Sendable {
        case beginPayment
        case pay
        case decline
        case expire
        case release
        case cancel
        case refund
    }

    /// The valid status transitions.
    static let lifeCycle = LifeCycle<Status, Step>([
        .init(.held, .pay, .paid), .init(.held, .expire, .expired), .init(.held, .release, .released),
        .init(.held, .cancel, .cancelled), .init(.held, .beginPayment, .processing),
        .init(.processing, .pay, .paid), .init(.processing, .decline, .held),
        .init(.processing, .expire, .expired), .init(.processing, .cancel, .cancelled),
        // A payment succeeded late and the places are still available.
        .init(.expired, .pay, .paid), .init(.paid, .refund, .refunded),
    ])

    /// The reserved places of one ticket type.
    public struct Item: Record, Hashable {
        public let type: TicketTypeID
        /// The number of places, or of tables if the type admits several guests. At least 1.
        public let quantity: Int64
        /// The price per place or table before the discount, in minor units.
        public let price: Int64
        /// The discount per place or table, in minor units.
        public private(set) var discount: Int64 = 0
        /// See ``TicketType/termsRevision``.
        let termsRevision: UInt64
        /// See ``TicketTypeDetails/valueReceived``.
        let valueReceived: Int64?
        /// See ``TicketTypeDetails/admits``.
        package let admits: Int64
        public var unknownFields = UnknownFields()

        /// The price per place or table after the discount.
        public var toPay: Int64 { price - discount }

        package var places: Int64 { quantity * admits }

        /// The price of each place. The first place of a table takes the remainder.
        package var pricesOfPlaces: [Int64] {
            (0..<places).map { toPay / admits + ($0 % admits == 0 ? toPay % admits : 0) }
        }

        init(_ quantity: Int64, of type: TicketType) {
            precondition(quantity > 0, "an item has at least one place")
            self.type = type.id
            self.quantity = quantity
            price = type.details.price
            termsRevision = type.termsRevision
            valueReceived = type.details.valueReceived
            admits = type.details.admits
        }

        func discounted(by discount: Int64) -> Item {
            precondition(0...price ~= discount, "a discount is at most the price")
            var item = self
            item.discount = discount
            return item
        }

        public init(from reader: inout RecordReader) throws(RecordError) {
            type = try reader.id(1)
            quantity = try reader.signed(2)
            price = try reader.signed(3)
            discount = try reader.signed(ifPresent: 4) ?? 0
            termsRevision = try reader.number(ifPresent: 5) ?? 0
            valueReceived = try reader.signed(ifPresent: 6)
            admits = try reader.signed(ifPresent: 7) ?? 1
            guard (1...ReservationDraft.placesLimit).contains(quantity), 0...Money.greatestAmount ~= price,
                0...price ~= discount, TicketTypeDetails.admitsRange.contains(admits)
            else { throw RecordError("a reservation item is out of range") }
        }

        public func write(to writer: inout RecordWriter) {
            writer.id(1, type)
            writer.signed(2, quantity)
            writer.signed(3, price)
            writer.signed(4, discount == 0 ? nil : discount)
            writer.number(5, termsRevision == 0 ? nil : termsRevision)
            writer.signed(6, valueReceived)
            writer.signed(7, admits == 1 ? nil : admits)
        }
    }

    /// The total number of places.
    public var places: Int64 { items.reduce(0) { $0 + $1.places } }

    /// Whether the places count towards the holder's limit per user.
    var countsForHolder: Bool { !isComplimentary && staffOrder == nil }

    /// The amount that is paid, or is to be paid, through the ledger: the price after discounts, or the sum of the
    /// ``cardParts``. It omits what a staff order owes or has paid offline: see ``price``.
    public var total: Money { Money(cardParts.reduce(priceOfItems) { $0 + $1.amount }, currency) }

    /// The price of the items after discounts, in minor units.
    var priceOfItems: Int64 { items.reduce(0) { $0 + $1.quantity * $1.toPay } }

    /// The sum of all refunds of the places. It includes neither chargebacks nor offline money that staff have
    /// returned.
    public var refunded: Money { Money(refunds.reduce(0) { $0 + $1.amount }, currency) }

    /// The sum of all discounts.
    var discount: Int64 { items.reduce(0) { $0 + $1.quantity * $1.discount } }

    /// The number of discounted places. A table counts as one.
    var discountedPlaces: Int64 { items.reduce(0) { $0 + ($1.discount > 0 ? $1.quantity : 0) } }

    /// The number of places per ticket type.
    var placesByType: [TicketTypeID: Int64] { items.reduce(into: [:]) { $0[$1.type, default: 0] += $1.places } }

    /// Whether the places are held but not yet paid. It stays true after ``holdEnds``, until ``HoldExpiry`` has run.
    var isHeld: Bool { status == .held || status == .processing }

    /// Whether the tickets were issued, even if they are free, unpaid or have ended since.
    var isSold: Bool { status == .paid || status == .refunded }

    /// The time at which unpaid places are released.
    var holdEnds: Instant { status == .processing ? paymentEnds ?? expires : expires }

    /// The number of places per ticket type, excluding refunded ones.
    var ownedPlaces: [TicketTypeID: Int64] { placesLeft(after: refunds) }

    func placesLeft(after refunds: [Refund]) -> [TicketTypeID: Int64] {
        guard !refunds.isEmpty else { return placesByType }
        let gone = Set(refunds.flatMap(\.tickets))
        return zip(tickets, typesOfPlaces).reduce(into: [:]) { if !gone.contains($1.0) { $0[$1.1, default: 0] += 1 } }
    }

    init(
        id: ReservationID,
        of holder: UserID,
        to event: EventID,
        _ items: [Item],
        _ currency: Currency,
        made: Instant,
        expires: Instant
    ) {
        self.id = id
        self.event = event
        self.holder = holder
        status = .held
        revision = 1
        self.currency = currency
        self.items = items
        self.made = made
        self.expires = expires
        tickets = []
    }

    /// Applies a step.
    ///
    /// - Throws: `illegal-transition`. Callers that can report a more specific error check the status first.
    mutating func take(_ step: Step) throws(DomainError) {
        guard let next = try Self.lifeCycle.next(from: status, on: step, naming: { $0.name }) else { return }
        status = next
        revision += 1
    }

    /// Returns the status at a given time. A hold counts as expired on time, even if its places have not been released
    /// yet.
    public func status(at moment: Instant) -> Status { isHeld && moment >= holdEnds ? .expired : status }

    public init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        event = try reader.id(2)
        holder = try reader.id(3)
        status = try reader.choice(4)
        revision = try reader.number(5)
        guard let currency = Currency(try reader.text(6)) else { throw RecordError("field 6 is not a currency") }
        self.currency = currency
        items = try reader.records(7)
        made = try reader.instant(8)
        expires = try reader.instant(9)
        sale = try reader.id(ifPresent: 10)
        tickets = try reader.numbers(11).map { TicketID($0) }
        promoCode = try reader.text(ifPresent: 12)
        refunds = try reader.records(13)
        payment = try reader.id(ifPresent: 14)
        paymentEnds = try reader.instant(ifPresent: 15)
        isComplimentary = try reader.flag(ifPresent: 16) ?? false
        attendees = try reader.records(20)
        addedGift = try reader.signed(ifPresent: 25)
        addedDonation = try reader.id(ifPresent: 26)
        includesGift = try reader.flag(ifPresent: 27) ?? false
        guest = try reader.record(ifPresent: 30)
        client = try reader.number(ifPresent: 31)
        staffOrder = try reader.record(ifPresent: 32)
        gatewayMethod = GatewayMethod(try reader.text(ifPresent: 33))
        charged = try reader.instant(ifPresent: 34)
        giftTaxDetails = try reader.records(35)
        billing = try reader.record(ifPresent: 40)
    }

    public func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, event)
        writer.id(3, holder)
        writer.choice(4, status)
        writer.number(5, revision)
        writer.text(6, currency.code)
        writer.records(7, items)
        writer.instant(8, made)
        writer.instant(9, expires)
        writer.id(10, sale)
        writer.numbers(11, tickets.map(\.rawValue))
        writer.text(12, promoCode)
        writer.records(13, refunds)
        writer.id(14, payment)
        writer.instant(15, paymentEnds)
        writer.flag(16, isComplimentary ? true : nil)
        writer.records(20, attendees)
        writer.signed(25, addedGift)
        writer.id(26, addedDonation)
        writer.flag(27, includesGift ? true : nil)
        writer.record(30, guest)
        writer.number(31, client)
        writer.record(32, staffOrder)
        writer.text(33, gatewayMethod?.name)
        writer.instant(34, charged)
        writer.records(35, giftTaxDetails)
        writer.record(40, billing)
    }
}

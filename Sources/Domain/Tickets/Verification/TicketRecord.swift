import DomainCore
import DomainEvents
import DomainLedger
import DomainPayments
import KVStore

/// A ticketing row, decoded for verification.
enum TicketRecord {
    case sales(TicketSales)
    case type(TicketType)
    /// A ticket type's counter, or the event's if the type is nil.
    case places(EventID, TicketTypeID?, PlaceCount, Int64)
    case reservation(Reservation)
    case placesOfUser(UserID, TicketTypeID, Int64)
    case ticket(Ticket)
    case checkIn(CheckIn)
    case promoCode(PromoCode)
    /// The value of a promo code's usage counter.
    case promoUse(PromoUse, Int64)
    case waitlistEntry(WaitlistEntry)

    /// Identifies a usage counter of a promo code by its case-folded text.
    struct PromoUse: Hashable {
        let event: EventID
        let code: String
        let count: UInt8
    }

    /// Returns nil for a row of any table that has no case here.
    ///
    /// - Throws: If the value does not match its key.
    init?(_ item: ScannedEntry) throws {
        var reader = item.key
        switch reader.table {
        case .ticketSales:
            let sales: TicketSales = try item.record()
            try item.require(TicketKeys.sales(of: sales.event))
            self = .sales(sales)
        case .ticketTypes:
            let type: TicketType = try item.record()
            try item.require(TicketKeys.type(type.id, of: type.event))
            self = .type(type)
        case .ticketPlaces:
            let event = EventID(try reader.number())
            let type = try reader.number()
            guard let count = PlaceCount(rawValue: try reader.byte()) else {
                throw RecordError("unknown counter kind")
            }
            self = .places(event, type == 0 ? nil : TicketTypeID(type), count, try item.counter())
        case .reservations: self = .reservation(try item.record())
        case .placesOfUsers:
            let user = UserID(try reader.number())
            let type = TicketTypeID(try reader.number())
            self = .placesOfUser(user, type, try item.counter())
        case .tickets: self = .ticket(try item.record())
        case .scans: self = .checkIn(try item.record())
        case .promoCodes:
            let code: PromoCode = try item.record()
            try item.require(code.key)
            self = .promoCode(code)
        case .promoUses:
            let use = PromoUse(
                event: EventID(try reader.number()),
                code: try reader.text(),
                count: try reader.byte()
            )
            self = .promoUse(use, try item.counter())
        case .waitlist: self = .waitlistEntry(try item.record())
        default: return nil
        }
    }

    // MARK: Cross-record expectations

    /// The invariants that link this record to others. In particular, every ticket belongs to a sold reservation, and a
    /// reservation's tickets and transfer exist. One that is free or paid offline has no transfer.
    var expectations: [Expectation] {
        switch self {
        case .sales(let sales):
            return [
                Expectation("ticket-sales", EventKeys.event(sales.event), "event \(sales.event), which sells tickets,")
                {
                    (event: Event) in
                    event.status == sales.status && event.isHidden == sales.isHidden
                        && event.details.capacity == sales.capacity
                        && [event.details.ends, event.details.overAt].contains(sales.ends)
                        && event.currency == sales.currency
                }
            ]
        case .type(let type):
            return [
                Expectation("ticket-sales", TicketKeys.sales(of: type.event), "the sale of ticket type \(type.id)") {
                    (sales: TicketSales) in sales.currency == type.currency
                }
            ]
        case .reservation(let reservation): return Self.expectations(of: reservation)
        case .ticket(let ticket): return Self.expectations(of: ticket)
        case .checkIn(let checkIn):
            let key = TicketKeys.ticket(checkIn.ticket, of: checkIn.event)
            return [
                Expectation("check-in", key, "ticket \(checkIn.ticket), which was scanned,") { (ticket: Ticket) in
                    checkIn.result != .valid || checkIn.undoneAt != nil
                        || ticket.use == Ticket.Use(gate: checkIn.gate, at: checkIn.at)
                }
            ]
        case .promoCode(let code): return Self.expectations(of: code)
        case .waitlistEntry(let entry): return Self.expectations(of: entry)
        case .places, .placesOfUser, .promoUse: return []
        }
    }

    /// Returns the expectations that a code's event and ticket types exist. The event's ``TicketSales`` need not exist,
    /// because a code for all ticket types may be created before the first type.
    private static func expectations(of code: PromoCode) -> [Expectation] {
        let label = "of promo code \(code.code)"
        let event = Expectation("promo-code", EventKeys.event(code.event), "the event \(label)") { (_: Event) in true }
        let types = code.types.map { id in
            Expectation("promo-code", TicketKeys.type(id, of: code.event), "ticket type \(id) \(label)") {
                (_: TicketType) in true
            }
        }
        return [event] + types
    }

    /// Returns the expectation that the event of a waiting entry has a waitlist, or that an offered reservation exists.
    private static func expectations(of entry: WaitlistEntry) -> [Expectation] {
        guard let reservation = entry.reservation else {
            if entry.hasEnded { return [] }
            let key = TicketKeys.sales(of: entry.event)
            let label = "the sale for which \(entry.user) waits"
            return [Expectation("waitlist", key, label) { (sales: TicketSales) in sales.hasWaitlist }]
        }
        let key = TicketKeys.reservation(reservation, of: entry.user)
        return [Expectation("waitlist", key, "the offer for entry \(entry.id)") { (_: Reservation) in true }]
    }

    private static func expectations(of reservation: Reservation) -> [Expectation] {
        let id = reservation.id
        var expected: [Expectation] = []
        for ticket in reservation.tickets {
            let key = TicketKeys.ticket(ticket, of: reservation.event)
            expected.append(
                Expectation("ticket", key, "ticket \(ticket) of reservation \(id)") { (found: Ticket) in
                    found.reservation == id && found.buyer == reservation.holder
                }
            )
        }
        for refund in reservation.refunds where refund.amount > 0 {
            expected.append(
                Expectation(
                    "refund",
                    refund: refund.id,
                    of: reservation.holder,
                    "refund \(refund.id) of reservation \(id)"
                ) { (found: Refund) in
                    found.money == Money(refund.amount, reservation.currency)
                        && found.purpose == Payment.Purpose(.reservation, id)
                        && reservation.onlinePayments.contains { $0.payment == found.payment }
                }
            )
        }
        let transfers =
            reservation.sale.map { [($0, reservation.total.amount)] }
            ?? reservation.cardParts.map { ($0.transfer, $0.amount) }
        for (sale, amount) in transfers {
            expected.append(
                Expectation("ticket-sale", LedgerKeys.transfer(sale), "the money of reservation \(id)") {
                    (transfer: Transfer) in
                    transfer.money == Money(amount, reservation.currency) && transfer.reference == id.rawValue
                        && transfer.credit == .eventSales(reservation.event)
                        && transfer.state == (reservation.isSold ? .posted : .pending)
                }
            )
        }
        for payment in reservation.payment.map({ [$0] }) ?? reservation.cardPaymentIDs {
            expected.append(
                Expectation("payment", payment: payment, of: reservation.holder, "the payment of reservation \(id)") {
                    (payment: Payment) in
                    let status: Payment.Status? =
                        reservation.isSold ? .succeeded : reservation.sale == nil ? nil : .processing
                    return payment.purpose == Payment.Purpose(.reservation, id)
                        && payment.status == status ?? payment.status
                }
            )
        }
        return expected
    }

    private static func expectations(of ticket: Ticket) -> [Expectation] {
        let reservation = TicketKeys.reservation(ticket.reservation, of: ticket.buyer)
        return [
            Expectation("ticket", reservation, "the reservation of ticket \(ticket.id)") { (found: Reservation) in
                let wasGivenBack = found.refunds.contains { $0.tickets.contains(ticket.id) }
                return found.isSold && found.tickets.contains(ticket.id)
                    && wasGivenBack == (ticket.status == .refunded || ticket.status == .cancelled)
            }
        ]
    }

    /// Returns the expectation that a sale's reservation matches the transfer. A voided sale is no longer linked to its
    /// reservation.
    private static func reservation(of transfer: Transfer, _ user: UserID) -> Expectation {
        let id = ReservationID(transfer.reference)
        let key = TicketKeys.reservation(id, of: user)
        return Expectation("ticket-sale", key, "the reservation of transfer \(transfer.id)") {
            (reservation: Reservation) in
            if reservation.staffOrder?.pendingSale == transfer.id { return transfer.state == .pending }
            let isItsSale =
                reservation.sale == transfer.id || reservation.cardParts.contains { $0.transfer == transfer.id }
            return switch transfer.state {
            case .posted: isItsSale && reservation.isSold && !reservation.tickets.isEmpty
            case .pending: isItsSale && !reservation.isSold
            case .voided, .expired: !isItsSale
            }
        }
    }

    /// Checks that a transfer or a payment made for a reservation agrees with it. Returns nil for other tables.
    static func references(_ item: ScannedEntry) throws -> [Expectation]? {
        switch item.table {
        case .transfers:
            let transfer: Transfer = try item.record()
            guard transfer.kind == .ticketSale, transfer.label == nil else { return [] }
            return [reservation(of: transfer, transfer.referenceOwner)]
        case .payments:
            let payment: Payment = try item.record()
            guard payment.purpose.kind == .reservation else { return [] }
            let key = TicketKeys.reservation(ReservationID(payment.purpose.id), of: payment.payer)
            return [
                Expectation("payment", key, "the reservation of payment \(payment.id)") { (found: Reservation) in
                    found.agrees(with: payment)
                }
            ]
        default: return nil
        }
    }
}

extension Reservation {
    /// Returns whether the reservation is consistent with a payment for it: a successful payment either bought places
    /// or is refunded in full.
    fileprivate func agrees(with payment: Payment) -> Bool {
        if staffOrder?.pendingPayment == payment.id { return payment.status == .processing }
        if let part = cardParts.first(where: { $0.payment == payment.id }) {
            return payment.status == .succeeded && part.amount == payment.money.amount
                && part.refunded == payment.refunded
        }
        let isItsPayment = self.payment == payment.id && sale != nil
        switch payment.status {
        case .processing: return isItsPayment && !isSold
        case .declined: return !isItsPayment
        case .succeeded:
            guard isItsPayment, isSold else { return payment.refunded == payment.money.amount }
            // ``TwoPartRule`` checks the sum of both parts' refunds.
            return charge == payment.money && (includesGift || refunded.amount == payment.refunded)
        }
    }
}

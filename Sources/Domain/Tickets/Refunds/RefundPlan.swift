import DomainCore
import DomainEvents
import DomainPayments
import KVStore

/// The changes that a refund makes to a reservation and its tickets. They are written in the commit that moves the
/// money.
///
/// The tickets become invalid. The places of unused tickets go back on sale or to the waitlist. The uses of a promo
/// code are not given back.
struct RefundPlan: Sendable {
    private let reservation: Stored<Reservation>
    /// The tickets to invalidate.
    private let tickets: [Stored<Ticket>]
    /// The money that goes back to each payment. Empty if no money is refunded.
    let parts: [SaleBalance.Part]
    /// Whether the refund returns all that is left of the sale's payments.
    private var returnsRest = false
    private let reason: String?
    /// The user who has asked for the refund, or nil if nobody has.
    var author: UserID?
    /// Whether the plan records a final chargeback.
    private let isByBank: Bool
    /// Whether the gateway has already made the refund.
    private var isExternal = false
    /// See ``RefundOrder/isOwed``.
    var isOwed = false
    /// See ``RefundDraft/isForWallet``.
    var isForWallet = false
    /// The sale's chargeback that was taken into account when ``amount`` was planned.
    private var chargeback = SaleChargeback.nothing

    /// The amount to refund, in minor units.
    var amount: Int64 { parts.reduce(0) { $0 + $1.amount } }

    /// Thrown if the reservation has changed, so that the amount to refund is no longer the planned amount.
    struct Outdated: Error {}

    /// Plans a refund of tickets, of money, or of both.
    ///
    /// - Parameter amount: The amount to refund, or nil for ``SaleBalance/defaultRefund(forPrice:)``.
    init(
        _ reservation: Stored<Reservation>,
        _ balance: SaleBalance,
        ending tickets: [Stored<Ticket>],
        amount: Int64? = nil,
        reason: String? = nil
    ) throws(DomainError) {
        let left = balance.left
        let price =
            reservation.record.isPricedOffline
            ? reservation.record.priceOfEnding(tickets.count) : tickets.reduce(0) { $0 + $1.record.price.amount }
        let amount = amount ?? balance.defaultRefund(forPrice: price)
        guard amount <= left else {
            throw DomainError(
                .conflict,
                "refund-too-large",
                "At most \(Money(left, reservation.record.currency)) can still be refunded."
            )
        }
        self.reservation = reservation
        self.tickets = tickets
        parts = balance.parts(ofRefund: amount)
        self.reason = reason
        isByBank = false
        chargeback = balance.chargeback
        returnsRest = amount > 0 && amount == left
    }

    /// Plans the invalidation of tickets after a final chargeback.
    init(takenBackFrom reservation: Stored<Reservation>, ending tickets: [Stored<Ticket>]) {
        self.reservation = reservation
        self.tickets = tickets
        parts = []
        reason = nil
        isByBank = true
    }

    /// Plans the recording of a refund that the gateway has already made.
    init(refundedExternally reservation: Stored<Reservation>, ending tickets: [Stored<Ticket>], _ order: RefundOrder) {
        self.reservation = reservation
        self.tickets = tickets
        parts = [SaleBalance.Part(payment: order.payment, chargeback: .nothing, amount: order.total.amount)]
        reason = nil
        isByBank = false
        isExternal = true
    }

    /// Returns the order that moves the money of all ``parts``, of which there must be at least one.
    func order(_ services: Services) async throws -> RefundOrder {
        var first = order(for: parts[0])
        for part in parts.dropFirst() {
            let id = RefundID(try await services.ids.mint(at: [Home(of: reservation.record.event)])[0])
            first.further.append(.init(order(for: part), id: id))
        }
        return first
    }

    private func order(for part: SaleBalance.Part) -> RefundOrder {
        let sale = reservation.record
        var order = RefundOrder(
            to: sale.holder,
            of: .init(.reservation, sale.id),
            paidBy: part.payment,
            sale.currency,
            [RefundOrder.Share(sale.event, .sales, amount: part.amount)],
            reason: reason,
            isForWallet: isForWallet
        )
        order.isOwed = isOwed
        order.follow(part.chargeback)
        return order
    }

    /// Invalidates the tickets if nothing has changed since they were read. ``Refunds`` moves the money in the same
    /// transaction.
    ///
    /// - Parameters:
    ///   - id: The id of the refund.
    ///   - further: The ids of the refunds of the ``parts`` after the first.
    /// - Throws: ``DomainError`` `not-refundable`, or ``TransactionError``.
    func write(
        as id: RefundID,
        followedBy further: [RefundID] = [],
        at now: Instant,
        in txn: Transaction
    ) async throws -> Reservation.Refund {
        precondition(further.count == parts.dropFirst().count, "each part of a refund has its own id")
        var after = reservation.record
        let key = TicketKeys.reservation(after.id, of: after.holder)
        // The reservation is read rather than only checked, because another of its refunds may share the transaction.
        guard try await txn.record(Reservation.self, at: key)?.version == reservation.version else {
            throw TransactionError.refused(.checkFailed, key: key.bytes)
        }
        var refund = Reservation.Refund(
            id: id,
            amount: parts.first?.amount ?? 0,
            tickets: tickets.map(\.record.id),
            at: now,
            reason: reason,
            isByBank: isByBank
        )
        if !isByBank, !isExternal, amount < after.onlinePrice(of: refund.tickets) {
            refund.knownChargeback = chargeback.amount
        }
        after.refunds.append(refund)
        for (part, partID) in zip(parts.dropFirst(), further) {
            var record = Reservation.Refund(
                id: partID,
                amount: part.amount,
                tickets: [],
                at: now,
                reason: reason,
                isByBank: false
            )
            record.firstPart = id
            after.refunds.append(record)
        }
        if after.ownedPlaces.isEmpty { try after.take(.refund) }
        if after.status == .paid {
            let noLongerDue = reservation.record.outstanding - after.outstanding
            after.staffOrder?.cancelledUnpaid += max(0, noLongerDue)
        }
        for part in parts { after.refundCardPart(part.payment, by: part.amount) }
        // Final refunds are exempt from the limit, so that a cancelled event can always refund everyone.
        let endsLastTickets = after.status == .refunded && reservation.record.status != .refunded
        guard endsLastTickets || returnsRest || isExternal || after.refunds.count <= Reservation.refundsLimit else {
            throw DomainError.notRefundable("The reservation has too many partial refunds.")
        }
        try await txn.save(after, replacing: reservation.record)
        try await end(to: try await txn.ticketSales(of: after.event), because: id, at: now, in: txn)
        try txn.schedule(TicketsRefunded(after, refund), at: Home(of: after.holder), due: now)
        try await after.followChange(since: reservation.record, by: author ?? after.holder, at: now, in: txn)
        return refund
    }

    private func end(
        to sales: TicketSales,
        because cause: RefundID,
        at now: Instant,
        in txn: Transaction
    ) async throws(TransactionError) {
        let event = reservation.record.event
        let holder = reservation.record.holder
        var owned: [TicketTypeID: Int64] = [:]
        var free: [TicketTypeID: Int64] = [:]
        for stored in tickets {
            var ticket = stored.record
            let key = TicketKeys.ticket(ticket.id, of: ticket.event)
            txn.check(key.bytes, .hasVersion(stored.version))
            ticket.status = isByBank || sales.status == .cancelled ? .cancelled : .refunded
            ticket.tableNumber = nil
            try await txn.save(ticket, replacing: stored.record)
            owned[ticket.type, default: 0] += 1
            if !ticket.takesPlace { free[ticket.type, default: 0] += 1 }
            if !ticket.takesPlace { try TicketCounts.add(-1, for: ticket, in: txn) }
        }
        if reservation.record.countsForHolder {
            for (type, count) in owned.sorted(by: { $0.key < $1.key }) {
                try txn.add(-count, to: TicketKeys.places(of: holder, type).bytes)
            }
        }
        for (type, count) in free.sorted(by: { $0.key < $1.key }) {
            try txn.add(-count, to: TicketKeys.places(.sold, of: event, type).bytes)
        }
        try await txn.releasePlaces(free, of: reservation.record, sales, because: cause, at: now)
    }
}

extension DomainError {
    static func notRefundable(_ reason: String) -> DomainError { DomainError(.conflict, "not-refundable", reason) }
}

package import DomainCore
import KVStore

/// The extra fields of a ``Reservation`` that staff have made for a guest.
///
/// The items of an order that is unpaid, or is paid offline or in parts, are fully discounted, and the order keeps its
/// price here. Its offline money is in ``OfflineSale`` records, so no refund or payout by Gala can reach that money.
package struct StaffOrder: Record, Hashable {
    /// The guest's name, if the guest has no email address and therefore no ``GuestMark``.
    var name: String?
    /// The sum of all offline payments in minor units, including void and returned ones.
    var paidOffline: Int64?
    /// The price in minor units, or nil if the price is the amount of the only payment or the reservation's total.
    var price: Int64?
    /// The due date. It is set once the order has tickets and is unpaid. An order that is held for a payment by link
    /// uses ``Reservation/expires`` instead.
    package internal(set) var payBy: Instant?
    /// Whether staff have been notified that ``payBy`` has passed.
    var isReportedOverdue = false
    /// The part of ``paidOffline`` that never arrived.
    var voided: Int64 = 0
    /// The ids of the offline payments after the first, which has the order's id.
    var laterPayments: [ReservationID] = []
    /// The number of places or tables that the order took from its ticket type's blocked ones.
    var blocked: Int64 = 0
    /// The card payment of an unpaid order and its transfer, until the gateway decides.
    var pendingPayment: PaymentID?
    var pendingSale: TransferID?
    /// The card payments that have each paid what was due at their time, oldest first.
    var cardParts: [OnlinePayment] = []
    /// The sum of the offline refunds that the buyer must pay again.
    private var dueAgain: Int64 = 0
    /// The sum of the offline refunds that lower the price.
    private(set) var waivedOffline: Int64 = 0
    /// Whether the order was paid in full before a bounce or a correction made an amount due again.
    var wasSettled = false
    /// The part of the cancelled places' price that was unpaid when they were cancelled, minus any later excess payment
    /// that the refunds in ``waived`` have returned. It may be negative.
    var cancelledUnpaid: Int64 = 0
    package var unknownFields = UnknownFields()

    /// The offline money that has arrived, in minor units.
    var received: Int64 { (paidOffline ?? 0) - voided }

    /// The part of ``received`` that staff have given back.
    var returnedOffline: Int64 { dueAgain + waivedOffline }

    /// The money that counts towards the price, whether it was paid offline or by card.
    var credited: Int64 { cardParts.reduce(received - dueAgain) { $0 + $1.amount - $1.returnedExcess } }

    /// The sum of the refunds that lower the price.
    var waived: Int64 { cardParts.reduce(waivedOffline) { $0 + $1.refunded - $1.returnedExcess } }

    init(name: String?) { self.name = name }

    /// Derives the sums from all payments of the order.
    mutating func addUp(_ payments: [OfflinePayment]) {
        paidOffline = payments.reduce(0) { $0 + $1.money.amount }
        voided = payments.filter(\.isVoid).reduce(0) { $0 + $1.money.amount }
        let refunds = payments.filter { $0.status != .removed }.flatMap(\.refunds).filter { !$0.isUnclassified }
        dueAgain = refunds.filter(\.isDueAgain).reduce(0) { $0 + $1.amount }
        waivedOffline = refunds.reduce(0) { $0 + $1.amount } - dueAgain
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        name = try reader.text(ifPresent: 1)
        paidOffline = try reader.signed(ifPresent: 2)
        price = try reader.signed(ifPresent: 3)
        payBy = try reader.instant(ifPresent: 4)
        isReportedOverdue = try reader.flag(ifPresent: 5) ?? false
        voided = try reader.signed(ifPresent: 6) ?? 0
        laterPayments = try reader.numbers(7).map { ReservationID($0) }
        blocked = try reader.signed(ifPresent: 8) ?? 0
        pendingPayment = try reader.id(ifPresent: 9)
        pendingSale = try reader.id(ifPresent: 10)
        dueAgain = try reader.signed(ifPresent: 11) ?? 0
        waivedOffline = try reader.signed(ifPresent: 12) ?? 0
        cancelledUnpaid = try reader.signed(ifPresent: 13) ?? 0
        cardParts = try reader.records(14)
        wasSettled = try reader.flag(ifPresent: 15) ?? false
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, name)
        writer.signed(2, paidOffline)
        writer.signed(3, price)
        writer.instant(4, payBy)
        writer.flag(5, isReportedOverdue ? true : nil)
        writer.signed(6, voided == 0 ? nil : voided)
        writer.numbers(7, laterPayments.map(\.rawValue))
        writer.signed(8, blocked == 0 ? nil : blocked)
        writer.id(9, pendingPayment)
        writer.id(10, pendingSale)
        writer.signed(11, dueAgain == 0 ? nil : dueAgain)
        writer.signed(12, waivedOffline == 0 ? nil : waivedOffline)
        writer.signed(13, cancelledUnpaid == 0 ? nil : cancelledUnpaid)
        writer.records(14, cardParts)
        writer.flag(15, wasSettled ? true : nil)
    }
}

extension Reservation {
    /// The name that a guest has typed, or that staff have typed for them.
    package var statedName: String? { guest?.name ?? staffOrder?.name }

    /// Whether this is a staff order for a guest without an email address. The holder is then ``UserID/keeper(of:)``
    /// or, in an order stored below level 5, an organizer.
    package var isKeptByStaff: Bool { staffOrder != nil && !holder.isGuest }

    /// The offline money that has arrived, even if it was returned later. It is nil if no payment was ever recorded.
    package var paidOffline: Money? {
        guard let staffOrder, staffOrder.paidOffline != nil else { return nil }
        return Money(staffOrder.received, currency)
    }

    /// The sum of the refunds, including the offline money that staff have given back. It omits chargebacks.
    package var refundedByAnyMethod: Money { Money(refunded.amount + (staffOrder?.returnedOffline ?? 0), currency) }

    /// Whether staff held the places for a payment by link, and the hold has ended unpaid. Any money that arrives for
    /// such an order must be given back.
    package var isLapsedOrder: Bool { staffOrder != nil && !isHeld && !isSold }

    package var hasTables: Bool { items.contains { $0.admits > 1 } }
}

extension Transaction {
    /// Frees places of a reservation whose hold or tickets have ended. If a staff order was never paid, the places that
    /// it took from the blocked ones are blocked again.
    func releasePlaces(
        _ places: [TicketTypeID: Int64],
        of ended: Reservation,
        _ sales: TicketSales,
        because cause: some Identifier,
        at now: Instant
    ) async throws(TransactionError) {
        var places = places
        if let order = ended.staffOrder, order.blocked > 0, order.received == 0, ended.onlinePayments.isEmpty,
            let item = ended.items.first, var type = try await ticketType(item.type, of: ended.event)
        {
            let refilled = Int64(ended.refunds.flatMap(\.tickets).count) / item.admits
            let count = min(max(0, order.blocked - refilled), (places[item.type] ?? 0) / item.admits)
            type.details.blocked += count
            type.usedBlocked = max(0, type.usedBlocked - count)
            places[item.type]? -= count * item.admits
            put(type, at: TicketKeys.type(item.type, of: ended.event))
            // Rewrite the sales record to invalidate cached offers.
            put(sales, at: TicketKeys.sales(of: ended.event))
        }
        try releasePlaces(places.filter { $0.value > 0 }, of: sales, because: cause, at: now)
    }
}

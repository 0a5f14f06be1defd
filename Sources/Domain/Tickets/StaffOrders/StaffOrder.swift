package import DomainCore
import KVStore

/// The extra fields of a ``Reservation`` that staff have made for a guest.
///
/// For the ledger, an order that is unpaid or was paid offline is complimentary. Its money is in ``OfflineSale``
/// records, so no refund or payout by Gala can reach that money.
package struct StaffOrder: Record, Hashable {
    /// The guest's name, if the guest has no email address and therefore no ``GuestMark``.
    var name: String?
    /// The sum of all offline payments in minor units, including void and returned ones.
    package internal(set) var paidOffline: Int64?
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
    /// The sum of the refunds that the buyer must pay again. ``waived`` is the sum of the refunds that lower the price.
    private var dueAgain: Int64 = 0
    private(set) var waived: Int64 = 0
    /// The part of the cancelled places' price that was unpaid when they were cancelled, minus any later excess payment
    /// that the refunds in ``waived`` have returned. It may be negative.
    var cancelledUnpaid: Int64 = 0
    package var unknownFields = UnknownFields()

    /// The offline money that has arrived, in minor units.
    var received: Int64 { (paidOffline ?? 0) - voided }

    /// The part of ``received`` that counts towards the price.
    var credited: Int64 { received - dueAgain }

    init(name: String?) { self.name = name }

    /// Derives the sums from all payments of the order.
    mutating func addUp(_ payments: [OfflinePayment]) {
        paidOffline = payments.reduce(0) { $0 + $1.money.amount }
        voided = payments.filter(\.isVoid).reduce(0) { $0 + $1.money.amount }
        let refunds = payments.filter { $0.status != .removed }.flatMap(\.refunds).filter { !$0.isUnclassified }
        dueAgain = refunds.filter(\.isDueAgain).reduce(0) { $0 + $1.amount }
        waived = refunds.reduce(0) { $0 + $1.amount } - dueAgain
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
        waived = try reader.signed(ifPresent: 12) ?? 0
        cancelledUnpaid = try reader.signed(ifPresent: 13) ?? 0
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
        writer.signed(12, waived == 0 ? nil : waived)
        writer.signed(13, cancelledUnpaid == 0 ? nil : cancelledUnpaid)
    }
}

extension Reservation {
    /// The name that a guest has typed, or that staff have typed for them.
    package var statedName: String? { guest?.name ?? staffOrder?.name }

    /// Whether this is a staff order for a guest without an email address. The holder is then ``UserID/keeper(of:)``
    /// or, in an order stored below level 5, an organizer.
    package var isKeptByStaff: Bool { staffOrder != nil && !holder.isGuest }

    package var paidOffline: Money? { staffOrder?.paidOffline.map { Money($0, currency) } }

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
        if let order = ended.staffOrder, order.blocked > 0, order.received == 0, !ended.isSold || ended.sale == nil,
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

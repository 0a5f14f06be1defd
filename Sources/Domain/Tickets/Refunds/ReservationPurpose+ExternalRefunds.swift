import DomainCore
package import DomainPayments
package import KVStore

extension ReservationPurpose: RefundablePurpose {
    /// Records a refund that was made in the gateway's dashboard. The gateway does not know which tickets a refund is
    /// for. The tickets therefore stay valid until nothing of the price is left, and the organizers are asked to
    /// decide. If a part of the price is also charged back, ``chargebackReduced(_:)`` is called afterwards.
    package func refundedExternally(
        _ order: inout RefundOrder
    ) async throws -> @Sendable (Refund, Transaction) async throws -> Void {
        let snapshot = try await services.database.snapshot()
        let key = TicketKeys.reservation(ReservationID(order.purpose.id), of: order.payer)
        guard let stored = try await snapshot.record(Reservation.self, at: key) else {
            throw TransactionError.unreadable("a reservation was paid and has no record")
        }
        let reservation = stored.record
        let keptOffline = reservation.staffOrder.map { $0.received - $0.returnedOffline } ?? 0
        let balance = try await snapshot.saleBalance(of: reservation)
        let returned = reservation.refunded.amount + balance.finalChargebacks(besides: order.payment)
        let isFull = returned + order.total.amount >= reservation.total.amount + keptOffline
        let tickets: [Stored<Ticket>] = try await snapshot.records(
            at: isFull ? reservation.tickets.map { TicketKeys.ticket($0, of: reservation.event) } : []
        )
        let ending = tickets.filter { [.valid, .used, .suspended].contains($0.record.status) }
        let plan = RefundPlan(refundedExternally: stored, ending: ending, order)
        let now = services.now
        let advance = balance.advance(afterRefunding: order.total.amount)
        return { refund, txn in
            _ = try await plan.write(as: refund.id, at: now, in: txn)
            guard let advance else { return }
            try await txn.reportAdvance(advance, of: reservation, revision: refund.id, at: now)
        }
    }
}

extension ReservationPurpose: ItemizedPurpose {
    package func itemPrices(of payment: Payment) async throws -> [Int64] {
        let reservation = try await Self.reservation(of: payment, in: services.database.snapshot()).record
        let ended = Set(reservation.refunds.flatMap(\.tickets))
        return zip(reservation.tickets, reservation.items.flatMap(\.pricesOfPlaces))
            .compactMap { ticket, price in ended.contains(ticket) ? nil : price }
    }
}

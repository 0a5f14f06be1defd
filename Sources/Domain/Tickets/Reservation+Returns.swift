package import DomainCore
package import DomainPayments
package import KVStore

extension Snapshot {
    /// Returns what the buyer has got back of a reservation.
    package func returns(of reservation: Reservation) async throws(TransactionError) -> PaymentReturns {
        try await PaymentReturns(
            of: .init(.reservation, reservation.id),
            paidBy: reservation.payment,
            payer: reservation.holder,
            refunded: reservation.refunded.amount,
            in: self
        )
    }

    /// Returns what an event has refunded or lost of each of its reservations.
    package func returns(
        of reservations: [Reservation],
        at event: EventID
    ) async throws(TransactionError) -> [ReservationID: ReturnedShare] {
        let payments = reservations.filter(\.isSold).compactMap { reservation in
            reservation.payment.map { (id: $0, payer: reservation.holder) }
        }
        let chargebacks = try await chargebacks(of: payments, borneBy: event, from: .sales)
        var shares: [ReservationID: ReturnedShare] = [:]
        for reservation in reservations {
            shares[reservation.id] = ReturnedShare(
                refunded: reservation.refunded.amount,
                chargedBack: reservation.payment.flatMap { chargebacks[$0] } ?? 0
            )
        }
        return shares
    }

    /// Returns the fees and returns of the tickets of each sold reservation, without an added gift.
    package func money(of reservations: [Reservation]) async throws(TransactionError) -> [ReservationID: PartMoney] {
        let sold = reservations.filter(\.isSold)
        let paid = sold.map {
            PaidPurpose(
                .init(.reservation, $0.id),
                payer: $0.holder,
                payment: $0.payment,
                $0.credits,
                refunded: $0.refunded.amount
            )
        }
        let parts = try await money(ofPurposes: paid)
        return sold.reduce(into: [:]) { $0[$1.id] = $1.sale.flatMap { parts[$0] } ?? PartMoney() }
    }
}

extension Reservation {
    var credits: [PaymentCredit] {
        guard isSold, let sale else { return [] }
        return [PaymentCredit(event, .sales, amount: total.amount, transfer: sale)]
    }

    /// The places that were not refunded or cancelled.
    package var remainingPlaces: Int64 { places - refunds.reduce(0) { $0 + Int64($1.tickets.count) } }
}

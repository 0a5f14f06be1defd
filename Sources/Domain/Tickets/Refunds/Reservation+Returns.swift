package import DomainCore
import DomainDonations
package import DomainPayments
package import KVStore

extension Snapshot {
    /// Returns the money that has gone back to the buyer of a reservation.
    package func returns(of reservation: Reservation) async throws(TransactionError) -> PaymentReturns {
        var sum = PaymentReturns()
        for paid in reservation.onlinePayments {
            let returns = try await PaymentReturns(
                of: .init(.reservation, reservation.id),
                paidBy: paid.payment,
                payer: reservation.holder,
                refunded: paid.refunded,
                in: self
            )
            sum.add(returns)
        }
        return sum
    }

    /// Returns the refund records of the given reservations, in order. A refund that moved no money has no such record.
    package func refunds(of reservations: [Reservation]) async throws(TransactionError) -> [Refund] {
        let ids = reservations.flatMap { reservation in
            reservation.refunds.filter { $0.amount > 0 }.map { (id: $0.id, payer: reservation.holder) }
        }
        return try await refunds(ids).map(\.record)
    }

    /// Returns the part of a buyer's added gift that was neither refunded nor disputed, or nil if nothing is left.
    package func keptGift(of reservation: Reservation) async throws(TransactionError) -> Money? {
        guard let id = reservation.addedDonation, let gift = try await donation(id, of: reservation.holder)?.record,
            gift.status == .succeeded
        else { return nil }
        let kept = gift.total.amount - gift.refunded - gift.disputed
        return kept > 0 ? Money(kept, gift.currency) : nil
    }

    /// Returns, for each of an event's reservations, the money that was refunded or charged back.
    package func returns(
        of reservations: [Reservation],
        at event: EventID
    ) async throws(TransactionError) -> [ReservationID: ReturnedShare] {
        let payments = reservations.flatMap { reservation in
            reservation.cardPaymentIDs.map { (id: $0, payer: reservation.holder) }
        }
        let chargebacks = try await chargebacks(of: payments, borneBy: event, from: .sales)
        var shares: [ReservationID: ReturnedShare] = [:]
        for reservation in reservations {
            shares[reservation.id] = ReturnedShare(
                refunded: reservation.refunded.amount,
                chargedBack: reservation.cardPaymentIDs.reduce(0) { $0 + (chargebacks[$1] ?? 0) }
            )
        }
        return shares
    }
}

extension Reservation {
    /// The places that were not refunded or cancelled.
    package var remainingPlaces: Int64 { places - refunds.reduce(0) { $0 + Int64($1.tickets.count) } }
}

package import DomainCore
package import DomainPayments
package import KVStore

extension ReservationPurpose: SalePurpose {
    /// Returns the event that a payment is for, so that a declined card can be counted for that event.
    package func events(of payment: Payment, in snapshot: Snapshot) async throws -> [EventID] {
        let key = TicketKeys.reservation(ReservationID(payment.purpose.id), of: payment.payer)
        return try await snapshot.record(Reservation.self, at: key).map { [$0.record.event] } ?? []
    }
}

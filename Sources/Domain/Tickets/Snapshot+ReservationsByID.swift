package import DomainCore
package import KVStore

extension Snapshot {
    /// Returns any number of reservations, in order.
    package func reservations(
        withIDs ids: [(id: ReservationID, holder: UserID)]
    ) async throws(TransactionError) -> [Reservation?] {
        try await optionalRecords(at: ids.map { TicketKeys.reservation($0.id, of: $0.holder) })
    }
}

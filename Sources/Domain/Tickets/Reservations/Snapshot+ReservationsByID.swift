package import DomainCore
package import KVStore

extension Snapshot {
    /// Returns the reservations in the order of `ids`, with nil for each one that does not exist. There is no limit on
    /// the number of ids.
    package func reservations(
        withIDs ids: [(id: ReservationID, holder: UserID)]
    ) async throws(TransactionError) -> [Reservation?] {
        try await optionalRecords(at: ids.map { TicketKeys.reservation($0.id, of: $0.holder) })
    }
}

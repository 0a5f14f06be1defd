package import DomainCore
package import KVStore

/// The places at one event that a user holds or is waiting for.
package struct PendingPlaces: Sendable {
    /// The reservations that are held or being paid, newest first.
    package let holds: [Reservation]
    /// The entries that are still in the queue, newest first.
    package let entries: [WaitlistEntry]
    /// The timestamp of the last change to any of the user's reservations at the event, including those that have ended.
    package let changedAt: Timestamp

    package init(of user: UserID, at event: EventID, in snapshot: Snapshot) async throws {
        async let allEntries: [Stored<WaitlistEntry>] = snapshot.allRecords(under: TicketKeys.waitlist(of: user))
        let allReservations: [Stored<Reservation>] = try await snapshot.allRecords(under: Reservation.keys(of: user))
        let reservations = allReservations.filter { $0.record.event == event }
        let now = snapshot.timestamp.instant
        holds = reservations.map(\.record).filter { [.held, .processing].contains($0.status(at: now)) }
        entries = try await allEntries.map(\.record).filter { $0.event == event && $0.isWaiting }
        changedAt = reservations.map(\.version).max() ?? .zero
    }
}

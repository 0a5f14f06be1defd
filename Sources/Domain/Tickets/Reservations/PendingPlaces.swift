package import DomainCore
package import KVStore

/// The places at one event that a user holds or is waiting for.
package struct PendingPlaces: Sendable {
    /// The reservations that are held or being paid, newest first.
    package let holds: [Reservation]
    /// The user's waitlist entries that are still in the queue, or whose offer is among ``holds``, newest first.
    package let entries: [WaitlistEntry]
    /// The timestamp of the last change to any of the user's reservations at the event, including those that have ended.
    package let changedAt: Timestamp

    /// Selects which of the user's reservations are read. A user's reservations have no index by event.
    package enum Scope: Sendable {
        case all
        /// Only the reservations that the event's waitlist has offered to the user.
        case waitlist
    }

    package init(_ scope: Scope, of user: UserID, at event: EventID, in snapshot: Snapshot) async throws {
        async let allEntries: [Stored<WaitlistEntry>] = snapshot.allRecords(under: TicketKeys.waitlist(of: user))
        let allReservations: [Stored<Reservation>]
        switch scope {
        case .all: allReservations = try await snapshot.allRecords(under: Reservation.keys(of: user))
        case .waitlist:
            let offers = try await allEntries.map(\.record).filter { $0.event == event }.compactMap(\.reservation)
            allReservations = try await snapshot.records(at: offers.map { TicketKeys.reservation($0, of: user) })
        }
        let reservations = allReservations.filter { $0.record.event == event }
        let now = snapshot.timestamp.instant
        let holds = reservations.map(\.record).filter { [.held, .processing].contains($0.status(at: now)) }
        self.holds = holds
        entries = try await allEntries.map(\.record).filter { entry in
            entry.event == event && (entry.isWaiting || holds.contains { $0.id == entry.reservation })
        }
        changedAt = reservations.map(\.version).max() ?? .zero
    }

    /// Returns whether another choice of places may replace `hold`. That requires that the user chose the hold
    /// themselves and has not begun to pay.
    package func isChangeable(_ hold: Reservation) -> Bool {
        hold.status == .held && hold.staffOrder == nil && !entries.contains { $0.reservation == hold.id }
    }
}

package import DomainCore
import DomainEvents
package import DomainNotifications
package import KVStore

extension TicketsCapability: NoticeOriginProvider {
    /// Returns the event's organization as the sender of a notification about one of the user's own reservations.
    /// Returns nil for any other notification.
    package static func origin(
        of subject: NoticeSubject,
        for user: UserID,
        _ snapshot: Snapshot
    ) async throws -> NoticeOrigin? {
        guard subject.type == "reservation",
            let sale = try await snapshot.reservation(ReservationID(subject.id), of: user),
            let event = try await snapshot.event(sale.event)
        else { return nil }
        return .organization(event.organizationID, timeZone: event.details.timeZone)
    }
}

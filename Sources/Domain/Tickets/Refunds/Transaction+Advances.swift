import DomainAccounts
import DomainCore
import DomainEvents
import DomainNotifications
import KVStore

extension Transaction {
    /// Asks the event's managers to decide which tickets end, after the gateway has returned a part of their price.
    ///
    /// - Parameters:
    ///   - advance: See ``SaleBalance/advance``.
    ///   - revision: A new id, which distinguishes this notification from others.
    func reportAdvance(_ advance: Int64, of reservation: Reservation, revision: RefundID, at now: Instant) async throws
    {
        guard advance > 0, reservation.status == .paid,
            let event = try await event(reservation.event), event.status != .cancelled
        else { return }
        try notify(
            try await staff(of: event.organizationID, atLeast: .manager).map(\.user),
            Notices.ticketsRefunded,
            about: NoticeSubject("reservation", reservation.id.rawValue),
            facts: [
                .variant(Notice.toOrganizer), NoticeArgument("event", .text(event.details.name)),
                NoticeArgument("amount", .money(Money(advance, reservation.currency))),
                NoticeArgument("tickets", .text("0")), NoticeArgument("reservation", .text(reservation.id.description)),
            ],
            revision: revision.rawValue,
            at: now
        )
    }
}

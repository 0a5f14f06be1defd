package import DomainCore
import DomainEvents
package import DomainNotifications
import KVStore

/// Emails a guest the link with which they confirm their free places.
package struct FreePlacesHeld: Job {
    package static let kind = JobKind(99, "free-places-held")

    let reservation: ReservationID
    let holder: UserID
    package var unknownFields = UnknownFields()

    package var subject: UInt64 { reservation.rawValue }

    init(_ reservation: Reservation) {
        self.reservation = reservation.id
        holder = reservation.holder
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        reservation = try reader.id(1)
        holder = try reader.id(2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, reservation)
        writer.id(2, holder)
    }

    package static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(FreePlacesHeld.self) { job, run in
            let key = TicketKeys.reservation(job.reservation, of: job.holder)
            guard let held = try await run.snapshot.record(Reservation.self, at: key)?.record, held.status == .held,
                let event = try await run.snapshot.event(held.event)
            else { return { _ in } }
            // The email omits the name that was typed, so that a stranger cannot put their own text into it.
            let message = Notifier.Message(
                user: held.holder,
                notice: Notices.confirmTickets,
                subject: NoticeSubject("reservation", held.id.rawValue),
                facts: [
                    NoticeArgument("event", .text(event.details.name)), NoticeArgument("time", .instant(held.expires)),
                ],
                cause: .visitor
            )
            return try await notifier.notify(message, run)
        }
    }
}

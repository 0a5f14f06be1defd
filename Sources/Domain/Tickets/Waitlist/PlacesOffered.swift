import DomainCore
import DomainEvents
import DomainNotifications
import KVStore

/// Notifies a waitlisted user that places are held for them.
struct PlacesOffered: Job {
    static let kind = JobKind(40, "places-offered")
    let reservation: ReservationID
    let user: UserID
    var subject: UInt64 { reservation.rawValue }
    var unknownFields = UnknownFields()

    init(_ reservation: Reservation) {
        self.reservation = reservation.id
        user = reservation.holder
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        reservation = try reader.id(1)
        user = try reader.id(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, reservation)
        writer.id(2, user)
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(PlacesOffered.self) { job, run in
            let key = TicketKeys.reservation(job.reservation, of: job.user)
            guard let reservation = try await run.snapshot.record(Reservation.self, at: key)?.record else {
                throw RecordError("reservation \(job.reservation) is missing")
            }
            let event = try await run.snapshot.requiredEvent(reservation.event)
            if event.isHiddenByAdmin { return { _ in } }
            let facts = [
                NoticeArgument("event", .text(event.details.name)),
                NoticeArgument("until", .instant(reservation.expires)),
                NoticeArgument("reservation", .text(reservation.id.description)),
            ]
            return try await notifier.notify(
                .init(
                    user: job.user,
                    notice: Notices.placesOffered,
                    subject: NoticeSubject("reservation", job.reservation.rawValue),
                    facts: facts + run.snapshot.places(of: reservation),
                    cause: reservation.guest?.isConfirmed == false ? .visitor : .recipient
                ),
                run
            )
        }
    }
}

extension Snapshot {
    /// Returns one line per item of a reservation, such as `2 × Runner`.
    func places(of reservation: Reservation) async throws(TransactionError) -> [NoticeArgument] {
        let types: [Stored<TicketType>] = try await records(at: reservation.typeKeys)
        return zip(reservation.items, types).map { item, type in
            NoticeArgument("places", .text("\(item.quantity) × \(type.record.details.name)"))
        }
    }
}

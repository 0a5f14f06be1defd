import DomainCore
import DomainEvents
import DomainNotifications
import KVStore

/// Notifies the organizers' webhooks of a check-in.
struct TicketCheckedIn: Job {
    static let kind = JobKind(35, "ticket-checked-in")
    let checkIn: CheckIn
    var subject: UInt64 { checkIn.ticket.rawValue }
    var unknownFields = UnknownFields()

    init(_ checkIn: CheckIn) { self.checkIn = checkIn }

    init(from reader: inout RecordReader) throws(RecordError) { checkIn = try reader.record(1) }

    func write(to writer: inout RecordWriter) { writer.record(1, checkIn) }

    static func handler() -> JobHandler {
        JobHandler.commit(TicketCheckedIn.self) { job, run in
            let organization = try await run.snapshot.requiredEvent(job.checkIn.event).organizationID
            guard try await run.snapshot.hasWebhook(organization, for: .ticketCheckedIn) else { return { _ in } }
            return { txn in
                try await txn.notifyWebhooks(
                    .ticketCheckedIn,
                    CheckInPayload(job.checkIn),
                    of: organization,
                    at: run.now
                )
            }
        }
    }
}

import DomainAccounts
import DomainCore
import DomainEvents
import DomainNotifications
import KVStore

/// Notifies one party of a ticket transfer. Each party has its own job, stored in their home.
struct TicketTransferred: Job {
    static let kind = JobKind(34, "ticket-transferred")
    let ticket: TicketID
    let event: EventID
    let giver: UserID
    let receiver: UserID
    /// Whether this job notifies the receiver rather than the giver.
    let isForReceiver: Bool
    /// The ticket's code revision after the transfer.
    let code: UInt64
    var subject: UInt64 { ticket.rawValue }
    var revision: UInt64 { code << 1 | (isForReceiver ? 1 : 0) }
    var unknownFields = UnknownFields()

    init(_ ticket: Ticket, by giver: UserID, isForReceiver: Bool) {
        self.ticket = ticket.id
        event = ticket.event
        self.giver = giver
        receiver = ticket.holder
        self.isForReceiver = isForReceiver
        code = UInt64(ticket.revision)
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        ticket = try reader.id(1)
        event = try reader.id(2)
        giver = try reader.id(3)
        receiver = try reader.id(4)
        isForReceiver = try reader.flag(5)
        code = try reader.number(6)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, ticket)
        writer.id(2, event)
        writer.id(3, giver)
        writer.id(4, receiver)
        writer.flag(5, isForReceiver)
        writer.number(6, code)
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(TicketTransferred.self) { job, run in
            let event = try await run.snapshot.requiredEvent(job.event)
            let facts = [
                NoticeArgument("event", .text(event.details.name)),
                NoticeArgument("giver", .text(try await run.snapshot.username(of: job.giver))),
                NoticeArgument("receiver", .text(try await run.snapshot.username(of: job.receiver))),
                NoticeArgument("ticket", .text(job.ticket.description)),
            ]
            let notify = try await notifier.notify(
                .init(
                    user: job.isForReceiver ? job.receiver : job.giver,
                    notice: Notices.ticketTransferred,
                    subject: NoticeSubject("ticket", job.ticket.rawValue),
                    facts: facts,
                    cause: .account(job.giver),
                    tracking: job.isForReceiver ? MailTracking(job.ticket, part: job.receiver.rawValue) : nil
                ),
                run
            )
            return try await job.respectingErasures(notify, run.snapshot)
        }
    }
}

extension Snapshot {
    /// Returns a user's name, or a placeholder if they have no account.
    fileprivate func username(of user: UserID) async throws(TransactionError) -> String {
        try await self.user(user)?.username.description ?? Notification.erasedName
    }
}

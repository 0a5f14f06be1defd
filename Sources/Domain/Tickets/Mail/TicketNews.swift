import DomainAccounts
import DomainCore
import DomainEvents
import DomainNotifications
import KVStore

/// Notifies one user of a change to an event or a ticket. The job is stored in the user's home.
struct TicketNews: Job {
    static let kind = JobKind(166, "ticket-news")
    let news: News
    let event: EventID
    let user: UserID
    /// The id of the waitlist entry, the reservation, the ticket or the user that the notification concerns.
    let subject: UInt64
    /// Distinguishes the jobs for one subject.
    let revision: UInt64
    /// The user who passed the ticket on or had it sent.
    var giver: UserID?
    var unknownFields = UnknownFields()

    enum News: UInt64, Sendable {
        /// The event was cancelled while the user waited for places or held unpaid ones.
        case cancelled = 1
        /// The sale ended while the user waited.
        case waitlistClosed = 2
        /// The user holds tickets, and the date or the venue has changed.
        case moved = 3
        /// A ticket was passed on to the user's address.
        case received = 4
        /// The user has passed a ticket on to an email address.
        case passedOn = 5
        /// Staff sent the user their ticket.
        case sent = 6
        /// A buyer is sent all the tickets of a sale that they still hold.
        case saleSent = 7
        /// Another person has the user's place.
        case replaced = 8
    }

    init(_ news: News, of event: EventID, for user: UserID, about subject: some Identifier) {
        self.news = news
        self.event = event
        self.user = user
        self.subject = subject.rawValue
        revision = event.rawValue
    }

    /// - Parameter ticket: The ticket after it was passed on.
    init(_ news: News, of ticket: Ticket, for user: UserID, giver: UserID) {
        self.news = news
        event = ticket.event
        self.user = user
        subject = ticket.id.rawValue
        revision = UInt64(ticket.revision) << 8 | news.rawValue
        self.giver = giver
    }

    /// Creates the job that sends a buyer all the tickets of this ticket's sale that they still hold.
    init(resending ticket: Ticket, by sender: UserID) {
        self.init(.saleSent, of: ticket.event, for: ticket.buyer, about: ticket.reservation)
        giver = sender
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        news = try reader.choice(1)
        event = try reader.id(2)
        user = try reader.id(3)
        subject = try reader.number(4)
        revision = try reader.number(5)
        giver = try reader.id(ifPresent: 6)
    }

    func write(to writer: inout RecordWriter) {
        writer.choice(1, news)
        writer.id(2, event)
        writer.id(3, user)
        writer.number(4, subject)
        writer.number(5, revision)
        writer.id(6, giver)
    }

    func schedule(at now: Instant, in txn: Transaction) throws(TransactionError) {
        // The same job may be waiting already.
        txn.cancel(self, at: Home(of: user), due: now)
        try txn.schedule(self, at: Home(of: user), due: now)
    }

    private func cause(in event: Event) -> MailCause {
        switch news {
        case .moved: .account(event.owner, for: event.organizationID)
        case .received: .account(giver ?? event.owner)
        case .sent, .saleSent: .account(giver ?? event.owner, for: event.organizationID)
        case .replaced: .account(giver ?? event.owner)
        // Anybody can wait or hold places with a guest's address, in any number of visits.
        case .cancelled, .waitlistClosed: user.isGuest ? .visitor : .recipient
        case .passedOn: .recipient
        }
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(TicketNews.self) { job, run in
            let event = try await run.snapshot.requiredEvent(job.event)
            if job.news == .moved, event.status == .cancelled { return { _ in } }
            let notice =
                switch job.news {
                case .cancelled: Notices.cancelledBeforePurchase
                case .waitlistClosed: Notices.waitlistClosed
                case .moved: Notices.eventMoved
                case .received: Notices.ticketReceived
                case .passedOn: Notices.ticketPassedOn
                case .sent, .saleSent: Notices.ticketSent
                case .replaced: Notices.guestReplaced
                }
            var facts = [NoticeArgument("event", .text(event.details.name))]
            var subject = NoticeSubject("event", event.id.rawValue)
            if job.news == .passedOn { facts.append(NoticeArgument("ticket", .text(String(job.subject)))) }
            if job.news == .received, let giver = job.giver {
                facts.append(NoticeArgument("giverId", .text(giver.description)))
                subject = NoticeSubject("ticket", job.subject)
            }
            if job.news == .sent { subject = NoticeSubject("ticket", job.subject) }
            if job.news == .saleSent { subject = NoticeSubject("reservation", job.subject) }
            let isTracked = job.news == .received || job.news == .sent
            return try await notifier.notify(
                .init(
                    user: job.user,
                    notice: notice,
                    subject: subject,
                    facts: facts,
                    cause: job.cause(in: event),
                    tracking: isTracked ? MailTracking(TicketID(job.subject), part: job.user.rawValue) : nil
                ),
                run
            )
        }
    }
}

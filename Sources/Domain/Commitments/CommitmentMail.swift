import DomainAccounts
package import DomainCore
import DomainDonations
import DomainEvents
import DomainNotifications
import DomainTickets
import KVStore

/// Emails a promiser the link to pay, or a reminder. The job is in the event's home, and exists while an email is
/// planned. The emails stop if the event accepts no donations, its organization is suspended or the person is blocked.
/// They do not resume on their own when that ends: see ``Commitments/sendLinks(of:by:)``.
struct CommitmentMail: Job {
    static let kind = JobKind(12, "commitment-mail")
    /// The maximum number of emails in one series: the link and two reminders.
    static let limit: Int64 = 3
    /// The delay after a person's last entry, in which clerks can correct it and the raise continues at lower levels.
    static let quietTime = Duration.hours(1)
    static let interval = Duration.days(7)

    let event: EventID
    let party: PromiserID
    let due: Instant
    var subject: UInt64 { party.rawValue }
    var unknownFields = UnknownFields()

    /// Returns nil if no email is planned, or no commitment is open.
    init?(_ own: PartyCommitments) {
        guard let due = own.nextMailAt, !own.open.isEmpty else { return nil }
        event = own.event
        party = own.id
        self.due = due
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        event = try reader.id(1)
        party = try reader.id(2)
        due = try reader.instant(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, event)
        writer.id(2, party)
        writer.instant(3, due)
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(Self.self) { job, run in
            guard let seen = try await job.party(in: run.snapshot) else { return { _ in } }
            let event = try await run.snapshot.requiredEvent(job.event)
            let promiser = try await run.snapshot.promiser(seen.id, at: job.event)
            var planned: JobChanges?
            if let user = promiser.user, try await run.snapshot.mayAskForPayment(to: event, from: user) {
                planned = try await notifier.notify(message(to: user, promiser, seen, event), run)
            }
            let notify = planned
            return { txn in
                guard let old = try await job.party(in: txn) else { return }
                var own = old
                own.nextMailAt = nil
                if let notify {
                    try await notify(txn)
                    own.mailsSent += 1
                    own.hasNewBalance = own.hasNewBalance && own.due != seen.due
                    if own.mailsSent < limit { own.nextMailAt = max(run.now, job.due).advanced(by: interval) }
                }
                try await txn.store(own, replacing: old)
            }
        }
    }

    /// Returns nil if the job is obsolete.
    private func party(in view: some RecordView) async throws -> PartyCommitments? {
        let own = try await view.commitments(of: party, at: event)
        return own.flatMap { CommitmentMail($0) }?.due == due ? own : nil
    }

    private static func message(
        to user: UserID,
        _ promiser: Promiser,
        _ own: PartyCommitments,
        _ event: Event
    ) -> Notifier.Message {
        let isFirst = own.mailsSent == 0 && own.open.allSatisfy(\.gifts.isEmpty)
        return Notifier.Message(
            user: user,
            notice: isFirst ? Notices.commitmentsDue : Notices.commitmentsReminder,
            subject: NoticeSubject(promiser.guestObject.kind.name, own.id.rawValue),
            facts: [
                NoticeArgument("event", .text(event.details.name)), NoticeArgument("total", .money(own.due)),
                NoticeArgument("page", .text("commitments")),
            ],
            cause: .account(event.owner, for: event.organizationID)
        )
    }

    /// Returns nil, so that no email is sent, if nothing is left to pay or the person may no longer be asked.
    static func content(for mail: MailContext) async throws -> MailContent? {
        let id = PromiserID(mail.subject.id)
        let snapshot = mail.snapshot
        guard let user = mail.user else { return nil }
        let sale = try await snapshot.reservation(ReservationID(id.rawValue), of: user)
        guard let eventID = try await snapshot.promiser(id, of: user)?.event ?? sale?.event,
            let own = try await snapshot.commitments(of: id, at: eventID), !own.open.isEmpty
        else { return nil }
        let event = try await snapshot.requiredEvent(eventID)
        guard try await snapshot.mayAskForPayment(to: event, from: user) else { return nil }
        var content = MailContent()
        content.organization = event.organizationID
        if user.isGuest, let name = try await snapshot.people(behind: [own], at: eventID)[0].ownName {
            content.greeting = .named(name)
        }
        // A guest's link is added by the capability that signs it.
        if !user.isGuest { content.paragraphs = ["\(mail.settings.siteURL)/\(mail.subject.type)s/\(id)/commitments"] }
        return content
    }
}

extension Snapshot {
    fileprivate func mayAskForPayment(to event: Event, from user: UserID) async throws -> Bool {
        guard event.acceptsPromisedGifts, try await !isSuspended(event.organizationID) else { return false }
        return try await !unblocked([user]).isEmpty
    }
}

extension PartyCommitments {
    fileprivate var mayGetMail: Bool { mailsSent < CommitmentMail.limit }

    /// Whether no link for the present balance was sent, or reminders have stopped early.
    var awaitsLink: Bool { !open.isEmpty && (mailsSent == 0 || hasNewBalance || mayGetMail && nextMailAt == nil) }

    /// Postpones the first email after each entry, so that it covers all commitments. An entry after the first email
    /// waits for the next reminder, if one is planned.
    mutating func scheduleMail(afterEntryAt now: Instant) {
        guard mayGetMail, mailsSent == 0 || nextMailAt.map({ $0 < now }) ?? true else { return }
        nextMailAt = now.advanced(by: CommitmentMail.quietTime)
    }
}

extension Commitments {
    /// Emails the link to pay to everybody who has not had one for their present balance, and resumes reminders that
    /// had stopped. For organizers. Idempotent.
    package func sendLinks(of id: EventID, by user: UserID) async throws {
        let snapshot = try await services.database.snapshot()
        _ = try await event(id, for: user, as: .organizer, in: snapshot)
        let pages = ListCursor(pageSize: 50) {
            try await snapshot.records(PartyCommitments.self, under: CommitmentKeys.parties(of: id), $0)
        }
        try await pages.forEachPage { page in
            let waiting = try await snapshot.people(behind: page.map(\.record).filter(\.awaitsLink), at: id)
            let parties = waiting.filter { $0.promiser.user != nil }.map(\.promiser.id)
            if parties.isEmpty { return }
            _ = try await services.database.transact { txn in
                for party in parties {
                    guard let old = try await txn.commitments(of: party, at: id), old.awaitsLink else { continue }
                    var own = old
                    if own.hasNewBalance {
                        own.mailsSent = 0
                        own.hasNewBalance = false
                    }
                    own.nextMailAt = min(old.nextMailAt ?? .latest, services.now)
                    try await txn.store(own, replacing: old)
                }
            }
        }
    }
}

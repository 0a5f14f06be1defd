import DomainAccounts
import DomainCore
import DomainNotifications
import KVStore

/// Notifies one user or guest. It holds no name or address of a person, so erasure need not look for it.
struct MeetingNoticeJob: Job {
    static let kind = JobKind(127, "meeting-notice")

    let message: MeetingMessage
    /// The recipient, or nil for a guest.
    let user: UserID?
    /// The recipient, or in a notice to an organizer the attendee whom it is about.
    let attendee: AttendeeID
    /// The ``MeetingFact/number`` of the fact that caused this job.
    let number: UInt64
    var unknownFields = UnknownFields()

    var subject: UInt64 { attendee.rawValue }
    var revision: UInt64 { number }
    /// A user's deliveries must be in their home. Guests are spread over all homes.
    var home: Home { user.map { Home(of: $0) } ?? Home(of: attendee) }

    init(_ message: MeetingMessage, to attendee: MeetingAttendee, number: UInt64) {
        self.message = message
        user = attendee.user
        self.attendee = attendee.id
        self.number = number
    }

    init(_ message: MeetingMessage, toOrganizer organizer: UserID, about attendee: AttendeeID, number: UInt64) {
        self.message = message
        user = organizer
        self.attendee = attendee
        self.number = number
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        message = try reader.record(1)
        user = try reader.id(ifPresent: 2)
        attendee = try reader.id(3)
        number = try reader.number(4)
    }

    func write(to writer: inout RecordWriter) {
        writer.record(1, message)
        writer.id(2, user)
        writer.id(3, attendee)
        writer.number(4, number)
    }

    /// Returns the writes that schedule a job for each attendee. An organizer who attends is notified of their own
    /// changes too, because only the email updates their calendar.
    static func schedule(
        _ message: MeetingMessage,
        to attendees: [MeetingAttendee],
        number: UInt64,
        _ run: JobRun
    ) -> JobChanges {
        let recipients = attendees.filter { !$0.isErased }
        return { txn in
            for attendee in recipients {
                let job = MeetingNoticeJob(message, to: attendee, number: number)
                try txn.schedule(job, at: job.home, due: run.now)
            }
        }
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.together(MeetingNoticeJob.self) { jobs, group in
            let attendees: [Stored<MeetingAttendee>] = try await group.snapshot.records(
                at: jobs.map { MeetingKeys.attendee($0.attendee, of: $0.message.meeting) }
            )
            let snapshot = group.snapshot.remembering()
            var meetings: [MeetingID: (organization: OrganizationID, isWithheld: Bool)] = [:]
            for id in Set(jobs.map(\.message.meeting)).sorted() {
                let meeting = try await snapshot.meeting(id).record
                meetings[id] = (meeting.organization, try await snapshot.isWithheld(meeting))
            }
            let notices = zip(jobs, attendees).compactMap { job, attendee -> PendingNotice? in
                guard let meeting = meetings[job.message.meeting], !meeting.isWithheld || job.message.endsInvitation
                else { return nil }
                return PendingNotice(job: job, attendee: attendee.record, organization: meeting.organization)
            }
            let users = try await notifyUsers(notices, notifier, group)
            var mails: [AddressMail] = []
            for notice in notices { if let mail = try await notice.mailToGuest(snapshot) { mails.append(mail) } }
            let guests = try await notifier.notify(mails, group)
            return { txn in
                try await users(txn)
                try await guests(txn)
            }
        }
    }

    private static func notifyUsers(
        _ notices: [PendingNotice],
        _ notifier: Notifier,
        _ group: JobGroup
    ) async throws -> JobChanges {
        let users = Set(notices.compactMap(\.job.user)).sorted()
        if users.isEmpty { return { _ in } }
        let quoted = Set(notices.filter { $0.job.message.kind == .answered }.compactMap(\.attendee.user)).sorted()
        let erased = try await group.snapshot.erased(among: users + quoted)
        var messages: [Notifier.Message] = []
        for notice in notices {
            guard let user = notice.job.user, !erased.contains(user) else { continue }
            messages.append(try await notice.message(to: user, erased: erased, group.snapshot))
        }
        let keys = Notifier.keys(of: users)
        let found = try await group.snapshot.entries(at: keys)
        let recipients = try await notifier.recipients(users, keys[...], found[...], of: .meetings, group.snapshot)
        let notify = try await notifier.notify(messages, recipients, group)
        return { txn in
            // An erasure that began after the snapshot may already have searched the host's inbox for the name.
            for user in quoted where !erased.contains(user) { txn.check(Erasure.key(of: user).bytes, .isAbsent) }
            try await notify(txn)
        }
    }
}

private struct PendingNotice {
    let job: MeetingNoticeJob
    let attendee: MeetingAttendee
    let organization: OrganizationID

    func message(to user: UserID, erased: Set<UserID>, _ snapshot: Snapshot) async throws -> Notifier.Message {
        var facts = job.message.facts(attendee: job.attendee)
        if job.message.kind == .answered {
            let isErased = attendee.isErased || attendee.user.map(erased.contains) == true
            let name = isErased ? Notification.erasedName : try await snapshot.disclosed([attendee])[0].name
            facts.append(NoticeArgument(MeetingMessage.Argument.attendeeName, .text(name)))
        }
        if job.message.kind == .wrote {
            facts.append(NoticeArgument(MeetingMessage.Argument.message, .text("\(job.number)")))
        }
        return .init(
            user: user,
            notice: job.message.kind.notice,
            subject: job.message.subject,
            facts: facts,
            cause: cause,
            tracking: tracking
        )
    }

    func mailToGuest(_ snapshot: Snapshot) async throws -> AddressMail? {
        guard job.user == nil, let address = attendee.email else { return nil }
        return AddressMail(
            to: address,
            notice: job.message.kind.notice,
            subject: job.message.subject,
            facts: job.message.facts(attendee: job.attendee),
            language: try await guestLanguage(snapshot),
            isLimited: !attendee.isConfirmed,
            isOptional: true,
            cause: cause,
            tracking: tracking
        )
    }

    /// Until a guest has answered on a page, the inviter's language is the best guess.
    private func guestLanguage(_ snapshot: Snapshot) async throws -> Language {
        if let own = attendee.locale?.language { return own }
        return try await snapshot.noticePreferences(of: attendee.invitedBy)?.language ?? .english
    }

    /// The account whose email quota is charged, if any.
    private var cause: MailCause {
        let author = job.message.author ?? attendee.invitedBy
        return switch job.message.kind {
        case .invited, .changed, .reminder, .feedback: .account(author, for: organization)
        case .cancelled, .removed: .cancellation(by: author, for: organization)
        case .answered, .wrote, .full: .recipient
        }
    }

    /// Tracks the delivery of invitations, changes and cancellations. A request for feedback is not tracked, because
    /// its absence would show organizers who has already given feedback.
    private var tracking: MailTracking? {
        [.invited, .changed, .cancelled, .removed].contains(job.message.kind) ? attendee.mailTracking : nil
    }
}

extension MeetingAttendee {
    var mailTracking: MailTracking { MailTracking(meeting, part: id.rawValue) }
}

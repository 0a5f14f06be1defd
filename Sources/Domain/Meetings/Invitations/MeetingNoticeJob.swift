internal import DomainAccounts
internal import DomainCore
internal import DomainNotifications
internal import KVStore

/// Notifies one user or guest. It holds no name or address of a person, so erasure need not look for it.
struct MeetingNoticeJob: Job {
    static let kind = JobKind(127, "meeting-notice")

    let message: MeetingMessage
    /// The recipient, or nil for a guest.
    let user: UserID?
    /// The recipient, or in ``MeetingMessage/Kind/answered`` the attendee who answered.
    let attendee: AttendeeID
    /// The fact's number.
    let number: UInt64
    var unknownFields = UnknownFields()

    var subject: UInt64 { attendee.rawValue }
    var revision: UInt64 { number }
    /// A user's deliveries must be in their home. Guests are spread over all homes.
    var home: Home { user.map { Home(of: $0) } ?? Home(of: attendee) }

    init(_ message: MeetingMessage, to attendee: MeetingAttendee, number: UInt64) {
        (self.message, user, self.attendee, self.number) = (message, attendee.user, attendee.id, number)
    }

    init(_ message: MeetingMessage, toCreator creator: UserID, about attendee: AttendeeID, number: UInt64) {
        (self.message, user, self.attendee, self.number) = (message, creator, attendee, number)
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

    /// Returns the writes that schedule a job for each attendee but the one whose request it was.
    static func schedule(
        _ message: MeetingMessage,
        to attendees: [MeetingAttendee],
        except actor: UserID?,
        number: UInt64,
        _ limits: GuestMailLimits,
        _ run: JobRun
    ) -> JobChanges {
        let recipients = attendees.filter { !$0.isErased && (actor == nil || $0.user != actor) }
        return { txn in
            for attendee in recipients {
                // Counted here, a page at a time: the guests' own jobs run in parallel and would conflict.
                if attendee.user == nil, !attendee.isConfirmed {
                    guard try await limits.allowance(ofInviter: attendee.invitedBy).take(at: run.now, txn) else {
                        continue
                    }
                }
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
            let pairs = Array(zip(jobs, attendees.map(\.record)))
            let users = try await notifyUsers(pairs, notifier, group)
            let guests = try await notifyGuests(pairs, notifier, group)
            return { txn in
                try await users(txn)
                try await guests(txn)
            }
        }
    }

    private static func notifyUsers(
        _ pairs: [(MeetingNoticeJob, MeetingAttendee)],
        _ notifier: Notifier,
        _ group: JobGroup
    ) async throws -> JobChanges {
        let users = Set(pairs.compactMap(\.0.user)).sorted()
        if users.isEmpty { return { _ in } }
        let quoted = Set(pairs.filter { $0.0.message.kind == .answered }.compactMap(\.1.user)).sorted()
        let erased = try await group.snapshot.erased(among: users + quoted)
        let messages = pairs.compactMap { job, attendee -> Notifier.Message? in
            guard let user = job.user, !erased.contains(user) else { return nil }
            var facts = job.message.facts(attendee: job.attendee)
            if job.message.kind == .answered {
                let name = attendee.user.map(erased.contains) == true ? Notification.erasedName : attendee.name
                facts.append(NoticeArgument(MeetingMessage.Argument.attendeeName, .text(name)))
            }
            return .init(user: user, notice: job.message.kind.notice, subject: job.message.subject, facts: facts)
        }
        let keys = Notifier.keys(of: users)
        let found = try await group.snapshot.entries(at: keys)
        let recipients = try await notifier.recipients(users, keys[...], found[...], of: .meetings, group.snapshot)
        let notify = try await notifier.notify(messages, recipients, group)
        return { txn in
            // An erasure that began after the snapshot may already have searched the creator's inbox for the name.
            for user in quoted where !erased.contains(user) { txn.check(Erasure.key(of: user).bytes, .isAbsent) }
            try await notify(txn)
        }
    }

    /// Mails guests, each in the language of the user who invited them.
    private static func notifyGuests(
        _ pairs: [(MeetingNoticeJob, MeetingAttendee)],
        _ notifier: Notifier,
        _ group: JobGroup
    ) async throws -> JobChanges {
        let remembering = group.snapshot.remembering()
        var prepared: [(allowance: Allowance?, send: JobChanges)] = []
        for (job, guest) in pairs where job.user == nil {
            guard let address = guest.email else { continue }
            let mail = AddressMail(
                to: address,
                notice: job.message.kind.notice,
                subject: job.message.subject,
                facts: job.message.facts(attendee: job.attendee),
                language: try await remembering.noticePreferences(of: guest.invitedBy)?.language ?? .english,
                isLimited: !guest.isConfirmed,
                isOptional: true
            )
            let allowance = guest.isConfirmed ? GuestMailLimits.allowance(ofConfirmed: address) : nil
            prepared.append((allowance, try await notifier.notify([mail], group)))
        }
        let mails = prepared
        return { txn in
            for mail in mails {
                if try await mail.allowance?.take(at: group.now, txn) ?? true { try await mail.send(txn) }
            }
        }
    }
}

internal import DomainAccounts
package import DomainCore
package import DomainNotifications
internal import KVStore

/// The part of the meetings capability that tells people and their calendars about meetings.
enum MeetingInvitations {
    static func register(in registry: inout ServiceRegistry) {
        let meetings = registry[Meetings.self]
        let limits = GuestMailLimits(settings: meetings.settings)
        let handlers = [MeetingFact.handler(meetings.organizers, limits), MeetingFanOut.handler(limits)]
        registry.add(MeetingCalendars(meetings, registry), jobHandlers: handlers)
        registry.add(MeetingReplies(meetings))
    }

    static let requestSubjects = [
        RequestSubjectRule(deletable: .calendarFeed) { (user: UserID) in CalendarFeed.key(of: user) }
    ]

    /// Must come before the parts that delete the index of a user's invitations.
    static let personalData: [PersonalDataPart] = [
        // Without the secret: a token alone is enough to request an export.
        .export("calendarFeed", at: CalendarFeed.key(of:)) { (feed: CalendarFeed) in
            ["createdAt": .init(feed.createdAt)]
        },
        .step("name-in-meeting-answers", eraseNameInAnswers),
        .delete(under: CalendarFeed.key(of:)),
    ]

    /// Removes a user's name from the notifications that told creators of their answers.
    ///
    /// The cursor is a length, a place of that length among the user's invitations, and a cursor in the creator's inbox.
    @Sendable private static func eraseNameInAnswers(_ context: inout ErasureContext) async throws -> [UInt8]? {
        let invitations = MeetingKeys.invitations(of: context.user)
        let cursor = context.cursor ?? [0]
        let (place, inner) = (cursor.dropFirst().prefix(Int(cursor[0])), cursor.dropFirst(1 + Int(cursor[0])))
        let start = invitations.bytes + place
        func cursorAt(_ key: [UInt8]) -> [UInt8] {
            [UInt8(invitations.place(of: key).count)] + invitations.place(of: key)
        }
        let page = try await context.snapshot.scan(KeyRange(start, invitations.range.upper), limit: 1)
        let nextInvitation = page.next.map(cursorAt)
        guard let item = page.entries.first else { return nextInvitation }
        let entry = try Stored<MeetingIndexEntry>(item.entry, at: item.key).record
        let creator = try await context.snapshot.meeting(entry.meeting).record.creator
        let own = NoticeArgument(MeetingMessage.Argument.attendee, .text(entry.attendee?.description ?? ""))
        let after = item.key == start && !inner.isEmpty ? Array(inner) : nil
        let next = try await context.visitNotifications(of: creator, after: after) { stored, context in
            guard stored.record.notice == Notices.meetingAnswered.rawValue, stored.record.facts.contains(own),
                let erased = stored.record.erasing(where: { $0.name == MeetingMessage.Argument.attendeeName })
            else { return }
            context.replace(erased.key, version: stored.version, with: erased)
        }
        return next.map { cursorAt(item.key) + $0 } ?? nextInvitation
    }
}

extension MeetingsCapability: NotificationProvider {
    package static let templates = [
        Notices.meetingInvited, Notices.meetingChanged, Notices.meetingCancelled, Notices.meetingReminder,
        Notices.meetingAnswered, Notices.meetingFull,
    ]

    package static func notificationHandlers(_ notifier: Notifier) -> [JobHandler] {
        [MeetingNoticeJob.handler(notifier)]
    }

    package static func mailContent(for mail: MailContext) async throws -> MailContent? {
        try await MeetingMail.content(for: mail)
    }
}

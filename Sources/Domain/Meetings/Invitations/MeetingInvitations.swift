import DomainAccounts
package import DomainCore
package import DomainNotifications
import KVStore

/// Registers the part of the meetings capability that notifies people and their calendars, and erases its data.
enum MeetingInvitations {
    static func register(in registry: inout ServiceRegistry) {
        let meetings = registry[Meetings.self]
        let handlers = [MeetingFact.handler(meetings), MeetingFanOut.handler]
        registry.add(MeetingCalendars(meetings, registry), jobHandlers: handlers)
        registry.add(MeetingReplies(meetings))
    }

    static let requestSubjects = [
        RequestSubjectRule(deletable: .calendarFeed) { (user: UserID) in CalendarFeed.key(of: user) }
    ]

    /// Must come before the parts that delete the index of a user's invitations.
    static let personalData: [PersonalDataPart] = [
        // The feed's secret is left out, because an access token alone is enough to request an export.
        .export("calendarFeed", at: CalendarFeed.key(of:)) { (feed: CalendarFeed) in
            ["createdAt": .init(feed.createdAt)]
        },
        .step("name-in-meeting-answers", eraseNameInAnswers), .step("meeting-guests", eraseGuest),
        .delete(under: CalendarFeed.key(of:)),
    ]

    /// Removes a user's name from the notifications that told hosts of their answers.
    ///
    /// The cursor is a length, a place of that length among the user's invitations, and a cursor in the hosts' inboxes.
    @Sendable private static func eraseNameInAnswers(_ context: inout ErasureContext) async throws -> [UInt8]? {
        let invitations = MeetingKeys.invitations(of: context.user)
        let cursor = context.cursor ?? [0]
        let place = cursor.dropFirst().prefix(Int(cursor[0]))
        let inner = cursor.dropFirst(1 + Int(cursor[0]))
        let start = invitations.bytes + place
        func cursorAt(_ key: [UInt8]) -> [UInt8] {
            [UInt8(invitations.place(of: key).count)] + invitations.place(of: key)
        }
        let page = try await context.snapshot.scan(KeyRange(start, invitations.range.upper), limit: 1)
        let nextInvitation = page.next.map(cursorAt)
        guard let item = page.entries.first else { return nextInvitation }
        let entry = try Stored<MeetingIndexEntry>(item.entry, at: item.key).record
        let after = item.key == start && !inner.isEmpty ? Array(inner) : nil
        return try await eraseName(of: entry, after: after, &context).map { cursorAt(item.key) + $0 } ?? nextInvitation
    }

    /// Erases the first guest with one of the user's confirmed addresses. That also removes the guest from the index.
    ///
    /// The cursor is the guest's key, followed by a cursor in the hosts' inboxes until those are done.
    @Sendable private static func eraseGuest(_ context: inout ErasureContext) async throws -> [UInt8]? {
        let prefixes = context.confirmedAddresses.map(MeetingKeys.invitations(to:))
        let guests = try await context.snapshot.page(MeetingAttendee.byAddress, under: prefixes, PageRequest(limit: 1))
        guard let guest = guests.items.first?.record else { return nil }
        let key = MeetingKeys.attendee(guest.id, of: guest.meeting).bytes
        if context.cursor == key {
            // The guest's waiting emails are in this home.
            context.homes.insert(Home(of: guest.id))
            try await context.registry[Meetings.self].eraseAttendee(MeetingIndexEntry(guest))
            return [0]
        }
        let after = context.cursor.flatMap { $0.starts(with: key) ? Array($0.dropFirst(key.count)) : nil }
        return try await eraseName(of: MeetingIndexEntry(guest), after: after, &context).map { key + $0 } ?? key
    }

    /// Marks a cursor in the inbox of a later host. No place in an inbox begins with these bytes.
    private static let successorMark = Array("successor".utf8)

    /// Visits one page of the inbox of one of a meeting's hosts.
    ///
    /// The cursor is a place in the creator's inbox, or ``successorMark``, a host's position and a place in theirs.
    private static func eraseName(
        of entry: MeetingIndexEntry,
        after: [UInt8]?,
        _ context: inout ErasureContext
    ) async throws -> [UInt8]? {
        let hosts = try await context.snapshot.meeting(entry.meeting).record.hosts
        var position = 0
        var place = after ?? []
        if place.starts(with: successorMark) {
            position = place.dropFirst(successorMark.count).prefix(4).reduce(0) { $0 << 8 | Int($1) }
            place = Array(place.dropFirst(successorMark.count + 4))
        }
        guard position < hosts.count else { return nil }
        let own = NoticeArgument(MeetingMessage.Argument.attendee, .text(entry.attendee?.description ?? ""))
        let next = try await context.visitNotifications(of: hosts[position], after: place.isEmpty ? nil : place) {
            stored,
            context in
            guard stored.record.notice == Notices.meetingAnswered.rawValue, stored.record.facts.contains(own),
                let erased = stored.record.erasing(where: { $0.name == MeetingMessage.Argument.attendeeName })
            else { return }
            context.replace(erased.key, version: stored.version, with: erased)
        }
        if next == nil { position += 1 }
        if position == 0 || position == hosts.count { return next }
        return successorMark + withUnsafeBytes(of: UInt32(position).bigEndian) { Array($0) } + (next ?? [])
    }
}

extension MeetingsCapability: NotificationProvider {
    package static let templates = [
        Notices.meetingInvited, Notices.meetingChanged, Notices.meetingCancelled, Notices.meetingReminder,
        Notices.meetingAnswered, Notices.meetingFull, Notices.meetingFeedback, Notices.meetingMessage,
    ]

    package static func notificationHandlers(_ notifier: Notifier) -> [JobHandler] {
        [MeetingNoticeJob.handler(notifier)]
    }

    package static func mailContent(for mail: MailContext) async throws -> MailContent? {
        try await MeetingMail.content(for: mail)
    }
}

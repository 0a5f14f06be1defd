import DomainAccounts
import DomainCalendar
import DomainCore
import DomainNotifications
import KVStore

/// Completes an email about a meeting with its details, the link for answering, and the calendar part.
///
/// All of these show the meeting as it is when the email is sent. Emails may overtake each other, and this way a late
/// email cannot take a calendar back to an earlier state.
struct MeetingMail {
    private let mail: MailContext
    private let meeting: Meeting
    private let attendee: MeetingAttendee
    /// Whether an admin has hidden the meeting or its organization, or has blocked all who run the organization.
    private let isWithheld: Bool
    private let timetable: MeetingTimetable
    /// The occurrence that the email is about, or else the next one.
    private let shown: MeetingOccurrence

    private static let maxAgendaCharacters = 5_000

    /// Returns nil for an email that has become wrong or pointless while it waited.
    static func content(for mail: MailContext) async throws -> MailContent? {
        let id = MeetingID(mail.subject.id)
        let page = "\(mail.settings.siteURL)/meetings/\(id)"
        var content = MailContent()
        if mail.notice.rawValue == Notices.meetingAnswered.rawValue {
            content.arguments["link"] = page + (mail.occurrence.map { "/dates/\($0)" } ?? "")
            return content
        }
        guard let own = try await MeetingMail(mail, about: id) else { return nil }
        if own.uses(Notices.meetingMessage) { return try await own.relayedMessage(page: page) }
        guard own.isRelevant, try await !mail.snapshot.isBlocked(attendee: own.attendee) else { return nil }
        if !own.isWithheld { content.organization = own.meeting.organization }
        content.replyTo = try await own.replyAddress()
        let entry = try await CalendarEntry(own.meeting, sender: mail.settings.sender.address, in: mail.snapshot)
        // Users get the same link as guests, so that they can answer without signing in.
        let token = InvitationLink(for: own.attendee, to: id).token(mail.tokens)
        let link = token.map { "\(mail.settings.siteURL)/rsvps/\($0)" } ?? page
        content.arguments["link"] = link + own.subpage
        content.arguments["details"] = try await own.details(organizer: entry.organizer.name)
        if own.hasCalendarPart {
            let file = CalendarFile(
                entry.addressed(to: own.attendee, at: mail.address, tokens: mail.tokens, because: own.createdAt)
            )
            content.calendar = MailCalendarPart(method: file.method.rawValue, text: file.text)
        }
        return content
    }

    private init?(_ mail: MailContext, about id: MeetingID) async throws {
        guard let attendeeID = mail.text(MeetingMessage.Argument.attendee).flatMap({ AttendeeID($0) }),
            var meeting = try await mail.snapshot.record(Meeting.self, at: MeetingKeys.meeting(id))?.record,
            let attendee = try await mail.snapshot.record(
                MeetingAttendee.self,
                at: MeetingKeys.attendee(attendeeID, of: id)
            )
        else { return nil }
        isWithheld = try await mail.snapshot.isWithheld(meeting)
        // The cancellation for a removed attendee or a hidden meeting must not repeat the meeting's texts.
        if isWithheld || attendee.record.isRemoved {
            meeting.location = nil
            meeting.link = nil
            meeting.agenda = nil
            meeting.cancelReason = nil
            meeting.changes = []
            meeting.heldDetails = []
        }
        let timetable = MeetingTimetable(meeting)
        let occurrence = mail.occurrence.map(meeting.slot(onDateOf:))
        self.mail = mail
        self.meeting = meeting
        self.attendee = attendee.record
        self.timetable = timetable
        shown = occurrence.flatMap(timetable.occurrence(at:)) ?? timetable.current(at: mail.snapshot.timestamp.instant)
    }

    private func uses(_ notice: Notice) -> Bool { mail.notice.rawValue == notice.rawValue }

    private var isReminder: Bool { uses(Notices.meetingReminder) }
    private var isCancellation: Bool { uses(Notices.meetingCancelled) }
    private var topic: MeetingTopic? {
        MeetingTopic.allCases.first { $0.name == mail.text(MeetingMessage.Argument.scope) }
    }

    /// Whether the email is about an occurrence that this meeting no longer has, or about the end of the series there.
    private var isAboutDroppedDate: Bool {
        mail.occurrence.map { !timetable.series.contains(meeting.slot(onDateOf: $0)) } ?? false
    }

    private var hasCalendarPart: Bool {
        if let topic { return topic.isInCalendars && meeting.status == .scheduled }
        return [Notices.meetingInvited, Notices.meetingChanged, Notices.meetingCancelled].contains(where: uses)
    }

    /// The path, below the meeting's page, of the page that the email is about.
    private var subpage: String {
        if uses(Notices.meetingFeedback) { return "/rate?date=\(shown.occurrence)" }
        if mail.text(MeetingMessage.Argument.scope) == MeetingMessage.Ending.continued.name { return "/dates" }
        // The page follows a date that has since gone to a later part.
        return mail.occurrence.map { "/dates/\($0)" } ?? ""
    }

    /// Returns the invitation's own address, from which a reply goes to the organizers. The organization's contact
    /// address may be read by others, so it is used only on a site that cannot receive the reply.
    private func replyAddress() async throws -> String? {
        let own = mail.tokens.address(CalendarEntry.replyPurpose, [meeting.id.rawValue, attendee.id.rawValue])
        if mail.settings.receivesMail { return own }
        return try await mail.snapshot.profile(of: meeting.organization)?.contactEmail ?? own
    }

    /// Returns the email that gives an organizer an attendee's message. Returns nil if the message was erased or the
    /// recipient is no longer an organizer.
    private func relayedMessage(page: String) async throws -> MailContent? {
        guard let user = mail.user,
            try await mail.snapshot.effectiveRole(of: user, in: meeting.organization) ?? .member >= .manager
        else { return nil }
        guard let number = mail.text(MeetingMessage.Argument.message).flatMap({ UInt64($0) }) else { return nil }
        let key = MeetingKeys.messages(of: attendee.id, in: meeting.id).appending(number)
        guard let message = try await mail.snapshot.record(AttendeeMessage.self, at: key)?.record else { return nil }
        let name = try await mail.snapshot.disclosed([attendee])[0].name
        let lines = [DirectionalText.isolated(name) + ":"] + Self.quoted(message.text)
        var content = MailContent()
        content.arguments = ["link": page + "/messages", "details": lines.joined(separator: "\n")]
        content.replyTo = message.sender ?? attendee.email
        return content
    }

    /// Quoting keeps a user's text apart from ours, and its URLs from becoming links.
    private static func quoted(_ text: String) -> [String] {
        text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map { "> " + $0 }
    }

    private var createdAt: Instant? {
        let fact = mail.facts.first { $0.name == MeetingMessage.Argument.createdAt }
        return if case .instant(let instant)? = fact?.value { instant } else { nil }
    }

    /// Whether the email should still be sent.
    private var isRelevant: Bool {
        if attendee.isErased || attendee.mergedInto != nil { return false }
        if isWithheld, !isCancellation || !meeting.wasCancelled && !attendee.isRemoved { return false }
        // The scope "attendee" marks a withdrawn invitation, which is obsolete if the attendee was invited again.
        if mail.text(MeetingMessage.Argument.scope) == "attendee" { return attendee.isRemoved }
        guard isReminder else { return true }
        return !attendee.isRemoved && !isAboutDroppedDate && !shown.isCancelled
            && shown.endsAt > mail.snapshot.timestamp.instant
    }

    private func details(organizer: String) async throws -> String {
        let labels = Labels(mail.language)
        var lines = ["\(labels.organizer) \(DirectionalText.isolated(organizer))"]
        if isAboutDroppedDate { return lines[0] }
        if meeting.wasCancelled || attendee.isRemoved || shown.isCancelled {
            if let reason = shown.cancelReason ?? meeting.cancelReason {
                lines += [labels.reason] + Self.quoted(reason)
            }
            return (lines + (isCancellation ? [] : [labels.withdrawn])).joined(separator: "\n")
        }
        let zone = timetable.zone
        lines += [
            "\(labels.start) \(MeetingMessage.text(shown.startsAt, in: zone))",
            "\(labels.end) \(MeetingMessage.text(shown.endsAt, in: zone))",
        ]
        if let own = attendee.locale?.timeZone.flatMap({ NamedTimeZone($0) }),
            own.localTime(at: shown.startsAt) != zone.localTime(at: shown.startsAt)
        {
            lines.append("\(labels.localStart) \(MeetingMessage.text(shown.startsAt, in: own))")
        }
        if meeting.recurrence != nil { lines.append(labels.series ?? "Repeats: \(timetable.series.summary)") }
        if let location = shown.location { lines.append("\(labels.location) \(DirectionalText.isolated(location))") }
        if let link = shown.link { lines += [labels.link, link] }
        if let agenda = try await mail.snapshot.agenda(of: shown, in: meeting), !agenda.isEmpty {
            lines += ["", labels.agenda] + Self.quoted(CalendarEntry.clipped(agenda, to: Self.maxAgendaCharacters))
        }
        return lines.joined(separator: "\n")
    }
}

extension MailContext {
    /// The occurrence of a series that the email is about.
    fileprivate var occurrence: LocalDateTime? {
        text(MeetingMessage.Argument.occurrence).flatMap { LocalDateTime($0) }
    }
}

private struct Labels {
    let organizer: String
    let start: String
    let end: String
    let localStart: String
    let location: String
    let link: String
    let agenda: String
    let withdrawn: String
    let reason: String
    /// Replaces the rule in words, which exists only in English.
    var series: String?

    init(_ language: Language) {
        switch language {
        case .english:
            organizer = "Organizer:"
            start = "Start:"
            end = "End:"
            location = "Location:"
            link = "Join online:"
            agenda = "Agenda:"
            localStart = "Start in your time:"
            reason = "Reason:"
            withdrawn = "This has been cancelled in the meantime."
        case .german:
            organizer = "Organisator:"
            start = "Beginn:"
            end = "Ende:"
            location = "Ort:"
            link = "Online teilnehmen:"
            agenda = "Tagesordnung:"
            localStart = "Beginn in Ihrer Ortszeit:"
            reason = "Grund:"
            withdrawn = "Das wurde inzwischen abgesagt."
            series = "Dieses Treffen wiederholt sich. Alle Termine finden Sie unter dem Link unten."
        case .spanish:
            organizer = "Organiza:"
            start = "Inicio:"
            end = "Fin:"
            location = "Lugar:"
            link = "Participar en línea:"
            agenda = "Orden del día:"
            localStart = "Inicio en su hora local:"
            reason = "Motivo:"
            withdrawn = "Entretanto se ha cancelado."
            series = "Esta reunión se repite. Todas las fechas están en el enlace de abajo."
        case .french:
            organizer = "Organisateur :"
            start = "Début :"
            end = "Fin :"
            location = "Lieu :"
            link = "Participer en ligne :"
            agenda = "Ordre du jour :"
            localStart = "Début à votre heure locale :"
            reason = "Motif :"
            withdrawn = "Cela a été annulé entre-temps."
            series = "Cette réunion se répète. Toutes les dates figurent sous le lien ci-dessous."
        }
    }
}

package import DomainAttachments
package import DomainCalendar
import DomainCore

package enum MeetingLimits {
    package static let nameCharacters = 1...200
    package static let locationCharacters = 1...500
    package static let linkCharacters = 1...2_000
    package static let notesCharacters = 0...50_000
    package static let commentCharacters = 0...2_000
    package static let reasonCharacters = 1...500
    package static let durationMinutes: ClosedRange<Int64> = 1...10_080
    package static let capacity: ClosedRange<Int64> = 1...100_000
    package static let reminderMinutes: ClosedRange<Int64> = 1...40_320
    package static let rating: ClosedRange<Int64> = 1...5
    package static let inviteesPerRequest = 1...500
    /// Checked before an invitation, so concurrent invitations may exceed it slightly.
    static let attendees: Int64 = 200_000
    /// Applies to a meeting's changed occurrences, and to an attendee's answers for single occurrences.
    static let exceptions = 1_000
    /// Leaves room below the size limit of a value for the longest agenda and minutes.
    static let changesBytes = 512 << 10
}

/// The members of a meeting that its organizers edit.
package struct MeetingDetails: Hashable, Sendable {
    package var name: String
    package var start: LocalDateTime
    package var timeZone: String
    package var durationMinutes = 60
    package var recurrence: RecurrenceRule?
    package var location: String?
    /// The URL for joining online.
    package var link: String?
    package var agenda: String?
    /// The written record of the meeting, not a duration. Only organizers and attendees see it and the attachments.
    package var minutes: String?
    package var attachments: [AttachmentID] = []
    /// The most attendees who can accept, or nil for no limit.
    package var capacity: Int?
    /// How long before each start the reminder is sent, or nil for no reminder.
    package var reminderMinutes: Int? = 1_440

    package init(name: String, start: LocalDateTime, timeZone: String) {
        self.name = name
        self.start = start
        self.timeZone = timeZone
    }

    /// Returns the details with the time zone's canonical name and the rule's canonical form.
    ///
    /// - Throws: `invalid`, `unsupported-recurrence`.
    func validated() throws(DomainError) -> MeetingDetails {
        var errors = ValidationErrorCollector()
        errors.check("/name", name, characters: MeetingLimits.nameCharacters)
        errors.check("/durationMinutes", durationMinutes, in: MeetingLimits.durationMinutes)
        errors.check(location: location, link: link, agenda: agenda, minutes: minutes)
        errors.check("/capacity", capacity, in: MeetingLimits.capacity)
        errors.check("/reminderMinutes", reminderMinutes, in: MeetingLimits.reminderMinutes)
        if capacity != nil, recurrence != nil {
            errors.add("/capacity", "not-with-recurrence", "must be absent for a meeting that repeats")
        }
        guard let zone = NamedTimeZone(timeZone) else {
            errors.add("/timeZone", "unknown-time-zone", "must be an IANA time zone name such as Europe/Berlin")
            throw .invalid(errors.faults)
        }
        try errors.finish()
        var details = self
        do throws(RecurrenceError) {
            details.recurrence = try OccurrenceSeries(start: start, zone: zone, rule: recurrence).rule
        } catch {
            throw .unsupportedRecurrence(error)
        }
        details.timeZone = zone.name
        return details
    }

    /// Returns whether both give the same times to the occurrences that they share.
    func hasSameSlots(as other: MeetingDetails) -> Bool {
        guard start == other.start, timeZone == other.timeZone else { return false }
        return recurrence?.pattern(from: start.date) == other.recurrence?.pattern(from: start.date)
    }

    /// Returns whether attendees' calendars show both alike, apart from the agenda.
    func hasSameEntry(as other: MeetingDetails) -> Bool {
        hasSameSlots(as: other) && recurrence?.end == other.recurrence?.end && durationMinutes == other.durationMinutes
            && name == other.name && location == other.location && link == other.link
    }
}

extension Meeting {
    package var details: MeetingDetails {
        get {
            var details = MeetingDetails(name: name, start: start, timeZone: timeZone)
            details.durationMinutes = durationMinutes
            details.recurrence = recurrence
            details.location = location
            details.link = link
            details.agenda = agenda
            details.minutes = minutes
            details.attachments = attachments
            details.capacity = capacity
            details.reminderMinutes = reminderMinutes
            return details
        }
        set {
            name = newValue.name
            start = newValue.start
            timeZone = newValue.timeZone
            durationMinutes = newValue.durationMinutes
            recurrence = newValue.recurrence
            location = newValue.location
            link = newValue.link
            agenda = newValue.agenda
            minutes = newValue.minutes
            attachments = newValue.attachments
            capacity = newValue.capacity
            reminderMinutes = newValue.reminderMinutes
        }
    }
}

extension ValidationErrorCollector {
    mutating func check(_ pointer: String, _ number: Int?, in range: ClosedRange<Int64>) {
        guard let number, !range.contains(Int64(number)) else { return }
        add(pointer, "out-of-range", "must be from \(range.lowerBound) to \(range.upperBound)")
    }

    /// Validates the texts that both a meeting and an occurrence have.
    mutating func check(location: String?, link: String?, agenda: String?, minutes: String?) {
        if let location { check("/location", location, characters: MeetingLimits.locationCharacters) }
        if let link, !MeetingLimits.isLink(link) {
            add("/link", "no-https-url", "must be an https URL of at most 2000 characters")
        }
        if let agenda { check("/agenda", agenda, characters: MeetingLimits.notesCharacters, lines: true) }
        if let minutes { check("/minutes", minutes, characters: MeetingLimits.notesCharacters, lines: true) }
    }
}

extension MeetingLimits {
    /// Returns whether a text is an https URL with a host. Credentials are refused, because they can disguise the host.
    package static func isLink(_ text: String) -> Bool {
        let scalars = text.unicodeScalars
        let scheme = "https://"
        guard scalars.count <= linkCharacters.upperBound, text.prefix(scheme.count).lowercased() == scheme else {
            return false
        }
        let isPlain = scalars.allSatisfy { scalar in
            !scalar.properties.isWhitespace && ![.control, .format].contains(scalar.properties.generalCategory)
                && !"<>\"\\".unicodeScalars.contains(scalar)
        }
        let authority = scalars.dropFirst(scheme.count).prefix { !"/?#".unicodeScalars.contains($0) }
        return isPlain && !authority.contains("@") && authority.first.map { $0 != ":" } ?? false
    }
}

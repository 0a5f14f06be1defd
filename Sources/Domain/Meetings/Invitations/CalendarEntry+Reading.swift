import DomainAccounts
import DomainCalendar
import DomainCore
import DomainNotifications
import KVStore

extension CalendarEntry {
    /// The purpose of the token in an attendee's `ORGANIZER` address.
    static let replyPurpose = "calendar-reply"
    /// The most occurrences whose notes are read. A series may have notes for 1,000, with up to 400 KB each.
    private static let maxNotesRead = 20

    /// Reads what the entry of a meeting needs.
    ///
    /// - Parameter sender: The site's sender address. It is the `ORGANIZER` unless the entry becomes an invitation.
    init(_ meeting: Meeting, sender: String, in snapshot: Snapshot) async throws {
        let name = try await snapshot.name(of: meeting.organization)
        self.init(meeting: meeting, organizer: Party(name: name, address: sender), stamp: meeting.updatedAt)
        let remembering = snapshot.remembering()
        for occurrence in MeetingTimetable(meeting).heldWithEarlierDetails(limit: Self.maxNotesRead) {
            held.append(occurrence.occurrence)
            agendas[occurrence.occurrence] = try await remembering.agenda(of: occurrence, in: meeting)
        }
        let now = LocalDateTime(minutesSince1970: Int(snapshot.timestamp.instant.milliseconds / 60_000))
        let withNotes = meeting.changes.filter { $0.hasNotes && !$0.isCancelled && !held.contains($0.occurrence) }
        let distance = { (change: OccurrenceChange) in
            abs((change.start ?? change.occurrence).minutesSince1970 - now.minutesSince1970)
        }
        let nearest = withNotes.sorted { distance($0) < distance($1) }.prefix(Self.maxNotesRead).map(\.occurrence)
        guard !nearest.isEmpty else { return }
        let keys = nearest.map { MeetingKeys.notes($0, of: meeting.id) }
        // A feed reads its meetings from later snapshots, so notes may be missing.
        for case (let index, let entry?) in try await snapshot.entries(at: keys).enumerated() {
            agendas[nearest[index]] = try Stored<OccurrenceNotes>(entry, at: keys[index].bytes).record.agenda
        }
    }

    /// Returns the entry as an invitation, with an `ORGANIZER` address that identifies the attendee.
    ///
    /// - Parameter cause: The time of the change that is announced. A removal or an entered answer does not
    ///   change the meeting, but needs a later `DTSTAMP`.
    func addressed(
        to attendee: MeetingAttendee,
        at address: String,
        tokens: MailTokens,
        because cause: Instant? = nil
    ) -> CalendarEntry {
        let replyAddress = tokens.address(Self.replyPurpose, [meeting.id.rawValue, attendee.id.rawValue])
        return CalendarEntry(
            meeting: meeting,
            organizer: Party(name: organizer.name, address: replyAddress ?? organizer.address),
            stamp: [attendee.invitedAt, attendee.answeredAt, cause].compactMap(\.self).reduce(stamp, max),
            agendas: agendas,
            held: held,
            recipient: (attendee, address)
        )
    }
}

extension Snapshot {
    func address(of attendee: MeetingAttendee) async throws(TransactionError) -> String? {
        guard let user = attendee.user else { return attendee.email }
        return try await self.user(user)?.profile.email
    }

    /// Returns the name of an organization, or of the user whose personal one it is.
    func name(of organization: OrganizationID) async throws(TransactionError) -> String {
        try await displayName(of: organization) ?? Notification.erasedName
    }
}

package import DomainCalendar
package import DomainCore
import KVStore

/// The criteria for listing attendees. A nil criterion matches every attendee.
package struct AttendeeFilter: Hashable, Sendable {
    /// Search terms that must all occur in the name or address that organizers see.
    package var words: String?
    package var answer: MeetingAnswer?
    /// The occurrence that ``answer`` is for, or nil for the whole meeting.
    package var occurrence: LocalDateTime?

    package init(words: String? = nil, answer: MeetingAnswer? = nil, occurrence: LocalDateTime? = nil) {
        self.words = words
        self.answer = answer
        self.occurrence = occurrence
    }
}

/// Lists and counts attendees by their answers.
extension Meetings {
    /// Answers for one occurrence have no counters, so counting them reads every attendee.
    private static let maxAttendeesCounted = 10_000

    /// Lists a meeting's attendees for its organizers, in the order of their first invitation.
    ///
    /// - Throws: `not-found`, also for other readers.
    package func attendees(
        of id: MeetingID,
        for user: UserID,
        matching filter: AttendeeFilter = AttendeeFilter(),
        _ page: PageRequest
    ) async throws -> (meeting: Meeting, page: Page<MeetingAttendee>) {
        let snapshot = try await services.database.snapshot()
        let view = try await view(as: .user(user, of: id), in: snapshot)
        guard view.role == .organizer else { throw DomainError.notFound }
        let date = filter.occurrence.flatMap(MeetingTimetable(view.meeting).occurrence(at:))
        let search = TextSearch(filter.words ?? "")
        let found: Page<MeetingAttendee> = try await page.select(
            where: { attendee in
                guard attendee.isInvited(to: date, of: view.meeting), search.matches([attendee.name, attendee.email])
                else { return false }
                return filter.answer == nil
                    || filter.answer == attendee.countedAnswer(for: filter.occurrence, in: view.meeting)
            },
            in: { part throws(TransactionError) in
                let stored = try await snapshot.records(
                    MeetingAttendee.self,
                    under: MeetingKeys.attendees(of: id),
                    part
                )
                let items = try await snapshot.disclosed(stored.items.map(\.record))
                return Page(items: items, places: stored.places, next: stored.next)
            }
        )
        return (view.meeting, found)
    }

    /// Counts the answers for a meeting that the caller has read.
    package func tally(of view: MeetingView) async throws -> MeetingTally {
        try await services.database.snapshot().tally(of: view.meeting.id)
    }

    /// Counts the answers for one occurrence. Returns nil for a series with too many attendees.
    package func tally(of view: MeetingView, on occurrence: LocalDateTime) async throws -> MeetingTally? {
        let meeting = view.meeting
        let snapshot = try await services.database.snapshot()
        let whole = try await snapshot.tally(of: meeting.id)
        if meeting.recurrence == nil { return whole }
        guard whole.total <= Self.maxAttendeesCounted else { return nil }
        let date = MeetingTimetable(meeting).occurrence(at: occurrence)
        var counts: [MeetingAnswer: Int64] = [:]
        var cursor = snapshot.all(MeetingAttendee.self, under: MeetingKeys.attendees(of: meeting.id))
        while let page = try await cursor.nextPage() {
            for attendee in page.items.map(\.record) where attendee.isInvited(to: date, of: meeting) {
                counts[attendee.countedAnswer(for: occurrence, in: meeting), default: 0] += 1
            }
        }
        return MeetingTally(
            invited: counts[.invited] ?? 0,
            accepted: counts[.accepted] ?? 0,
            rejected: counts[.rejected] ?? 0,
            maybe: counts[.maybe] ?? 0
        )
    }
}

extension MeetingAttendee {
    /// A date that was held before the invitation does not count, unless the series was recorded afterwards.
    fileprivate func isInvited(to date: MeetingOccurrence?, of meeting: Meeting) -> Bool {
        if isRemoved { return false }
        guard let date, meeting.recurrence != nil, exception(for: date.occurrence) == nil else { return true }
        return date.endsAt > invitedAt || date.endsAt <= meeting.createdAt
    }

    /// An outdated answer for a whole meeting still counts, because it keeps its place.
    fileprivate func countedAnswer(for occurrence: LocalDateTime?, in meeting: Meeting) -> MeetingAnswer {
        occurrence == nil || meeting.recurrence == nil ? answer : currentAnswer(for: occurrence, in: meeting)
    }
}

extension Snapshot {
    func tally(of id: MeetingID) async throws(TransactionError) -> MeetingTally {
        let answers: [MeetingAnswer] = [.invited, .accepted, .rejected, .maybe]
        let counts = try await counters(answers.map { MeetingKeys.count($0, of: id) })
        return MeetingTally(invited: counts[0], accepted: counts[1], rejected: counts[2], maybe: counts[3])
    }
}

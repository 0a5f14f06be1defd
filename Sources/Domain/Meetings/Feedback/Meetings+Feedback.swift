package import DomainCalendar
import DomainConfiguration
package import DomainCore
import KVStore

extension Meetings {
    /// Records or replaces an attendee's feedback on an occurrence that they accepted. It is taken from the start of
    /// the occurrence until `meetings.feedbackDays` after its end.
    ///
    /// - Parameter local: Required for a series.
    /// - Throws: `not-found`, `forbidden`, `invalid`, `archived`, `illegal-transition`.
    @discardableResult package func giveFeedback(
        rating: Int,
        comment: String?,
        on local: LocalDateTime?,
        as caller: MeetingCaller
    ) async throws -> MeetingFeedback {
        var errors = ValidationErrorCollector()
        errors.check("/rating", rating, in: MeetingLimits.rating)
        if let comment { errors.check("/comment", comment, characters: MeetingLimits.commentCharacters, lines: true) }
        try errors.finish()
        let number = services.ids.obscure(try await services.ids.mint(1)[0])
        return try await services.database.transact { txn in
            let view = try await view(as: caller, in: txn, at: txn.now())
            let id = view.meeting.id
            let (attendee, occurrence) = try admitFeedback(on: local, view)
            if let user = attendee.user { txn.requireNotErased(user) }
            let feedback = MeetingFeedback(on: occurrence, rating: rating, comment: comment == "" ? nil : comment)
            let linkKey = MeetingKeys.feedbackLink(on: occurrence, of: attendee.id, in: id)
            var old: MeetingFeedback?
            if let link = try await txn.record(MeetingFeedbackLink.self, at: linkKey)?.record {
                old = try await txn.record(at: link.key(in: id))?.record
                txn.put(feedback, at: link.key(in: id))
            } else {
                let link = MeetingFeedbackLink(occurrence, number: number)
                txn.put(link, at: linkKey)
                try txn.insert(feedback, at: link.key(in: id))
            }
            for scope in [nil, occurrence] {
                let totals = MeetingKeys.feedbackTotals(on: scope, of: id)
                if old == nil { try txn.add(1, to: totals.count.bytes) }
                try txn.add(Int64(rating - (old?.rating ?? 0)), to: totals.sum.bytes)
            }
            return feedback
        }.value
    }

    private func admitFeedback(
        on local: LocalDateTime?,
        _ view: MeetingView
    ) throws(DomainError) -> (MeetingAttendee, LocalDateTime) {
        let meeting = view.meeting
        try meeting.requireNotArchived()
        let notAccepted = DomainError(.forbidden, "forbidden", "Only attendees who have accepted can give feedback.")
        guard let attendee = view.attendee else { throw notAccepted }
        guard local != nil || meeting.recurrence == nil else {
            throw .invalid("/occurrence", "required", "is required for a meeting that repeats")
        }
        guard let found = MeetingTimetable(meeting).occurrence(at: local ?? meeting.start) else {
            throw .unknownOccurrence
        }
        guard attendee.answer(for: found.occurrence) == .accepted else { throw notAccepted }
        guard !found.isCancelled else { throw .meetingStep("This meeting was cancelled, so it takes no feedback.") }
        guard found.startsAt <= view.now else { throw .meetingStep("Feedback opens when the meeting starts.") }
        guard found.endsAt > earliestEndForFeedback(at: view.now) else {
            throw .meetingStep("Feedback closed \(settings[.meetingFeedbackDays]) days after the meeting.")
        }
        return (attendee, found.occurrence)
    }

    /// Returns the time after which an occurrence must have ended to still take feedback.
    func earliestEndForFeedback(at now: Instant) -> Instant {
        now.advanced(by: .days(-settings[.meetingFeedbackDays]))
    }

    /// Returns the occurrences on which the reader can give feedback now, latest first.
    package func occurrencesOpenForFeedback(_ view: MeetingView) -> [MeetingOccurrence] {
        guard let attendee = view.attendee, view.meeting.status != .archived else { return [] }
        return MeetingTimetable(view.meeting).occurrences(
            from: earliestEndForFeedback(at: view.now),
            to: view.now.advanced(by: .milliseconds(1)),
            limit: MeetingLimits.exceptions
        ) { !$0.isCancelled && attendee.answer(for: $0.occurrence) == .accepted }.reversed()
    }

    /// Returns the feedback that the reader has given on an occurrence.
    package func ownFeedback(on occurrence: LocalDateTime, _ view: MeetingView) async throws -> MeetingFeedback? {
        guard let attendee = view.attendee else { return nil }
        let snapshot = try await services.database.snapshot()
        let key = MeetingKeys.feedbackLink(on: occurrence, of: attendee.id, in: attendee.meeting)
        guard let link = try await snapshot.record(MeetingFeedbackLink.self, at: key)?.record else { return nil }
        return try await snapshot.record(at: link.key(in: attendee.meeting))?.record
    }

    /// Returns the feedback on one occurrence or on all, for the meeting's organizers. It does not name its authors.
    ///
    /// - Throws: `not-found`, also for other readers.
    package func feedback(
        on occurrence: LocalDateTime?,
        of id: MeetingID,
        for user: UserID,
        _ page: PageRequest
    ) async throws -> MeetingFeedbackSummary {
        let snapshot = try await services.database.snapshot()
        guard try await view(as: .user(user, of: id), in: snapshot).role == .organizer else {
            throw DomainError.notFound
        }
        let keys = MeetingKeys.feedbackTotals(on: occurrence, of: id)
        let totals = try await snapshot.counters([keys.count, keys.sum])
        let found: Page<Stored<MeetingFeedback>> = try await snapshot.records(
            under: MeetingKeys.feedback(on: occurrence, of: id),
            page
        )
        let items = Page(items: found.items.map(\.record), places: found.places, next: found.next)
        return MeetingFeedbackSummary(count: totals[0], ratingSum: totals[1], page: items)
    }
}

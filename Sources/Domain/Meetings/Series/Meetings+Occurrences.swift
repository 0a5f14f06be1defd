package import DomainAttachments
package import DomainCalendar
package import DomainCore
package import KVStore

/// An occurrence with its agenda, minutes and files.
package struct OccurrenceView: Sendable {
    package let occurrence: MeetingOccurrence
    /// Its own agenda, and otherwise the meeting's, as it was when the occurrence ended.
    package let agenda: String?
    /// Its own minutes. Those of a single meeting are the meeting's.
    package let minutes: String?
    /// Its own files. Those of a single meeting are the meeting's.
    package let attachments: [AttachmentID]
}

/// The members in which an occurrence differs from its series. If its start, duration, location, link or
/// agenda is nil, the occurrence uses that of the series.
package struct OccurrenceDetails: Hashable, Sendable {
    package var start: LocalDateTime?
    package var durationMinutes: Int?
    package var location: String?
    package var link: String?
    package var agenda: String?
    package var minutes: String?
    package var attachments: [AttachmentID] = []
    package var isCancelled = false
    /// Ignored unless the occurrence is cancelled.
    package var cancelReason: String?

    package init() {}

    fileprivate init(_ change: OccurrenceChange, _ notes: OccurrenceNotes) {
        start = change.start
        durationMinutes = change.durationMinutes
        location = change.location
        link = change.link
        agenda = notes.agenda
        minutes = notes.minutes
        isCancelled = change.isCancelled
        attachments = notes.attachments
        cancelReason = change.cancelReason
    }

    fileprivate func validate() throws(DomainError) {
        var errors = ValidationErrorCollector()
        errors.check("/durationMinutes", durationMinutes, in: MeetingLimits.durationMinutes)
        errors.check(location: location, link: link, agenda: agenda, minutes: minutes)
        try errors.finish()
    }
}

extension Meetings {
    // MARK: Reading

    /// Lists the occurrences that end after `from` and start before `to`, by start. Includes cancelled ones.
    package func occurrences(
        as caller: MeetingCaller,
        from: Instant?,
        to: Instant?,
        _ page: PageRequest
    ) async throws -> Page<OccurrenceView> {
        let snapshot = try await services.database.snapshot()
        let view = try await view(as: caller, in: snapshot)
        let resumed = page.after.map { Instant(milliseconds: $0.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }) }
        let found = MeetingTimetable(view.meeting).occurrences(
            from: [from, resumed].compactMap(\.self).max(),
            to: to,
            limit: page.limit + 1
        ) { page.after?.lexicographicallyPrecedes($0.cursor) ?? true }
        var items: [OccurrenceView] = []
        var bytes = 0
        for occurrence in found.prefix(page.limit) where bytes < PageRequest.usualBytes {
            let item = try await snapshot.view(of: occurrence, for: view)
            bytes += (item.agenda?.utf8.count ?? 0) + (item.minutes?.utf8.count ?? 0)
            items.append(item)
        }
        let places = items.map(\.occurrence.cursor)
        return Page(items: items, places: places, next: items.count < found.count ? places.last : nil)
    }

    /// Returns one occurrence and its meeting.
    ///
    /// - Throws: `not-found`.
    package func occurrence(
        _ local: LocalDateTime,
        as caller: MeetingCaller
    ) async throws -> (meeting: MeetingView, occurrence: OccurrenceView) {
        let snapshot = try await services.database.snapshot()
        let view = try await view(as: caller, in: snapshot)
        guard let found = MeetingTimetable(view.meeting).occurrence(at: local) else { throw DomainError.notFound }
        return (view, try await snapshot.view(of: found, for: view))
    }

    // MARK: Changing

    /// Changes one occurrence. The only occurrence of a single meeting is the meeting itself.
    ///
    /// - Parameter version: The version of the meeting that the organizer last read, or nil to edit the current one.
    /// - Throws: As ``change(_:seen:by:scope:_:)``, and `too-many-changes`.
    package func change(
        _ local: LocalDateTime,
        of id: MeetingID,
        seen version: Timestamp?,
        by user: UserID,
        _ edit: (inout OccurrenceDetails) throws -> Void
    ) async throws -> (meeting: MeetingView, occurrence: OccurrenceView) {
        var result: OccurrenceView?
        let view = try await update(id, seen: version, by: user) { meeting, now, txn in
            guard MeetingTimetable(meeting).occurrence(at: local) != nil else { throw DomainError.notFound }
            let isSingle = meeting.recurrence == nil
            let fact =
                try await isSingle
                ? apply(edit, toSingle: &meeting, by: user, at: now, in: txn)
                : apply(edit, to: local, of: &meeting, by: user, at: now, in: txn)
            if let changed = MeetingTimetable(meeting).occurrence(at: isSingle ? meeting.start : local) {
                result = try await txn.view(of: changed, in: meeting)
            }
            return fact
        }
        guard let result else { preconditionFailure("a changed occurrence stays in its series") }
        return (view, result)
    }

    private func apply(
        _ edit: (inout OccurrenceDetails) throws -> Void,
        to local: LocalDateTime,
        of meeting: inout Meeting,
        by user: UserID,
        at now: Instant,
        in txn: Transaction
    ) async throws -> MeetingFact.Change? {
        let notesKey = MeetingKeys.notes(local, of: meeting.id)
        let old = meeting.changes.first { $0.occurrence == local } ?? OccurrenceChange(local)
        let oldNotes = try await txn.record(OccurrenceNotes.self, at: notesKey)?.record ?? OccurrenceNotes()
        var details = OccurrenceDetails(old, oldNotes)
        try edit(&details)
        try details.validate()
        try Self.validate(reason: details.cancelReason, at: "/cancelReason")

        var new = try meeting.change(old, to: details, at: now)
        var notes = oldNotes
        let seriesAgenda = try await txn.seriesAgenda(forStart: new.start ?? local, in: meeting)
        notes.agenda = details.agenda == seriesAgenda && details.agenda != oldNotes.agenda ? nil : details.agenda
        notes.minutes = details.minutes
        notes.attachments = details.attachments
        new.hasNotes = notes != OccurrenceNotes()

        if notes.attachments != oldNotes.attachments {
            let owner = AttachmentOwner(.meeting, meeting.id)
            try await txn.bindAttachments(notes.attachments, replacing: oldNotes.attachments, to: owner, by: user)
        }
        if notes != oldNotes {
            if new.hasNotes { txn.put(notes, at: notesKey) } else { txn.delete(notesKey) }
            meeting.notesRevision += 1
        }
        meeting.changes.removeAll { $0.occurrence == local }
        if new != OccurrenceChange(local) {
            meeting.changes.insert(new, at: meeting.changes.count { $0.occurrence < local })
        }
        try meeting.requireChangesWithinLimits()

        if new.hasSameEntry(as: old, in: meeting) {
            let topics: KeyValuePairs<MeetingTopic, Bool> = [
                .agenda: notes.agenda != oldNotes.agenda, .minutes: notes.minutes != oldNotes.minutes,
                .files: Set(notes.attachments) != Set(oldNotes.attachments),
                .details: new.cancelReason != old.cancelReason,
            ]
            return .revision(topics, of: local)
        }
        meeting.reopenIfUnfinished(at: now)
        try meeting.requireScheduled()
        meeting.sequence += 1
        return new.isCancelled && !old.isCancelled ? .cancelled(occurrence: local) : .changed(occurrence: local)
    }

    private func apply(
        _ edit: (inout OccurrenceDetails) throws -> Void,
        toSingle meeting: inout Meeting,
        by user: UserID,
        at now: Instant,
        in txn: Transaction
    ) async throws -> MeetingFact.Change? {
        var details = meeting.details
        var own = OccurrenceDetails()
        own.location = details.location
        own.link = details.link
        own.agenda = details.agenda
        own.minutes = details.minutes
        own.attachments = details.attachments
        own.isCancelled = meeting.wasCancelled
        try edit(&own)
        details.attachments = own.attachments
        details.start = own.start ?? details.start
        details.durationMinutes = own.durationMinutes ?? details.durationMinutes
        details.location = own.location
        details.link = own.link
        details.agenda = own.agenda
        details.minutes = own.minutes
        let fact = try await apply(details, to: &meeting, by: user, at: now, in: txn)
        if own.isCancelled == meeting.wasCancelled { return fact }
        try cancel(&meeting, reason: own.cancelReason, at: now, in: txn)
        return .cancelled(occurrence: nil)
    }

    // Inlined into an async function, the two error paths crash the optimizer of Swift 6.3.1.
    @inline(never)
    private func cancel(_ meeting: inout Meeting, reason: String?, at now: Instant, in txn: Transaction) throws {
        try Self.validate(reason: reason, at: "/cancelReason")
        try meeting.requireScheduled()
        try meeting.take(.cancel, at: now)
        meeting.cancelReason = reason
    }
}

extension DomainError {
    static let tooManyOccurrenceChanges = DomainError(
        .conflict,
        "too-many-changes",
        "Too many occurrences of this series differ from its rule. End it, and create a new one."
    )
}

extension Meeting {
    /// Returns an occurrence's change with the time, place and cancellation of `details`.
    fileprivate func change(
        _ old: OccurrenceChange,
        to details: OccurrenceDetails,
        at now: Instant
    ) throws -> OccurrenceChange {
        let timetable = MeetingTimetable(self)
        let start = details.start ?? old.occurrence
        guard details.isCancelled || timetable.series.contains(old.occurrence) else {
            throw DomainError.meetingStep("This date is no longer in the series. Change the series to bring it back.")
        }
        // A value that equals the series' is no exception, and follows later changes of the series.
        let series = seriesDetails(forStart: start)
        var new = old
        new.start = start == old.occurrence ? nil : start
        new.durationMinutes = details.durationMinutes == series.durationMinutes ? nil : details.durationMinutes
        new.location = details.location == series.location ? nil : details.location
        new.link = details.link == series.link ? nil : details.link
        new.isCancelled = details.isCancelled
        new.cancelReason = details.isCancelled ? details.cancelReason : nil
        // Correcting a time in the past does not outdate the answers.
        if !new.hasSameTime(as: old, in: series), timetable.zone.instant(of: start) > now {
            new.timeSequence = sequence + 1
        }
        return new
    }
}

extension OccurrenceChange {
    fileprivate func hasSameTime(as other: OccurrenceChange, in series: SeriesDetails) -> Bool {
        start == other.start
            && (durationMinutes ?? series.durationMinutes) == (other.durationMinutes ?? series.durationMinutes)
    }

    /// Returns whether attendees' calendars show both alike, apart from the agenda.
    fileprivate func hasSameEntry(as other: OccurrenceChange, in meeting: Meeting) -> Bool {
        let series = meeting.seriesDetails(forStart: start ?? occurrence)
        return hasSameTime(as: other, in: series) && isCancelled == other.isCancelled
            && (location ?? series.location) == (other.location ?? series.location)
            && (link ?? series.link) == (other.link ?? series.link)
    }
}

extension MeetingOccurrence {
    /// Bytes that sort like the occurrences.
    fileprivate var cursor: [UInt8] {
        [startsAt.milliseconds, UInt64(clamping: occurrence.minutesSince1970)].flatMap { number in
            withUnsafeBytes(of: number.bigEndian) { Array($0) }
        }
    }
}

extension RecordView {
    /// Returns the agenda that applies to an occurrence.
    func agenda(of occurrence: MeetingOccurrence, in meeting: Meeting) async throws(TransactionError) -> String? {
        try await view(of: occurrence, in: meeting).agenda
    }

    fileprivate func view(
        of occurrence: MeetingOccurrence,
        for reader: MeetingView
    ) async throws(TransactionError) -> OccurrenceView {
        let whole = try await view(of: occurrence, in: reader.meeting)
        if reader.showsMinutes { return whole }
        return OccurrenceView(occurrence: occurrence, agenda: whole.agenda, minutes: nil, attachments: [])
    }

    fileprivate func view(
        of occurrence: MeetingOccurrence,
        in meeting: Meeting
    ) async throws(TransactionError) -> OccurrenceView {
        var notes = OccurrenceNotes()
        if meeting.recurrence == nil {
            notes.minutes = meeting.minutes
            notes.attachments = meeting.attachments
        } else if occurrence.hasNotes {
            let key = MeetingKeys.notes(occurrence.occurrence, of: meeting.id)
            notes = try await record(OccurrenceNotes.self, at: key)?.record ?? notes
        }
        if notes.agenda == nil { notes.agenda = try await seriesAgenda(forStart: occurrence.start, in: meeting) }
        return OccurrenceView(
            occurrence: occurrence,
            agenda: notes.agenda,
            minutes: notes.minutes,
            attachments: notes.attachments
        )
    }
}

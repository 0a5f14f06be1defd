import DomainAttachments
package import DomainCalendar
package import DomainCore
package import KVStore

/// Changes to an occurrence and all that follow it. The series ends before that occurrence, and a new meeting with the
/// same attendees continues it, because one `UID` can have only one rule.
extension Meetings {
    /// Edits an occurrence and all that follow. Returns the meeting that has them afterwards, which is a new one unless
    /// the occurrence is the first or nothing changes.
    ///
    /// - Parameter edit: Gets the result of ``Meeting/details(from:)``.
    /// - Throws: As ``change(_:seen:by:scope:_:)``.
    package func change(
        from local: LocalDateTime,
        of id: MeetingID,
        seen version: Timestamp?,
        by user: UserID,
        scope: MeetingScope = .series,
        _ edit: (inout MeetingDetails) throws -> Void
    ) async throws -> MeetingView {
        let numbers = try await services.ids.mint(2)
        var later: Meeting?
        var view = try await update(id, seen: version, by: user) { meeting, now, txn in
            later = nil
            try meeting.requireComing(from: local, at: now)
            var details = meeting.details(from: local)
            try edit(&details)
            if scope == .series {
                let edit = SeriesEdit(old: meeting.details(from: local), new: details)
                details = try await apply(edit, after: meeting, by: user, at: now, in: txn)
            }
            if local == meeting.start { return try await apply(details, to: &meeting, by: user, at: now, in: txn) }
            if details == meeting.details(from: local) { return nil }
            details = try details.validated()
            var new = try meeting.continuation(MeetingID(numbers[0]), from: local, with: details, at: now)
            let changes = meeting.changes.filter { $0.occurrence >= local }
            try await carry(changes, of: meeting, from: local, to: &new, at: now, in: txn)
            try await txn.bindAttachments(new.attachments, to: AttachmentOwner(.meeting, new.id), by: user)
            let copy = AttendeeCopyJob(from: id, to: new.id, since: local, by: user)
            new.awaitsAttendees = try await copyPage(copy, to: new, number: numbers[1], in: txn)
            try await txn.insert(new)
            try await updateTimer(of: new, replacing: nil, at: now, in: txn)
            later = new

            meeting.changes.removeAll { $0.occurrence >= local }
            meeting.recurrence = meeting.rule(endingBefore: local)
            meeting.next = new.id
            meeting.sequence += 1
            return .shortened(from: local, isContinued: true)
        }
        // One commit wrote both meetings, so they have the same version.
        if let later {
            view.meeting = later
            view.attendee = nil
        }
        return view
    }

    /// Ends a series before an occurrence, or cancels it if that is its first.
    ///
    /// - Throws: As ``change(_:seen:by:scope:_:)``.
    package func cancel(
        from local: LocalDateTime,
        of id: MeetingID,
        seen version: Timestamp?,
        by user: UserID,
        scope: MeetingScope = .series
    ) async throws -> MeetingView {
        try await update(id, seen: version, by: user) { meeting, now, txn in
            try meeting.requireComing(from: local, at: now)
            let later = scope == .series ? try await txn.parts(after: meeting) : []
            for var part in later where part.isComing(at: now) {
                let number = try await services.ids.mint(1)[0]
                try await take(.cancel, of: &part, reason: nil, by: user, number: number, in: txn)
            }
            if local == meeting.start {
                try meeting.take(.cancel, at: now)
                return .cancelled(occurrence: nil)
            }
            var details = meeting.details
            details.recurrence = meeting.rule(endingBefore: local)
            return try await apply(details, to: &meeting, by: user, at: now, in: txn)
        }
    }
}

extension Meeting {
    /// Returns the details of the part that begins with an occurrence. Minutes and files stay with the earlier part.
    package func details(from local: LocalDateTime) -> MeetingDetails {
        var rest = details
        if local == start { return rest }
        rest.start = local
        rest.minutes = nil
        rest.attachments = []
        if case .count(let count) = recurrence?.end { rest.recurrence?.end = .count(count - self.count(before: local)) }
        return rest
    }

    fileprivate func rule(endingBefore local: LocalDateTime) -> RecurrenceRule? {
        var rule = recurrence
        if case .count = rule?.end {
            rule?.end = .count(count(before: local))
        } else {
            rule?.end = .until(MeetingTimetable(self).zone.startOfDay(local.date).advanced(by: .seconds(-1)))
        }
        return rule
    }

    private func count(before local: LocalDateTime) -> Int {
        MeetingTimetable(self).series.occurrences().prefix { $0.local < local }.count
    }

    // Inlined into an async function, several typed error paths crash the optimizer of Swift 6.3.1.
    @inline(never)
    fileprivate func requireComing(from local: LocalDateTime, at now: Instant) throws {
        let timetable = MeetingTimetable(self)
        guard timetable.series.contains(local) else { throw DomainError.notFound }
        try requireScheduled()
        let starts = [local] + changes.filter { $0.occurrence >= local && !$0.isCancelled }.compactMap(\.start)
        guard starts.allSatisfy({ timetable.zone.instant(of: $0) > now }) else {
            throw DomainError(.conflict, DomainError.meetingBegun.code, "This date has begun. Choose a coming one.")
        }
    }

    fileprivate func continuation(
        _ id: MeetingID,
        from local: LocalDateTime,
        with details: MeetingDetails,
        at now: Instant
    ) throws(DomainError) -> Meeting {
        guard !awaitsAttendees else { throw .meetingStep("Attendees are still being invited. Try again shortly.") }
        guard details.capacity == nil else {
            throw .invalid("/capacity", "not-with-recurrence", "must be absent when a series is changed")
        }
        var new = Meeting(
            id: id,
            organization: organization,
            event: event,
            creator: creator,
            name: details.name,
            start: details.start,
            timeZone: details.timeZone,
            createdAt: now
        )
        new.details = details
        new.previous = self.id
        new.next = next
        new.isHidden = isHidden
        new.successors = successors.suffix(1)
        // The copied answers refer to this meeting's sequences.
        let keepsTimes =
            details.hasSameSlots(as: self.details(from: local)) && details.durationMinutes == durationMinutes
        new.sequence = sequence + 1
        new.timeSequence = keepsTimes ? timeSequence : sequence + 1
        return new
    }
}

import DomainAccounts
import DomainCalendar
import DomainCore
import KVStore

extension MeetingReplies {
    /// Records one event of a calendar's reply, and returns a remark for the organizers on what it could not record.
    ///
    /// - Throws: `not-found` if the attendee has no access.
    func apply(_ reply: CalendarReply, as caller: MeetingCaller) async throws -> String? {
        let snapshot = try await database.snapshot()
        let view = try await meetings.view(as: caller, in: snapshot)
        guard let attendee = view.attendee else { throw DomainError.notFound }
        let series = MeetingTimetable(view.meeting).series
        let remarks = ReplyRemarks(reply, zone: series.zone)
        if reply.isCounter { return remarks.proposal }

        let addresses = [attendee.email, try await snapshot.address(of: attendee)].compactMap(\.self)
        guard let answer = reply.answer(ofAnyOf: addresses) else { return remarks.noOwnAnswer }
        var occurrence: LocalDateTime?
        if let time = reply.occurrence, series.rule != nil {
            occurrence = time.local(in: series)
            if occurrence == nil { return remarks.refusal(of: answer, .unknownOccurrence) }
        }
        do {
            // A missing `SEQUENCE` means 0, but a program that never sends one could then not answer a moved meeting.
            let given = MeetingReply(answer: answer, occurrence: occurrence, sequence: reply.sequence)
            try await record(given, stamp: reply.stamp, of: attendee, view, snapshot)
        } catch let error as DomainError {
            return remarks.refusal(of: answer, error)
        }
        return reply.includesFollowing && occurrence != nil ? remarks.following(answer) : nil
    }

    /// Records an answer unless a later one was recorded before. If no place is left, the attendee is notified.
    private func record(
        _ reply: MeetingReply,
        stamp: Instant?,
        of attendee: MeetingAttendee,
        _ view: MeetingView,
        _ snapshot: Snapshot
    ) async throws {
        let entry = stamp.map {
            ReplyHistory.Entry(reply.occurrence, reply.answer, sequence: reply.sequence ?? 0, stamp: $0)
        }
        let key = ReplyHistory.key(of: attendee.id, in: attendee.meeting)
        if let entry,
            try await snapshot.record(ReplyHistory.self, at: key)?.record.supersedes(entry, at: view.now) == true
        {
            return
        }
        var refusal: MeetingNoticeJob?
        do {
            // A calendar shows each part as an event of its own, and replies to it separately.
            try await meetings.answer(reply, as: .attendee(attendee.id, of: attendee.meeting), scope: .part)
        } catch let error as DomainError where error == .meetingFull {
            let message = MeetingMessage(.full, about: view.meeting, occurrence: nil, at: view.now)
            refusal = MeetingNoticeJob(message, to: attendee, number: try await meetings.services.ids.mint(1)[0])
        }
        // A crash before this commit fails the request, and the email is offered again.
        _ = try await database.transact { txn in
            if let entry {
                var history = try await txn.record(ReplyHistory.self, at: key)?.record ?? ReplyHistory()
                if history.supersedes(entry, at: view.now) { return }
                history.record(entry)
                txn.put(history, at: key)
            }
            if let refusal { try txn.schedule(refusal, at: refusal.home, due: view.now) }
        }
    }
}

extension CalendarReply {
    /// Returns the invited person's own answer. Somebody who was forwarded the invitation replies to the same
    /// `ORGANIZER`, but under their own `ATTENDEE` (RFC 5546, section 3.2.3).
    fileprivate func answer(ofAnyOf addresses: [String]) -> MeetingAnswer? {
        // A program may repeat the percent-encoded address of the invitation, or decode it.
        let encoded = addresses.map { String(CalendarWriter.mailto($0).trimmingPrefix("mailto:")) }
        let mailboxes = Set((addresses + encoded).map { FoldedAddress($0.lowercased()).mailbox })
        return answers.first { mailboxes.contains(FoldedAddress($0.address).mailbox) }?.answer
    }
}

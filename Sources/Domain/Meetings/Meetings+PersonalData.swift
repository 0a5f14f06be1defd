import DomainAccounts
import DomainAttachments
import DomainCalendar
package import DomainCore
import DomainNotifications
import KVStore

extension MeetingsCapability: PersonalDataProvider {
    package static let personalData = MeetingInvitations.personalData + ownData

    private static let ownData: [PersonalDataPart] = [
        .export("meetings", exportMeetings),
        .export("meetingInvitations", exportInvitations),
        .step("meeting-answers") { context in
            try await eraseNext(under: MeetingKeys.invitations(of: context.user), context) { meetings, entry in
                try await meetings.eraseAttendee(entry)
            }
        },
        .step("personal-meetings") { context in
            try await eraseNext(under: MeetingKeys.meetings(of: .personal(context.user)), context) { meetings, entry in
                try await meetings.erasePersonalMeeting(entry.meeting)
            }
        },
        .delete(under: MeetingKeys.invitations(of:)),
        .delete(under: Table.guestAllowances.rows(of:)),
    ]

    private static let pageSize = 20

    /// Visits one page of an index. Each entry takes commits of its own, which are idempotent.
    private static func eraseNext(
        under prefix: DomainKey,
        _ context: ErasureContext,
        _ erase: (Meetings, MeetingIndexEntry) async throws -> Void
    ) async throws -> [UInt8]? {
        let page: Page<Stored<MeetingIndexEntry>> = try await context.snapshot.records(
            under: prefix,
            PageRequest(limit: pageSize, after: context.cursor)
        )
        for entry in page.items { try await erase(context.registry[Meetings.self], entry.record) }
        return page.next
    }

    @Sendable private static func exportMeetings(
        _ context: ExportContext
    ) async throws -> (rows: [ExportValue], next: [UInt8]?) {
        let page: Page<Stored<MeetingIndexEntry>> = try await context.snapshot.records(
            under: MeetingKeys.meetings(of: .personal(context.user)),
            PageRequest(limit: pageSize, after: context.page.after)
        )
        var rows: [ExportValue] = []
        for entry in page.items {
            let meeting = try await context.snapshot.meeting(entry.record.meeting).record
            var changes: [ExportValue] = []
            for change in meeting.changes {
                let key = MeetingKeys.notes(change.occurrence, of: meeting.id)
                let notes = change.hasNotes ? try await context.snapshot.record(OccurrenceNotes.self, at: key) : nil
                changes.append([
                    "occurrence": .text(change.occurrence.description), "start": .init(change.start?.description),
                    "location": .init(change.location), "link": .init(change.link),
                    "agenda": .init(notes?.record.agenda), "minutes": .init(notes?.record.minutes),
                    "cancelled": .flag(change.isCancelled), "cancelReason": .init(change.cancelReason),
                ])
            }
            let earlier = try await exportHeldDetails(of: meeting, in: context.snapshot)
            rows.append([
                "id": .init(meeting.id), "name": .text(meeting.name), "status": .text(meeting.status.name),
                "start": .text(meeting.start.description), "timeZone": .text(meeting.timeZone),
                "durationMinutes": .integer(Int64(meeting.durationMinutes)),
                "recurrence": .init(meeting.recurrence?.description), "location": .init(meeting.location),
                "link": .init(meeting.link), "agenda": .init(meeting.agenda), "minutes": .init(meeting.minutes),
                "changedOccurrences": .list(changes), "createdAt": .init(meeting.createdAt),
                "cancelReason": .init(meeting.cancelReason), "earlierDetails": .list(earlier),
            ])
        }
        return (rows, page.next)
    }

    private static func exportHeldDetails(of meeting: Meeting, in snapshot: Snapshot) async throws -> [ExportValue] {
        var rows: [ExportValue] = []
        for details in meeting.heldDetails {
            var notes: OccurrenceNotes?
            if let key = details.agendaKey(in: meeting.id) { notes = try await snapshot.record(at: key)?.record }
            rows.append([
                "until": .init(details.until?.description), "location": .init(details.location),
                "link": .init(details.link), "agenda": .init(notes?.agenda),
            ])
        }
        return rows
    }

    @Sendable private static func exportInvitations(
        _ context: ExportContext
    ) async throws -> (rows: [ExportValue], next: [UInt8]?) {
        let snapshot = context.snapshot
        let addresses = try await context.confirmedAddresses().map(MeetingKeys.invitations(to:))
        // The entries of users have the same form as those of addresses.
        let page = try await snapshot.page(
            MeetingAttendee.byAddress,
            under: [MeetingKeys.invitations(of: context.user)] + addresses,
            PageRequest(limit: pageSize, after: context.page.after)
        )
        var rows: [ExportValue] = []
        for attendee in page.items.map(\.record) {
            let id = attendee.meeting
            let messages = try await snapshot.messages(of: attendee.id, in: id).map { message -> ExportValue in
                ["text": .text(message.text), "from": .init(message.sender), "createdAt": .init(message.createdAt)]
            }
            let found: [Stored<MeetingFeedback>] = try await snapshot.records(
                at: snapshot.feedbackKeys(of: attendee.id, in: id)
            )
            let feedback = found.map(\.record).map { feedback -> ExportValue in
                [
                    "occurrence": .text(feedback.occurrence.description), "rating": .integer(Int64(feedback.rating)),
                    "comment": .init(feedback.comment),
                ]
            }
            let answers = attendee.occurrenceAnswers.map { own -> ExportValue in
                ["occurrence": .text(own.occurrence.description), "answer": .text(own.answer.name)]
            }
            let name: String? = attendee.isRemoved ? nil : try await snapshot.meeting(id).record.name
            rows.append([
                "meetingId": .init(id), "meetingName": .init(name), "name": .text(attendee.name),
                "answer": .text(attendee.answer.name), "occurrences": .list(answers), "feedback": .list(feedback),
                "removed": .flag(attendee.isRemoved), "invitedAt": .init(attendee.invitedAt),
                "email": .init(attendee.email), "messages": .list(messages),
                "language": .init(attendee.locale?.language?.rawValue), "timeZone": .init(attendee.locale?.timeZone),
            ])
        }
        return (rows, page.next)
    }
}

extension Meetings {
    /// Removes an attendee's name, address and texts, and rejects the meeting for them if it is still to come.
    func eraseAttendee(_ entry: MeetingIndexEntry, if isDue: (MeetingAttendee) -> Bool = { _ in true }) async throws {
        guard let id = entry.attendee else { return }
        let key = MeetingKeys.attendee(id, of: entry.meeting)
        // A guest cannot be found again once their address is gone, so their comments go first.
        try await eraseComments(of: id, in: entry.meeting)
        _ = try await services.database.transact { txn in
            guard let old = try await txn.record(MeetingAttendee.self, at: key)?.record, !old.isErased, isDue(old)
            else { return }
            let meeting = try await txn.meeting(entry.meeting).record
            var attendee = old
            attendee.name = ""
            attendee.email = nil
            attendee.locale = nil
            if meeting.status == .scheduled {
                attendee.answer = .rejected
                attendee.answeredSequence = meeting.sequence
                attendee.answeredAt = try await txn.now()
                attendee.occurrenceAnswers = []
            }
            if old.user == nil, let indexKey = old.indexKey { txn.delete(indexKey) }
            // A later invitation of this address cannot tell that it was removed before.
            if old.isRemoved { try await txn.supersedeWithdrawals(from: meeting) }
            for message in try await txn.messages(of: id, in: meeting.id) { try await txn.remove(message) }
            try await txn.put(attendee, replacing: old, in: meeting)
        }
    }

    private func eraseComments(of attendee: AttendeeID, in id: MeetingID) async throws {
        for key in try await services.database.snapshot().feedbackKeys(of: attendee, in: id) {
            _ = try await services.database.transact { txn in
                guard var feedback = try await txn.record(MeetingFeedback.self, at: key)?.record,
                    feedback.comment != nil
                else { return }
                feedback.comment = nil
                txn.put(feedback, at: key)
            }
        }
    }

    /// Cancels a meeting that is left without an organizer, and removes what its organizer wrote. Its name and times
    /// stay, so that attendees can tell which meeting was cancelled.
    fileprivate func erasePersonalMeeting(_ id: MeetingID) async throws {
        let number = try await services.ids.mint(1)[0]
        var hasMoreNotes = true
        while hasMoreNotes {
            hasMoreNotes = try await services.database.transact { txn in
                let old = try await txn.meeting(id).record
                let now = try await txn.now()
                var meeting = old
                meeting.location = nil
                meeting.link = nil
                meeting.agenda = nil
                meeting.minutes = nil
                try await txn.removeAttachments(meeting.attachments)
                meeting.attachments = []
                meeting.cancelReason = nil
                for index in meeting.changes.indices {
                    meeting.changes[index].location = nil
                    meeting.changes[index].link = nil
                    meeting.changes[index].cancelReason = nil
                }
                for index in meeting.heldDetails.indices {
                    meeting.heldDetails[index].location = nil
                    meeting.heldDetails[index].link = nil
                }
                try await txn.deleteSomeNotes(of: &meeting)
                if meeting.status == .scheduled {
                    try meeting.take(.cancel, at: now)
                    let fact = MeetingFact(.cancelled(occurrence: nil), of: meeting, number: number, by: old.creator)
                    try announce(fact, in: txn)
                }
                if meeting != old { try await save(&meeting, replacing: old, at: now, in: txn) }
                return meeting.changes.contains(where: \.hasNotes) || !meeting.heldAgendaKeys.isEmpty
            }.value
        }
        try await GuestErasure.schedule(forGuestsOf: id, in: services.database)
    }
}

extension Transaction {
    /// Deletes as many earlier agendas, notes and files of occurrences as safely fit into one commit.
    fileprivate func deleteSomeNotes(of meeting: inout Meeting) async throws {
        for index in meeting.heldDetails.indices.filter({ meeting.heldDetails[$0].hasAgenda }).prefix(100) {
            if let key = meeting.heldDetails[index].agendaKey(in: meeting.id) { delete(key) }
            meeting.heldDetails[index].hasAgenda = false
        }
        var files = 0
        for index in meeting.changes.indices.filter({ meeting.changes[$0].hasNotes }).prefix(50) {
            let key = MeetingKeys.notes(meeting.changes[index].occurrence, of: meeting.id)
            let attachments = try await record(OccurrenceNotes.self, at: key)?.record.attachments ?? []
            try await removeAttachments(attachments)
            delete(key)
            meeting.changes[index].hasNotes = false
            files += attachments.count
            if files >= AttachmentLimits.perOwner { return }
        }
    }
}

extension Snapshot {
    fileprivate func feedbackKeys(
        of attendee: AttendeeID,
        in id: MeetingID
    ) async throws(TransactionError) -> [DomainKey] {
        let prefix = MeetingKeys.feedbackLinks(of: attendee, in: id)
        return try await allRecords(MeetingFeedbackLink.self, under: prefix).map { $0.record.key(in: id) }
    }
}

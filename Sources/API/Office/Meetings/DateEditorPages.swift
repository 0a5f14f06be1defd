internal import APIFrame
internal import APIKit
internal import APIPlatform
internal import DomainMeetings
internal import KVStore

/// Changes one date of a series: its time, place, agenda, minutes and files.
struct DateEditorPages: MeetingPageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute("/meetings/{meeting}/dates/{occurrence}/edit", for: .users, show: show, send: change)
                .acceptingFiles(platform.attachments)
        ]
    }

    private struct View: Sendable {
        let head: MeetingHead
        let when: String
        let zone: String
        let back: String
        let showsTime: Bool
        let canCancel: Bool
        let canRestore: Bool
    }

    /// A date as it is stored.
    private struct StoredDate {
        let version: Timestamp
        let found: OccurrenceView
        let files: [AttachedFile]

        func fill(_ form: inout Form) {
            let occurrence = found.occurrence
            form.suggestMeetingTime(occurrence.start, minutes: occurrence.durationMinutes)
            form.suggest(occurrence.location, for: "location")
            form.suggest(occurrence.link, for: "link")
            form.suggest(found.agenda, for: "agenda")
            form.suggest(found.minutes, for: "minutes")
            form.keep(files)
        }
    }

    private func read(_ date: MeetingDate, _ call: PageCall) async throws -> StoredDate {
        let (view, found) = try await meetings.occurrence(date.slot, as: date.part.caller(call))
        return StoredDate(
            version: view.version,
            found: found,
            files: try await platform.attachments.files(found.attachments)
        )
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let series = try await organizersVisit(call)
        if !series.repeats, call.request.isRead { return .redirect(series.current.base + "/edit") }
        let date = try series.date(of: call)
        let stored = try await read(date, call)
        let view = View(
            head: MeetingHead(series, call),
            when: date.when,
            zone: date.part.zone,
            back: date.address,
            showsTime: !date.hasBegun || !call.request.isRead,
            canCancel: date.part.meeting.status == .scheduled && !date.occurrence.isCancelled,
            canRestore: date.part.isEditable && date.occurrence.isCancelled && date.isInRule
        )
        let form = call.form.editing(stored.fill)
        return .page("meeting-date-editor", view, title: "Change one date of " + series.name, form: form)
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        try await call.savingChanges {
            let date = try await organizersVisit(call).date(of: call)
            let stored = try await read(date, call)
            let edit = try call.merging(stored.fill).read(Self.edit)
            let saved = try await meetings.change(
                date.slot,
                of: date.part.meeting.id,
                seen: stored.version,
                by: call.user(),
                edit
            )
            return .redirect(
                MeetingDate(part: date.part, occurrence: saved.occurrence.occurrence).address + "?done=saved"
            )
        }
    }

    /// An unchanged field is left alone, so that it keeps following the series.
    private static func edit(_ form: inout Form) -> (inout OccurrenceDetails) -> Void {
        let (start, duration, place) = (form.meetingStart(), form.meetingDuration(), form.meetingPlace())
        let (agenda, minutes) = (form.meetingNotes("agenda", "Agenda"), form.meetingNotes("minutes", "Minutes"))
        let reason = form.meetingCancelReason()
        // Enter in the reason's field presses the form's first button, which is Save.
        if reason != nil, form.text("step") == nil {
            form.refuse("reason", "Reason", "Press “Cancel this date”, or delete the reason to keep the date.")
        }
        return { [form] details in
            if form.isChanged("start") { details.start = start }
            if form.isChanged("duration") { details.durationMinutes = duration }
            if form.isChanged("location") { details.location = place.location }
            if form.isChanged("link") { details.link = place.link }
            if form.isChanged("agenda") { details.agenda = agenda }
            if form.isChanged("minutes") { details.minutes = minutes }
            if Set(form.attachmentIDs) != Set(details.attachments) { details.attachments = form.attachmentIDs }
            if let step = form.text("step") { (details.isCancelled, details.cancelReason) = (step == "cancel", reason) }
        }
    }
}

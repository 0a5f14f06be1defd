import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainMeetings
import KVStore

/// Changes one date of a series: its time, place, agenda, minutes and files.
struct DateEditorPages: MeetingPageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(
                "/meetings/{meeting}/dates/{occurrence}/edit",
                for: .users,
                performing: [.patch("/v1/meetings/{meeting}/occurrences/{occurrence}")],
                show: show,
                send: change
            )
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
            head: MeetingHead(series, on: date, call),
            when: date.when,
            zone: date.part.zone,
            back: date.address,
            showsTime: !date.hasBegun || !call.request.isRead,
            canCancel: date.part.meeting.status == .scheduled && !date.occurrence.isCancelled,
            canRestore: date.part.isEditable && date.occurrence.isCancelled && date.isInRule
        )
        let form = call.form.editing(version: stored.version, stored.fill)
        return .page("meeting-date-editor", view, title: "Change one date of " + series.name, form: form)
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        try await call.savingChanges {
            let date = try await organizersVisit(call).date(of: call)
            let stored = try await read(date, call)
            let shown = OccurrenceDetails(showing: stored.found)
            let entered = try call.read(over: shown, merging: stored.fill) { shown.edited(by: &$0) }
            let id = date.part.meeting.id
            let user = try call.user()
            let saved = try await meetings.change(date.slot, of: id, seen: stored.version, by: user) {
                $0.applyChanges(from: shown, to: entered)
            }
            return .redirect(
                MeetingDate(part: date.part, occurrence: saved.occurrence.occurrence).address + "?done=saved"
            )
        }
    }
}

extension OccurrenceDetails {
    /// The values that the editor shows, including those that follow the series.
    fileprivate init(showing view: OccurrenceView) {
        self.init()
        start = view.occurrence.start
        durationMinutes = view.occurrence.durationMinutes
        location = view.occurrence.location
        link = view.occurrence.link
        isCancelled = view.occurrence.isCancelled
        cancelReason = view.occurrence.cancelReason
        agenda = view.agenda
        minutes = view.minutes
        attachments = view.attachments.sorted()
    }

    fileprivate func edited(by form: inout Form) -> OccurrenceDetails {
        var details = self
        details.start = form.meetingStart()
        details.durationMinutes = form.meetingDuration()
        (details.location, details.link) = form.meetingPlace()
        // Reading trims a text, which must not count as a change.
        if form.isChanged("agenda") { details.agenda = form.meetingNotes("agenda", "Agenda") }
        if form.isChanged("minutes") { details.minutes = form.meetingNotes("minutes", "Minutes") }
        details.attachments = form.attachmentIDs
        let reason = form.meetingCancelReason()
        if let step = form.text("step") {
            details.isCancelled = step == "cancel"
            details.cancelReason = reason
        } else if reason != nil {
            // Enter in the reason's field presses the form's first button, which is Save.
            form.refuse("reason", "Reason", "Press “Cancel this date”, or delete the reason to keep the date.")
        }
        return details
    }

    /// An unchanged member is left alone, so that it keeps following the series.
    fileprivate mutating func applyChanges(from old: OccurrenceDetails, to new: OccurrenceDetails) {
        func copy(_ member: WritableKeyPath<OccurrenceDetails, some Equatable>) {
            if new[keyPath: member] != old[keyPath: member] { self[keyPath: member] = new[keyPath: member] }
        }
        copy(\.start)
        copy(\.durationMinutes)
        copy(\.location)
        copy(\.link)
        copy(\.agenda)
        copy(\.minutes)
        copy(\.attachments)
        copy(\.isCancelled)
        copy(\.cancelReason)
    }
}

import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainMeetings
import KVStore

/// Edits the agenda, minutes and files of a single meeting, or those that the dates of a series share.
struct MeetingNotesPages: MeetingPageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(
                "/meetings/{meeting}/notes",
                for: .users,
                performing: [.patch("/v1/meetings/{meeting}")],
                show: show,
                send: change
            )
            .acceptingFiles(platform.attachments)
        ]
    }

    private struct View: Sendable {
        let head: MeetingHead
        let isSeries: Bool
        /// Whether the form has the field for minutes. Minutes belong to a date, so a series has it only if it has a
        /// text.
        let hasMinutes: Bool
        /// The other parts of the series that have minutes or files.
        let others: [MenuLink]
    }

    private func fields(of meeting: Meeting) async throws -> (inout Form) -> Void {
        let files = try await platform.attachments.files(meeting.attachments)
        return { form in
            form.suggest(meeting.agenda, for: "agenda")
            form.suggest(meeting.minutes, for: "minutes")
            form.keep(files)
        }
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let series = try await organizersVisit(call)
        let part = series.part(of: call)
        let form = call.form.editing(version: part.view.version, try await fields(of: part.meeting))
        let others = series.parts.filter {
            $0.base != part.base && ($0.meeting.minutes != nil || !$0.meeting.attachments.isEmpty)
        }
        let view = View(
            head: MeetingHead(series, call),
            isSeries: part.meeting.recurrence != nil,
            hasMinutes: part.meeting.recurrence == nil || part.meeting.minutes != nil || form.text("minutes") != nil,
            others: others.map { MenuLink(address: $0.base + "/notes", text: "Notes and files from " + $0.firstDay) }
        )
        return .page("meeting-notes", view, title: "Notes and files: " + series.name, form: form)
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        try await call.savingChanges {
            let part = try await organizersVisit(call).part(of: call)
            let merged = try await call.merging(fields(of: part.meeting))
            let (agenda, minutes) = try merged.read {
                ($0.meetingNotes("agenda", "Agenda"), $0.meetingNotes("minutes", "Minutes"))
            }
            let form = merged.form
            let user = try call.user()
            _ = try await meetings.change(part.meeting.id, seen: part.view.version, by: user) {
                details in
                if form.isChanged("agenda") { details.agenda = agenda }
                if form.isChanged("minutes") { details.minutes = minutes }
                if Set(form.attachmentIDs) != Set(details.attachments) { details.attachments = form.attachmentIDs }
            }
            return .redirect(part.base + "?done=saved")
        }
    }
}

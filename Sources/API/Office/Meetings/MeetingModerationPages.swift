import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainMeetings
import KVStore

/// Lets admins hide any meeting from its attendees, show it again, or cancel it. They find it by its id or by an
/// invitation's link; Gala stores no reports of meetings.
struct MeetingModerationPages: MeetingPageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute("/console/meetings", for: .admins, show: show),
            PageRoute(
                sendingTo: "/console/meetings/{meeting}",
                performing: [
                    .post("/v1/meetings/{meeting}/hide"), .post("/v1/meetings/{meeting}/show"), .cancelMeeting,
                ],
                moderate
            ),
        ]
    }

    private struct Found: Sendable {
        let id: String
        let name: String
        let creator: String
        let creatorName: String
        let label: MeetingLabel?
        let isHidden: Bool
        let canCancel: Bool

        init(_ meeting: Meeting, creatorName: String) {
            self.creatorName = creatorName
            id = meeting.id.description
            name = meeting.name
            creator = meeting.creator.description
            label = MeetingLabel(meeting)
            isHidden = meeting.isHidden
            canCancel = meeting.status == .scheduled
        }
    }

    private struct View: Sendable {
        let reference: String
        var found: Found?
        var isUnknown = false
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        var view = View(reference: (call.query["q"] ?? "").trimmed)
        let parts = view.reference.split { $0 == "/" || $0 == "?" }
        if let reference = parts.drop(while: { $0 != "meetings" && $0 != "rsvps" }).dropFirst().first ?? parts.first {
            do {
                let meeting = try await meetings.reported(String(reference), call.actor())
                let creator = try await platform.services.database.snapshot().disclose(.acting(meeting.creator))
                view.found = Found(meeting, creatorName: creator.name ?? "an operator or a former user")
            } catch let error as DomainError where error == .notFound {
                view.isUnknown = true
            }
        }
        return .page("meeting-moderation", view, title: "Hide or cancel a meeting")
    }

    @Sendable private func moderate(_ call: PageCall) async throws -> PageReply {
        let id: MeetingID = try call.id("meeting")
        let actor: Actor = try call.actor()
        switch call.form.text("step") {
        case "hide": try await call.repeating { try await meetings.setHidden(true, id, actor) }
        case "show": try await call.repeating { try await meetings.setHidden(false, id, actor) }
        case "cancel":
            let key = try call.key(for: .cancelMeeting.with(id), nil)
            _ = try await call.runIdempotent {
                try await meetings.take(
                    .cancel,
                    of: id,
                    by: actor.user,
                    isAdmin: actor.isAdmin,
                    once: key,
                    answer: MeetingSchemas.changed
                )
            }
        default: throw Problem.invalid(parameter: "step", "must be hide, show or cancel")
        }
        return .redirect("/console/meetings?q=\(id)")
    }
}

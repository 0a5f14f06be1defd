import APIPageFramework
import APISiteServices
import DomainMeetings

extension MeetingsCapability: PageProvider {
    static let menuEntries: [MenuEntry] = [
        MenuEntry(
            trKey("Meetings"),
            "/meetings",
            in: .account,
            rank: 50,
            covering: ["/meetings/", "/account/calendar"]
        ) { context in
            try await context.hasAny { try await context.platform.meetings.list(MeetingFilter(), for: $0, $1) }
        },
        MenuEntry("Meetings", "/meetings?organization={organization}", in: .organization, rank: 34, role: .member),
        MenuEntry("Meetings", "/console/meetings", in: .moderation, rank: 30),
    ]
}

extension MeetingsCapability: NoticeLinkProvider {
    static func link(to subject: NoticeSubject, kind: String) -> String? {
        guard subject.type == "meeting" else { return nil }
        // A cancellation also goes to a removed attendee, and to those of a hidden meeting, who cannot open it.
        return kind == "meeting-cancelled" ? "/meetings" : "/meetings/\(subject.id)"
    }
}

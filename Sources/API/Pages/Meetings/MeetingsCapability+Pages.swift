internal import APIKit
internal import APIRoutes
internal import Domain

extension MeetingsCapability: PageProvider {
    static let pageGroups: [any PageGroup.Type] = [
        MeetingListPages.self, MeetingPages.self, MeetingEditorPages.self, OccurrencePages.self, AttendeePages.self,
        FeedbackPages.self, InvitationFilePages.self, CalendarPages.self, AttendeeReplyPages.self,
        MeetingModerationPages.self,
    ]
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
        MenuEntry("Meetings", "/meetings?organization={organization}", in: .more, rank: 20, role: .member),
        MenuEntry("Meetings", "/console/meetings", in: .moderation, rank: 30),
    ]
}

internal import APIKit
internal import APIRoutes
internal import Domain

extension MeetingsCapability: PageProvider {
    static let pageGroups: [any PageGroup.Type] = [
        MeetingListPages.self, MeetingPages.self, MeetingEditorPages.self, OccurrencePages.self, AttendeePages.self,
        FeedbackPages.self, InvitationFilePages.self, CalendarPages.self, AttendeeReplyPages.self,
        MeetingModerationPages.self,
    ]
    static let accountLinks: [AccountLink] = [.meetings]
}

extension MeetingsCapability: OrganizerLinkProvider {
    static func organizerLinks(for organization: OrganizationID) -> [OrganizerLink] {
        [OrganizerLink("Meetings", href: "/meetings?organization=\(organization)")]
    }
}

extension AccountLink {
    static let meetings = AccountLink(address: "/meetings", text: trKey("Meetings"), rank: 50)
}

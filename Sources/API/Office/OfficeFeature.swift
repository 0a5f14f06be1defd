package import APIPageFramework

package enum OfficeFeature: PageFeature {
    package static let files = EmbeddedFiles.all
    package static let pageGroups: [any PageGroup.Type] = [
        AttachmentPages.self, AttendeePages.self, AttendeeReplyPages.self, CalendarPages.self, FeedbackPages.self,
        MeetingEditorPages.self, MeetingListPages.self, MeetingModerationPages.self, MeetingPages.self,
        InvitationFilePages.self, MeetingNotesPages.self, DateEditorPages.self, DateListPages.self,
        QueryEditorPages.self, ReportPages.self,
        ReportSchedulePages.self, SupportAdminPages.self, SupportCasePages.self, SupportIntakePages.self,
        SupportListPages.self, SupportVisitorPages.self,
    ]
}

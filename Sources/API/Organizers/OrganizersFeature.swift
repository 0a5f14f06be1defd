package import APIPageFramework

package enum OrganizersFeature: PageFeature {
    package static let files = EmbeddedFiles.all
    package static let pageGroups: [any PageGroup.Type] = [
        EventAnalyticsPages.self, OrganizationDashboardPages.self, DashboardPages.self, MovePages.self,
        OrganizerPages.self, StoryPages.self, ActivityPages.self, InvitationPages.self, OrganizationHomePages.self,
        OrganizationProfilePages.self, PublicOrganizationPages.self, TeamPages.self, FirstRunPages.self,
        SiteKindPages.self, APIKeyPages.self, StartPageEditor.self,
    ]
}

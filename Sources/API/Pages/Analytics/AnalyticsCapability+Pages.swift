internal import Domain

extension AnalyticsCapability: PageProvider {
    static let pageGroups: [any PageGroup.Type] = [OrganizationDashboardPages.self, EventAnalyticsPages.self]
    static let menuEntries: [MenuEntry] = [
        MenuEntry("Overview", "/dashboards/{organization}", in: .organization, rank: 0),
        MenuEntry("Analytics", "/organize/{event}/analytics", in: .event, rank: 70),
    ]
}

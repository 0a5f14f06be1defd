import APIPageFramework
import DomainAnalytics

extension AnalyticsCapability: PageProvider {
    static let menuEntries: [MenuEntry] = [
        MenuEntry("Overview", "/dashboards/{organization}", in: .organization, rank: 0),
        MenuEntry("Analytics", "/organize/{event}/analytics", in: .eventSummary, rank: 10),
    ]
}

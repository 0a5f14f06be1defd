internal import Domain

extension ReportsCapability: PageProvider {
    static let pageGroups: [any PageGroup.Type] = [ReportPages.self, QueryEditorPages.self, ReportSchedulePages.self]
    static let menuEntries: [MenuEntry] = [
        MenuEntry(
            "Reports",
            "/reports/of/{organization}",
            in: .reports,
            rank: 0,
            role: .member,
            covering: ["/reports/{report}"]
        ),
        MenuEntry(
            "Queries",
            "/reports/of/{organization}/queries",
            in: .reports,
            rank: 10,
            covering: ["/report-definitions"]
        ),
        MenuEntry(
            "Schedules",
            "/reports/of/{organization}/schedules",
            in: .reports,
            rank: 20,
            covering: ["/report-schedules"]
        ),
    ]
}

extension Menu {
    fileprivate static let reports = Menu("Reports", in: .money, rank: 30)
}

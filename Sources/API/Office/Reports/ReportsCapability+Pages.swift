import APIPageFramework
import APISiteServices
import DomainReports

extension ReportsCapability: PageProvider {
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
    fileprivate static let reports = Menu("Reports", in: .organization, rank: 32)
}

extension ReportsCapability: NoticeLinkProvider {
    static func link(to subject: NoticeSubject, kind: String) -> String? {
        if subject.type == "report-schedules" { return "/reports/of/\(subject.id)/schedules" }
        return subject.type == "report" ? "/reports/\(subject.id)" : nil
    }
}

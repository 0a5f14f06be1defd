import APIPageFramework
import APISiteServices
import DomainSupport

extension SupportCapability: PageProvider {
    static let menuEntries: [MenuEntry] = [
        // Only agents and admins get menu entries for the queue. Everybody else finds support in the footer.
        MenuEntry(trKey("Support"), "/support", in: .account, rank: 70, covering: ["/support/"]) { $0.isAgent },
        MenuEntry("Support", "/support", in: .organization, rank: 38, role: .member) { $0.isAgent }.leavingMenu,
        MenuEntry("Support", "/support", in: .console, rank: 35) { $0.isAgent }.leavingMenu,
        MenuEntry("Ask support", "/support/new?organizationId={organization}", in: .more, rank: 80),
        MenuEntry("Support agents", "/console/support", in: .consolePeople, rank: 20),
    ]
}

extension MenuContext {
    fileprivate var isAgent: Bool { actor?.roles.handlesCases == true }
}

extension SupportCaseID {
    var page: String { "/support/cases/\(self)" }
}

extension SupportCapability: NoticeLinkProvider {
    static func link(to subject: NoticeSubject, kind: String) -> String? {
        subject.type == "case" ? "/support/cases/\(subject.id)" : nil
    }
}

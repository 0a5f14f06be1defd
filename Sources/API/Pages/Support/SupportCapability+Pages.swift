internal import APIKit
internal import APIRoutes
internal import Domain

extension SupportCapability: PageProvider {
    static let pageGroups: [any PageGroup.Type] = [
        SupportListPages.self, SupportCasePages.self, SupportAdminPages.self, SupportIntakePages.self,
        SupportVisitorPages.self,
    ]
    static let menuEntries: [MenuEntry] = [
        // Everybody else finds it in the footer.
        MenuEntry(trKey("Support"), "/support", in: .account, rank: 70, covering: ["/support/"]) {
            $0.actor?.roles.handlesCases == true
        },
        MenuEntry("Ask support", "/support/new?organizationId={organization}", in: .more, rank: 80),
        MenuEntry("Support agents", "/console/support", in: .consolePeople, rank: 20),
    ]
}

extension SupportCaseID {
    var page: String { "/support/cases/\(self)" }
}

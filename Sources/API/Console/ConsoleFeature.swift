package import APIPageFramework

package enum ConsoleFeature: PageFeature {
    package static let files = EmbeddedFiles.all
    package static let pageGroups: [any PageGroup.Type] = [
        SecurityLogPages.self,
        ModerationPages.self, ConsoleOverviewPages.self, ConsolePages.self, DebtPages.self, LedgerPages.self,
        PayoutQueuePages.self, ReconciliationPages.self, SettingsHistoryPages.self, SettingsPages.self,
        NamespacePages.self, NamespaceContentPages.self, ConsoleAPIKeyPages.self,
    ]
}

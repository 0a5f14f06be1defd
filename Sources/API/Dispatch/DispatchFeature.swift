package import APIPageFramework

package enum DispatchFeature: PageFeature {
    package static let files = EmbeddedFiles.all
    package static let pageGroups: [any PageGroup.Type] = [
        AskPages.self, AssociateMoneyPages.self, AssociatePages.self, DispatchConsolePages.self,
        DispatchModerationPages.self, DispatchRequestPages.self, EngagementPages.self, InvoicePages.self,
        OrderListPages.self, OrderPages.self, OrderTaxPages.self, PositionPages.self, ServicePages.self,
        AssigningPages.self, BoardPages.self, CallerPages.self,
    ]
}

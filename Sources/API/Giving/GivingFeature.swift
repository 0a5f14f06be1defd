package import APIPageFramework

package enum GivingFeature: PageFeature {
    package static let files = EmbeddedFiles.all
    package static let pageGroups: [any PageGroup.Type] = [
        CausePages.self, DonorPages.self, GiftPages.self, MatchingPages.self, SharedCausePages.self, CheckoutPages.self,
        MoneyPages.self, WalletPages.self, RecurringChangePages.self, RecurringPages.self, StartPages.self,
    ]
}

package import APIPageFramework

package enum AccountsFeature: PageFeature {
    package static let files = EmbeddedFiles.all
    package static let pageGroups: [any PageGroup.Type] = [
        AccountPages.self, AddressPages.self, ConsentPages.self, PrivateProfilePages.self, SecondFactorPages.self,
        SignInPages.self, GuestLiabilityPages.self, GuestPages.self, BouncePages.self, DeliveryPages.self,
        InboxPages.self, PushPages.self, QuotaPages.self, WebhookPages.self, PersonalDataPages.self,
    ]
}

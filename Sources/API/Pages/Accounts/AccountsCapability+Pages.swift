internal import APIKit
internal import APIRoutes
internal import Domain

extension AccountsCapability: PageProvider {
    static let pageGroups: [any PageGroup.Type] = [
        SignInPages.self, AccountPages.self, AddressPages.self, PrivateProfilePages.self, SecondFactorPages.self,
        ConsentPages.self,
    ]
    static let accountLinks: [AccountLink] = [.overview, .invitations, .settings, .personalData]
}

extension AccountLink {
    static let overview = AccountLink(address: "/me", text: trKey("Overview"), rank: 0)
    static let invitations = AccountLink(address: "/me/invitations", text: trKey("Invitations"), rank: 45)
    static let settings = AccountLink(address: "/me/settings", text: trKey("Settings"), rank: 100)
}

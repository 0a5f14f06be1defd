internal import APIKit
internal import APIRoutes
internal import Domain

extension AccountsCapability: PageProvider {
    static let pageGroups: [any PageGroup.Type] = [
        SignInPages.self, AccountPages.self, AddressPages.self, PrivateProfilePages.self, SecondFactorPages.self,
        ConsentPages.self,
    ]
    static let menuEntries: [MenuEntry] = [.overview, .invitations, .settings, .personalData]
}

extension MenuEntry {
    static let overview = MenuEntry(trKey("Overview"), "/me", in: .account, rank: 0)
    static let invitations = MenuEntry(trKey("Invitations"), "/me/invitations", in: .account, rank: 45) { context in
        try await context.hasAny { try await Invitations(context.platform.registry).list(of: $0, $1) }
    }
    static let settings = MenuEntry(
        trKey("Settings"),
        "/me/settings",
        in: .account,
        rank: 100,
        covering: ["/me/private-profile", "/me/password", "/me/quotas", "/me/phone", "/me/second-factor"]
    )
}

import APIPageFramework
import APISiteServices

extension AccountsCapability: PageProvider {
    static let menuEntries: [MenuEntry] = [.overview, .invitations, .settings, .personalData]
}

extension MenuEntry {
    static let overview = MenuEntry(trKey("Overview"), "/me", in: .account, rank: 0)
    /// Lists invitations to a team, to work as a helper, to a meeting, and tickets that others have given.
    static let invitations = MenuEntry(trKey("Invitations"), "/me/invitations", in: .account, rank: 45) { context in
        guard let user = context.actor?.user else { return false }
        return try await Invitations(context.platform.registry).mayExist(for: user)
    }
    static let settings = MenuEntry(
        trKey("Settings"),
        "/me/settings",
        in: .account,
        rank: 100,
        covering: ["/me/private-profile", "/me/password", "/me/quotas", "/me/phone", "/me/second-factor"]
    )
}

extension AccountsCapability: NoticeLinkProvider {
    static func link(to subject: NoticeSubject, kind: String) -> String? {
        switch subject.type {
        case "user", "email-change", "password-reset": MenuEntry.settings.path
        case "organization": "/organize"
        case "activity": "/organizations/\(subject.id)/activity"
        case "security-log": "/console/security-log"
        case "incident": "/console"
        case "quota": "/me/quotas"
        default: nil
        }
    }
}

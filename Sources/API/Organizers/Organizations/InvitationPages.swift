import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// The page that an invitation's email links to. Opening it changes nothing, because mail scanners follow links. Any
/// account that has the link can accept, whatever its email address.
struct InvitationPages: PlatformPageGroup {
    private let platform: Platform
    private let operators: Operators

    init(_ services: PageServices, _ platform: Platform) {
        self.platform = platform
        operators = services.api.sessions.operators
    }

    var routes: [PageRoute] {
        [
            PageRoute("/invitation", keeping: ["code"], performing: [.acceptInvitation], show: show, send: accept)
                .inEnglish
        ]
    }

    private struct View: Sendable {
        let name: String
        let role: String
        let email: String
        /// The query that brings a visitor back after signing in; nil if they are signed in.
        let back: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let invitation = try await platform.teams.invitation(token: call.form.text("code") ?? "", operators: operators)
        let name = try await platform.profiles.details(of: invitation.organization).identity.name
        let isAccount = call.optionalUser?.isGuest == false
        let view = View(
            name: name,
            role: invitation.role.title,
            email: URLText.encoded(invitation.email),
            back: isAccount ? nil : "next=" + URLText.encoded(invitation.path)
        )
        return PageReply.page("invitation", view, title: "Join " + name).uncached
    }

    @Sendable private func accept(_ call: PageCall) async throws -> PageReply {
        let token = call.form.text("code") ?? ""
        let actor = try call.actor()
        let key = try call.key(for: .acceptInvitation, choosing: .string(token))
        _ = try await call.runIdempotent {
            try await platform.teams.accept(
                token: token,
                operators: operators,
                actor,
                once: key,
                answer: TeamRoutes.accepted
            )
        }
        return .redirect("/organizations/\(token.prefix { $0 != "-" })")
    }
}

import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// The page on which a user accepts and declines invitations of all kinds.
struct ConsentPages: PlatformPageGroup {
    private let invitations: Invitations

    init(_ services: PageServices, _ platform: Platform) {
        invitations = Invitations(platform.registry)
    }

    var routes: [PageRoute] {
        [
            PageRoute(
                "/me/invitations",
                for: .users,
                performing: [.post("/v1/users/me/invitations/accept"), .post("/v1/users/me/invitations/decline")],
                show: show,
                send: answer
            )
        ]
    }

    private struct Row: Sendable {
        let kind: String
        let id: String
        let name: String
        let about: String

        init(_ entry: Invitations.Entry) {
            kind = entry.kind.rawValue
            id = String(entry.invitation.subject)
            name = entry.invitation.title
            about =
                switch entry.kind {
                case .membership: tr("You were added to this team.")
                case .engagement: tr("You were added as a helper. Accepting also shows where you are while online.")
                case .meeting: tr("You are invited to this meeting.")
                case .ticket: tr("You were given a ticket. It is valid unless you decline.")
                }
        }
    }

    private struct View: Sendable {
        let rows: [Row]
        let more: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let page = try await invitations.list(of: call.user(), call.page(limit: 50))
        let view = View(rows: page.items.map(Row.init), more: call.next(page))
        return .page("open-invitations", view, title: tr("Invitations"))
    }

    @Sendable private func answer(_ call: PageCall) async throws -> PageReply {
        guard let kind = call.form.text("kind").flatMap(Invitation.Kind.init),
            let subject = call.form.text("id").flatMap({ UInt64($0) })
        else { throw Problem.notFound() }
        let source = try invitations.source(of: kind)
        let actor = try call.actor()
        switch call.form.text("step") {
        case "accept": try await call.repeating { try await source.accept(subject, actor) }
        case "decline": try await call.repeating { try await source.decline(subject, actor) }
        default: throw Problem.notFound()
        }
        return .redirect(MenuEntry.invitations.path)
    }
}

import APIPageFramework
import APIRequestHandling
import APISiteServices
import APIStore
import KVStore

/// The console's page that lists and revokes the API keys that a user has created for a namespace or the cluster. These
/// keys keep working when their creator is demoted, blocked or deleted; see ``RemainingKeys``.
struct CreatedKeyPages: Sendable {
    let platform: Platform
    let keys: NamespaceAPIKeys

    var routes: [PageRoute] {
        [
            PageRoute(
                "/console/moderation/users/{user}/api-keys",
                for: .admins,
                performing: [.delete("/v1/api-keys/{id}")],
                show: show,
                send: revoke
            )
        ]
    }

    private struct View: Sendable {
        let creator: String
        let standing: String
        let rows: [ConsoleAPIKeyPages.Row]
        let hasRows: Bool
        let wereRevoked: Bool
        let userPage: String
    }

    private func remaining(_ call: PageCall) async throws -> [APIKey] {
        let user: UserID = try call.id("user")
        let actor: Actor = try call.actor()
        return try await ListCursor { try await keys.list(createdBy: user, $0, actor) }.collect()
            .filter(\.outlivesCreator)
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let id: UserID = try call.id("user")
        let snapshot = try await platform.services.database.snapshot()
        let user = try await snapshot.user(id)
        let standing: String
        if let user {
            let role = user.roles.contains(.admin) ? "This user is an admin." : "This user is not an admin."
            standing = try await snapshot.isBlocked(id) ? "This user is blocked." : role
        } else {
            guard try await snapshot.isErased(id) else { throw Problem.notFound() }
            standing = "The account is deleted."
        }
        let rows = try await remaining(call).map { ConsoleAPIKeyPages.Row($0, now: platform.services.now) }
        let view = View(
            creator: user?.username.description ?? "a former user",
            standing: standing,
            rows: rows,
            hasRows: !rows.isEmpty,
            wereRevoked: call.request.isRead && call.query["revoked"] != nil,
            userPage: user == nil ? "/console/personal-data/\(id)" : "/console/moderation/users/\(id)"
        )
        return PageReply.page("console-created-keys", view, title: "API keys of \(view.creator)").uncached
    }

    @Sendable private func revoke(_ call: PageCall) async throws -> PageReply {
        guard call.form.hidden.contains(where: { $0.name.hasPrefix("key-") }) else {
            throw FormRejection(form: call.form.withNotice("Please tick the keys to revoke"))
        }
        for key in try await remaining(call) where call.form.isTicked("key-\(key.id)") {
            try await keys.revoke(key.id, call.actor())
        }
        return .redirect("/console/moderation/users/\(try call.id("user", as: UserID.self))/api-keys?revoked")
    }
}

import APIRequestHandling
import APISiteServices
import HTTPTypes
import KVStore

/// `/v1/users` for admins: listing users, setting roles and revoking sessions.
extension UserRoutes {
    private static let username = QueryParameter("username", .bytes(0...4_096), "Only the user with this name.")

    var ofAdmins: [Route] {
        [
            Route(
                .get("/v1/users"),
                "Lists all accounts, newest first. Guests are not listed.",
                for: .admins,
                query: [Self.username],
                reply: .page(UserSchemas.user.stored, .unspecified)
            ) { call in
                guard let text = try call.parameter(Self.username) else {
                    return try await users.accounts.users(call.page, call.actor())
                }
                var found: [Stored<User>] = []
                if let name = Username(text), let user = try await users.accounts.user(named: name) { found = [user] }
                return Page(items: found, places: found.map { _ in [] }, next: nil)
            },
            Route(
                .get("/v1/users/{id}"),
                "Returns a user.",
                for: .admins,
                reply: .stored(UserSchemas.user.stored)
            ) { call in
                try await users.accounts.user(call.id("id"))
            },
            Route(
                .put("/v1/users/{id}/roles"),
                "Replaces a user's roles.",
                details: RemainingKeys.details,
                for: .admins,
                hasVersion: true,
                body: UserSchemas.roles,
                reply: RemainingKeys.linked(from: .stored(UserSchemas.user.stored)),
                problems: [.ownRole]
            ) { call in
                let keys = try await RemainingKeys.of(call.id("id"), in: users.accounts, call.actor())
                let (user, revocation) = try await users.accounts.setRoles(
                    call.body,
                    of: call.id("id"),
                    ifVersion: call.version,
                    call.actor()
                )
                users.revocations.note(revocation)
                return (user, keys)
            },
            Route(
                .delete("/v1/users/{id}/sessions"),
                "Ends all sessions of a user.",
                details: """
                    Takes effect immediately on this node, and within seconds on the others. Like a password reset, it \
                    also ends what the user has set up, such as invitations, webhooks and organizations' API keys. \
                    \(RemainingKeys.details)
                    """,
                for: .admins,
                reply: RemainingKeys.linked(from: .nothing)
            ) { call in
                let keys = try await RemainingKeys.of(call.id("id"), in: users.accounts, call.actor())
                users.revocations.note(try await users.accounts.endSessions(of: call.id("id"), call.actor()))
                return ((), keys)
            },
        ]
    }
}

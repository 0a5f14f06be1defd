import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// `/v1/users`: sign-up, profiles and user administration.
struct UserRoutes: RouteGroup {
    static let title = "Users"
    static let about = """
        New users have the `donor` role, and admins assign other roles. User names are case-insensitive.
        """
    static let problems: [ProblemKind] = []

    let users: UserAccounts
    private let sessions: Sessions
    private let signUps: SignUps
    private let limiter: RateLimiter
    /// False if the node serves only the store, without Gala's site. Only admins can then create users.
    private let hasSite: Bool

    init?(_ services: APIServices) {
        // Without a store there are no users, but operator accounts can still log in.
        guard let users = services.users else { return nil }
        self.users = users
        sessions = services.sessions
        signUps = SignUps(accounts: users.accounts, sessions: services.sessions)
        limiter = services.signUps
        hasSite = services.hasSite
    }

    var routes: [Route] { ofAdmins + [signUp] + own }

    private var signUp: Route {
        Route(
            .post("/v1/users"),
            hasSite ? "Signs up." : "Creates a user.",
            for: hasSite ? .nobody : .admins,
            rate: .addresses(limiter),
            key: .custom,
            body: UserSchemas.Applicant.read,
            reply: SignUps.reply,
            problems: [.usernameTaken]
        ) { call in
            try await sessions.checkNewPassword(call.body.password, at: "/password")
            return try await signUps.signUp(call)
        }
    }

    private var own: [Route] {
        [
            Route(
                .get("/v1/users/me"),
                "Returns the caller's profile.",
                for: .sessions,
                reply: .stored(UserSchemas.user.stored)
            ) { call in
                try await users.accounts.user(call.user())
            },
            Route(
                .patch("/v1/users/me"),
                "Updates the caller's profile.",
                for: .sessions,
                hasVersion: true,
                body: UserSchemas.ProfileChange.read,
                reply: .stored(UserSchemas.user.stored),
                problems: [.wrongPassword]
            ) { call in
                let change = call.body
                let user = try call.user()
                // The password is optional. Without it, a new address gets no password resets for seven days.
                var verified: Accounts.LoginCandidate?
                if let password = change.currentPassword {
                    verified = try await sessions.verifyPassword(password, of: user, address: call.address)
                }
                return try await users.accounts.update(user, ifVersion: call.version, verified: verified) {
                    change.apply(to: &$0)
                }
            },
            Route(
                .put("/v1/users/me/password"),
                "Changes the caller's password. All other sessions end.",
                for: .sessions,
                body: UserSchemas.PasswordChange.read,
                reply: .nothing,
                problems: [.wrongPassword]
            ) { call in
                let (user, session) = try call.session()
                try await sessions.checkNewPassword(call.body.new, at: "/newPassword")
                try await sessions.changePassword(
                    of: user,
                    in: session,
                    from: call.body.old,
                    to: call.body.new,
                    address: call.address
                )
            },
        ]
    }
}

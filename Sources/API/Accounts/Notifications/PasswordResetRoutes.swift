import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird

/// `/v1/password-resets`: resetting a forgotten password.
///
/// A request beyond the hourly limit gets the same response, and no link. For seven days after a change of address
/// without the password, links go to the former address. A reset does not remove a second factor.
struct PasswordResetRoutes: RouteGroup {
    static let title = "Password resets"
    static let about = """
        A user who has forgotten their password gets a link by mail. The link is valid for 30 minutes, works once, \
        and is invalidated by a newer one. The response does not reveal whether the account exists. Without a mail \
        server, the response is the same and no link is sent.
        """
    static let problems = [expired]

    private static let expired = ProblemKind("reset-expired", 410, "The link has expired.")

    private let sessions: Sessions
    private let accounts: Accounts
    private let rate: RateLimiter

    struct Completion: Sendable {
        let token: String
        let password: String

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                token: body.required("token", .text(1...100), "The value after `#token=` in the link."),
                password: body.required("password", .password(PasswordRule.newBytes))
            )
        }
    }

    @Sendable private static func account(_ body: inout Body) -> AccountName {
        .read(&body, .text(1...256), email: "An account's address, confirmed or not. The link goes only there.")
    }

    init?(_ services: APIServices) {
        guard let users = services.users, services.platform != nil else { return nil }
        sessions = services.sessions
        accounts = users.accounts
        rate = services.passwordResets
    }

    var routes: [Route] {
        [
            Route(
                .post("/v1/password-resets"),
                "Sends a password reset link, at most five per user per hour.",
                for: .nobody,
                rate: .addresses(rate),
                body: Self.account,
                reply: .value(ResponseSchema<Void>("Nothing", []), status: .accepted)
            ) { call in
                switch call.body {
                case .email(let email): try await accounts.askForReset(byAddress: FoldedAddress(email))
                case .username(let name):
                    // An invalid user name gets the same response as an unknown one.
                    if let username = Username(name) { try await accounts.askForReset(of: username) }
                }
            },
            Route(
                .post("/v1/password-resets/complete"),
                "Sets a new password and ends all of the user's sessions.",
                for: .nobody,
                rate: .addresses(rate),
                body: Completion.read,
                reply: .nothing,
                problems: [Self.expired]
            ) { call in
                try await sessions.checkNewPassword(call.body.password, at: "/password")
                try await accounts.checkReset(call.body.token)
                try await sessions.completeReset(call.body.token, password: call.body.password)
            },
        ]
    }
}

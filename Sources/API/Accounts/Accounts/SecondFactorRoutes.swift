import APIRequestHandling
import APISiteServices
import HTTPTypes

/// `/v1/users/me/second-factor`: TOTP and recovery codes.
struct SecondFactorRoutes: RouteGroup {
    static let title = "Second factor"
    static let about = """
        Any user can add an authenticator app (TOTP, RFC 6238). Their logins then need its `code` or a recovery code. \
        Each code works once. While the ledger is live, the admin role applies only in sessions that have passed a \
        second factor.
        """
    static let problems = [exists, missing, .codeRequired, .wrongCode]

    private static let exists = ProblemKind("second-factor-exists", 409, "The account already has a second factor.")
    private static let missing = ProblemKind("no-second-factor", 409, "The account has no second factor.")

    private let users: UserAccounts
    private let sessions: Sessions
    private let issuer: String

    init?(_ services: APIServices) {
        guard let users = services.users else { return nil }
        self.users = users
        sessions = services.sessions
        issuer = services.platform?.name ?? "Gala"
    }

    var routes: [Route] { ofSetup + ofUsers + ofAdmins }

    private var ofSetup: [Route] {
        [
            Route(
                .post("/v1/users/me/second-factor"),
                "Starts setting up a second factor.",
                details: "Logins do not change until it is activated, within 30 minutes and in the same session.",
                for: .sessions,
                body: Self.password,
                reply: .value(Self.setup, status: .created),
                problems: [.wrongPassword, Self.exists]
            ) { call in
                let (user, session) = try call.session()
                let secret = try await users.accounts.beginSecondFactor(verified(call), in: session)
                let username = try await users.accounts.user(user).record.username
                return TOTPSetup(secret: secret, issuer: issuer, username: username)
            },
            Route(
                .post("/v1/users/me/second-factor/activate"),
                "Activates the second factor with a first code, and ends the caller's other sessions.",
                details: "An admin whose role was waiting for this gets it with the next token refresh.",
                for: .sessions,
                body: Self.code,
                reply: .value(Self.recoveryCodes),
                problems: [Self.exists, Self.missing]
            ) { call in
                let (user, session) = try call.session()
                let code = OneTimeCode(call.body, .system)
                let (codes, revocation) = try await users.accounts.activateSecondFactor(code, of: user, in: session)
                users.revocations.note(revocation)
                return codes
            },
        ]
    }

    private var ofUsers: [Route] {
        [
            Route(
                .get("/v1/users/me/second-factor"),
                "Returns whether the caller has a second factor.",
                for: .sessions,
                reply: .value(Self.status)
            ) { call in
                try await users.accounts.secondFactor(of: call.user(), in: nil)
            },
            Route(
                .post("/v1/users/me/second-factor/recovery-codes"),
                "Replaces the caller's recovery codes.",
                for: .sessions,
                body: Self.password,
                reply: .value(Self.recoveryCodes),
                problems: [.wrongPassword, Self.missing]
            ) { call in
                try await users.accounts.replaceRecoveryCodes(verified(call))
            },
            Route(
                .post("/v1/users/me/second-factor/remove"),
                "Removes the caller's second factor. Idempotent.",
                for: .sessions,
                body: Self.password,
                reply: .nothing,
                problems: [.wrongPassword]
            ) { call in
                guard let revocation = try await users.accounts.removeSecondFactor(verified(call)) else { return }
                users.revocations.note(revocation)
            },
        ]
    }

    private var ofAdmins: [Route] {
        [
            Route(
                .get("/v1/users/{id}/second-factor"),
                "Returns whether a user has a second factor.",
                for: .admins,
                reply: .value(Self.status)
            ) { call in
                try await users.accounts.secondFactor(of: call.id("id"), in: nil)
            },
            Route(
                .delete("/v1/users/{id}/second-factor"),
                "Removes the second factor of another user who has lost it, and ends their sessions.",
                for: .admins,
                reply: .nothing,
                problems: [.ownRole]
            ) { call in
                users.revocations.note(try await users.accounts.resetSecondFactor(of: call.id("id"), call.actor()))
            },
        ]
    }

    private func verified(_ call: Call<String>) async throws -> Accounts.LoginCandidate {
        try await sessions.verifyPassword(call.body, of: call.session().user, address: call.address)
    }

    // MARK: Requests and responses

    @Sendable private static func password(_ body: inout Body) -> String {
        body.required("password", .password(PasswordRule.anyBytes))
    }

    @Sendable private static func code(_ body: inout Body) -> String {
        body.required("code", .bytes(1...64, example: "287082"), "The code that the app shows.")
    }

    private static let status = ResponseSchema<Accounts.SecondFactorStatus>(
        "SecondFactor",
        [
            .flag("active") { $0.isActive },
            .flag("required", "Whether the user's admin role depends on it.") { $0.isRequired },
            .integer("recoveryCodesLeft") { Int64($0.recoveryCodesLeft) },
        ]
    )

    private static let setup = ResponseSchema<TOTPSetup>(
        "SecondFactorSetup",
        [
            .text("secret", "The key in Base32, for HMAC-SHA-1, six digits and 30 seconds.") { $0.secret },
            .text("uri", "An `otpauth://` URI, to show as a QR code.") { $0.uri },
        ]
    )

    private static let recoveryCodes = ResponseSchema<[String]>(
        "RecoveryCodes",
        about: "Single-use replacements for the app's code. They are not shown again.",
        [.member("recoveryCodes", .list(of: .text)) { $0 }]
    )
}

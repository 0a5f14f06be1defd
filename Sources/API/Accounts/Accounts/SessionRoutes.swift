import APIGiving
import APIRequestHandling
import APISiteServices
import HTTPTypes

/// `/v1/sessions`: login, token refresh and logout.
struct SessionRoutes: RouteGroup {
    static let title = "Sessions"
    static let about = """
        A session starts with a login. It ends with a logout or a revocation, or after 30 days without use. A \
        session of staff ends after a day. Operator accounts are defined in a file on each node. They get no refresh \
        token, and cannot log in through a proxy.
        """
    static let problems: [ProblemKind] = []

    private let sessions: Sessions

    init?(_ services: APIServices) { sessions = services.sessions }

    var routes: [Route] {
        [
            Route(
                .post("/v1/sessions"),
                "Logs in.",
                details: """
                    After several consecutive wrong passwords or codes, further attempts are delayed with 429. A client \
                    that sends its `deviceToken` is not delayed by the failures of strangers at its network address.
                    """,
                for: .nobody,
                body: Self.login,
                reply: .value(Self.session, status: .created),
                problems: [.unauthenticated, .codeRequired, .wrongCode, .userBlocked, .rateLimited]
            ) { call in
                guard case .opened(let session) = try await sessions.open(call.body, address: call.address) else {
                    throw Problem.challenge(Accounts.codeRequired)
                }
                return session
            },
            Route(
                .post("/v1/sessions/refresh"),
                "Exchanges a refresh token for new tokens.",
                details: """
                    A refresh token is single-use. A retry within 10 seconds returns the same new one, unless that \
                    was used. Any other reuse ends the session, because the token may have been stolen.
                    """,
                for: .nobody,
                body: Self.refreshToken,
                reply: .value(Self.session, status: .created),
                problems: [.unauthenticated]
            ) { call in
                try await sessions.refresh(call.body)
            },
            Route(
                .delete("/v1/sessions/current"),
                "Logs out and revokes the session's tokens.",
                for: .sessions,
                reply: .nothing
            ) { call in
                let (user, session) = try call.session()
                try await sessions.close(session, of: user)
            },
            keys,
        ]
    }

    private var keys: Route {
        Route(
            .get("/.well-known/jwks.json"),
            "Returns the public keys (RFC 7517) for verifying access tokens in other services.",
            for: .nobody,
            usesStore: false,
            reply: .value(Self.keySet, .everywhere(seconds: 300))
        ) { _ in
            sessions.tokens.publicKeys.map { Key(id: $0.id, x: $0.x) }
        }
    }

    // MARK: Requests and responses

    @Sendable private static func login(_ body: inout Body) -> Sessions.Login {
        let name: Sessions.Login.Name =
            switch AccountName.read(&body, .bytes(1...256), email: "A confirmed address, in place of `username`.") {
            case .username(let username): .username(username)
            case .email(let email): .email(email)
            }
        let password = body.required("password", .password(PasswordRule.anyBytes))
        let code = body.alternative("code", .bytes(1...64), "The second factor's code, or a recovery code.")
        let device = body.alternative("deviceToken", .bytes(1...256), "From an earlier login of this client.")
        return Sessions.Login(name, password: password, code: code, deviceTokens: device.map { [$0] } ?? [])
    }

    @Sendable private static func refreshToken(_ body: inout Body) -> String {
        body.required("refreshToken", .bytes(1...256))
    }

    private static let session = ResponseSchema<Sessions.Session>(
        "Session",
        [
            .text("accessToken") { $0.accessToken },
            .text("refreshToken", .orAbsent, "For users only.") { $0.refreshToken },
            .choice("tokenType", ["Bearer"]) { _ in "Bearer" },
            .integer("expiresIn", "The access token's lifetime in seconds.") { $0.expiresInSeconds },
            .text("deviceToken", .orAbsent, "After a login. Keep it, and send it with later logins.") {
                $0.deviceToken
            },
            .flag("secondFactorNeeded", "Whether an admin's role is withheld until they set up a second factor.") {
                $0.needsSecondFactor
            },
        ]
    )

    private struct Key: Sendable {
        let id: String
        let x: String
    }

    private static let keySet = ResponseSchema<[Key]>(
        "KeySet",
        [
            .member(
                "keys",
                .list(
                    of: ResponseSchema<Key>(
                        "Key",
                        [
                            .choice("kty", ["OKP"]) { _ in "OKP" },
                            .choice("crv", ["Ed25519"]) { _ in "Ed25519" },
                            .choice("use", ["sig"]) { _ in "sig" },
                            .choice("alg", ["EdDSA"]) { _ in "EdDSA" },
                            .text("kid") { $0.id },
                            .text("x") { $0.x },
                        ]
                    )
                )
            ) { $0 }
        ]
    )
}

package import APIRequestHandling
package import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// Creates users, once per `Idempotency-Key`.
package struct SignUps: Sendable {
    package let accounts: Accounts
    package let sessions: Sessions

    package init(accounts: Accounts, sessions: Sessions) {
        self.accounts = accounts
        self.sessions = sessions
    }

    /// The new user's own path. Only administrators can fetch a user by ID.
    private static let ownPath = "/v1/users/me"

    package enum Result: Sendable {
        case made(Stored<User>)
        /// The result of a request with an idempotency key.
        case concluded(IdempotentResult)
    }

    static let reply = Reply<Result>([
        ResponseDescription(
            status: 201,
            about: "The new user.",
            schema: UserSchemas.user.schema,
            headers: [.eTag, .location, .replayed]
        )
    ]) { result, _ in
        switch result {
        case .made(let user):
            var headers = Caching.personal.headers
            headers[.eTag] = Versions.tag(user.version)
            headers[.location] = ownPath
            return .json(UserSchemas.user.text(user.record), status: .created, headers: headers)
        case .concluded(let concluded):
            var response = try IdempotentResponses.response(concluded)
            response.headers[.eTag] = Versions.tag(concluded.at)
            return response
        }
    }

    package func signUp(_ call: Call<UserSchemas.Applicant>) async throws -> Result {
        let applicant = call.body
        guard !sessions.isOperator(applicant.username) else { throw Accounts.usernameTaken }
        if let key = try call.json.flatMap({ try SignUpKey.optional(call.request, applicant.username, $0) }) {
            return .concluded(try await signUp(applicant, once: key, call.address))
        }
        try await accounts.check(applicant.username, applicant.profile)
        return .made(try await accounts.signUp(hashed(applicant)))
    }

    /// Signs up a user from the sign-up page's form.
    ///
    /// - Parameter attempt: The idempotency key of this form submission.
    package func signUp(
        _ applicant: UserSchemas.Applicant,
        attempt: String,
        _ address: String
    ) async throws -> IdempotentResult {
        guard !sessions.isOperator(applicant.username) else { throw Accounts.usernameTaken }
        return try await signUp(applicant, once: SignUpKey.of(applicant, attempt), address)
    }

    /// An unauthenticated client cannot look up an outcome, so it resends the request instead.
    ///
    /// A retry must also have the same password. The record omits it, because the store must not contain a fast digest
    /// of it. The original response is therefore replayed only if the password matches that of the created user.
    private func signUp(
        _ applicant: UserSchemas.Applicant,
        once key: RequestKey,
        _ address: String
    ) async throws -> IdempotentResult {
        let concluded = try await conclude(applicant, key)
        guard concluded.isReplay, case .answered = concluded.conclusion else { return concluded }
        let isSame = try await sessions.isPassword(applicant.password, of: applicant.username, address: address)
        guard isSame else { throw DomainError.keyReused }
        return concluded
    }

    private func conclude(_ applicant: UserSchemas.Applicant, _ key: RequestKey) async throws -> IdempotentResult {
        do {
            try await accounts.check(applicant.username, applicant.profile)
        } catch let error as DomainError where error == Accounts.usernameTaken {
            // An earlier attempt may have taken the name. Skip hashing the password for an unavailable name.
            return try await accounts.signUpForTakenName(once: key)
        }
        return try await accounts.signUp(hashed(applicant), once: key) { user in
            UserSchemas.user.recorded(user, location: Self.ownPath)
        }
    }

    private func hashed(_ applicant: UserSchemas.Applicant) async throws -> Accounts.SignUp {
        let hash = try await sessions.checks.hash(applicant.password)
        return Accounts.SignUp(username: applicant.username, passwordHash: hash.text, profile: applicant.profile)
    }
}

import APIRequestHandling
import APISiteServices
import Hummingbird

/// The `Idempotency-Key` of a sign-up. There is no caller yet, so it is scoped to the requested user name.
///
/// The password is excluded from the fingerprint, because the store must not contain a fast digest of it. A retry's
/// password is checked against the created user's hash instead.
enum SignUpKey {
    static func optional(
        _ request: Request,
        _ username: Username,
        _ body: JSONInput
    ) throws(Problem) -> RequestKey? {
        guard case .object(let members) = body else { return nil }
        let open = JSONInput.object(members.filter { $0.name != "password" })
        return try IdempotencyKey.optional(request, username.signUpScope, open)
    }

    /// Returns the key for a submission of the sign-up page's form.
    static func of(_ applicant: UserSchemas.Applicant, _ attempt: String) -> RequestKey {
        let members = [
            ("username", applicant.username.description), ("name", applicant.profile.name),
            ("email", applicant.profile.email),
        ]
        let open = JSONInput.object(members.map { JSONInput.Member(name: $0.0, value: .string($0.1)) })
        return RequestKey(
            caller: applicant.username.signUpScope,
            route: "POST /sign-up",
            key: attempt,
            fingerprint: BodyDigest.of(open)
        )
    }
}

import APIRequestHandling

/// Names an account in a request body, by exactly one of `username` and `email`.
enum AccountName: Sendable {
    case username(String)
    case email(String)

    /// - Parameter about: The description of `email`.
    static func read<R: Rule>(_ body: inout Body, _ rule: R, email about: String) -> Self where R.Value == String {
        guard let email = body.alternative("email", rule, about) else {
            return .username(body.required("username", rule))
        }
        let username = body.optional(
            "username",
            rule,
            "A user name, even if it contains `@`. Required without `email`."
        )
        body.check(username == nil, at: "email", code: "invalid", "must not be sent together with username")
        return .email(email.trimmed)
    }
}

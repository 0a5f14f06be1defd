package import HTTPTypes
import Hummingbird

/// Problems that any route can return.
extension Problem {
    package static func notFound(_ detail: String? = nil) -> Problem {
        Problem(status: .notFound, code: "not-found", title: "There is nothing here.", detail: detail)
    }

    package static func methodNotAllowed(allowed: [HTTPRequest.Method]) -> Problem {
        let list = allowed.map(\.rawValue).joined(separator: ", ")
        return Problem(
            status: .methodNotAllowed,
            code: "method-not-allowed",
            title: "The resource does not support this method.",
            detail: "Allowed methods: \(list).",
            headers: [.allow: list]
        )
    }

    static let methodUnknown = Problem(
        status: .notImplemented,
        code: "method-unknown",
        title: "The server does not support this method."
    )

    /// A query parameter, path parameter or header is invalid.
    package static func invalid(parameter: String, _ rule: String) -> Problem {
        invalid([ValidationError(place: .parameter(parameter), code: "invalid", detail: rule)])
    }

    /// A member of the body is invalid.
    package static func invalid(pointer: String, _ rule: String) -> Problem {
        invalid([ValidationError(place: .pointer(pointer), code: "invalid", detail: rule)])
    }

    package static func invalid(_ faults: [ValidationError]) -> Problem {
        Problem(
            status: .unprocessableContent,
            code: "invalid",
            title: "The request contains invalid values.",
            faults: faults
        )
    }

    package static func malformed(_ detail: String) -> Problem {
        Problem(
            status: .badRequest,
            code: "malformed",
            title: "The request cannot be read.",
            detail: detail
        )
    }

    static func malformedJSON(_ detail: String) -> Problem {
        Problem(
            status: .badRequest,
            code: "malformed-json",
            title: "The body is not valid JSON.",
            detail: detail
        )
    }

    package static func bodyTooLarge(limitBytes: Int) -> Problem {
        Problem(
            status: .contentTooLarge,
            code: "body-too-large",
            title: "The body is larger than allowed.",
            detail: "At most \(limitBytes) bytes.",
            members: [("limitBytes", .int(limitBytes))]
        )
    }

    static let requestTimeout = Problem(
        status: .requestTimeout,
        code: "request-timeout",
        title: "The request was not received in time."
    )

    static func unsupportedMediaType(expected: String) -> Problem {
        Problem(
            status: .unsupportedMediaType,
            code: "unsupported-media-type",
            title: "The body's media type is not supported.",
            detail: "Send \(expected)."
        )
    }

    /// The request had no effect and can be retried.
    package static func overloaded(_ detail: String) -> Problem {
        Problem(
            status: .serviceUnavailable,
            code: "overloaded",
            title: "The server is overloaded; try again shortly.",
            detail: detail,
            headers: [.retryAfter: "1"]
        )
    }

    package static let internalError = Problem(
        status: .internalServerError,
        code: "internal",
        title: "Internal server error. The server's log has details under the request ID."
    )
}

/// Authentication and authorization problems.
extension Problem {
    private static let unauthenticatedTitle = "The caller is not authenticated."

    /// The request has no token.
    package static let unauthenticated = Problem(
        status: .unauthorized,
        code: "unauthenticated",
        title: unauthenticatedTitle,
        detail: "An access token is required.",
        headers: [.wwwAuthenticate: "Bearer realm=\"gala\""]
    )

    /// The token is invalid. The reason is withheld because it would help forgers.
    package static let invalidToken = Problem(
        status: .unauthorized,
        code: "unauthenticated",
        title: unauthenticatedTitle,
        detail: "The access token is malformed, has expired, was revoked, or was not issued for this server.",
        headers: [.wwwAuthenticate: "Bearer realm=\"gala\", error=\"invalid_token\""]
    )

    static let wrongCredentials = Problem(
        status: .unauthorized,
        code: "unauthenticated",
        title: unauthenticatedTitle,
        detail: "The user name or the password is wrong.",
        headers: [.wwwAuthenticate: "Bearer realm=\"gala\""]
    )

    package static let forbidden = Problem(
        status: .forbidden,
        code: "forbidden",
        title: "The caller may not do this."
    )

    /// The caller is authenticated but failed to confirm their password.
    package static let wrongPassword = Problem(
        status: .forbidden,
        code: "wrong-password",
        title: "The current password is wrong."
    )

    /// The refresh token is invalid. The reason is withheld because it would help guessing attacks.
    static let invalidRefreshToken = Problem(
        status: .unauthorized,
        code: "unauthenticated",
        title: unauthenticatedTitle,
        detail: "The refresh token is invalid. Log in again.",
        headers: [.wwwAuthenticate: "Bearer realm=\"gala\", error=\"invalid_token\""]
    )

    /// An operator account called a route that requires a user session.
    package static let noSession = Problem(
        status: .conflict,
        code: "no-session",
        title: "An operator account has no session and no profile."
    )

    /// The route requires the expected version, to prevent lost updates, and the request has no `If-Match`.
    package static let preconditionRequired = Problem(
        status: .preconditionRequired,
        code: "precondition-required",
        title: "Send If-Match with the ETag of the version to change."
    )

    package static func rateLimited(retryAfterSeconds: Int) -> Problem {
        Problem(
            status: .tooManyRequests,
            code: "rate-limited",
            title: "Too many requests; wait before retrying.",
            headers: [.retryAfter: String(retryAfterSeconds)]
        )
    }
}

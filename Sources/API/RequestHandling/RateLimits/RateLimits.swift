package import DomainCore
package import HTTPTypes
package import Hummingbird

/// Limits each user's request rate on this node, and reports the remaining quota in every response
/// (draft-ietf-httpapi-ratelimit-headers). Inner middleware must already have converted errors to responses.
/// Unauthenticated requests pass through.
package struct UserRateLimit: RouterMiddleware {
    package typealias Context = APIContext

    private static let configurationPaths = ["/v1/config", "/console/settings"]

    package let limiter: RateLimiter
    /// Lets administrators who have used up their quota change the configuration, and thus undo a limit that is too
    /// low.
    private let reserve: RateLimiter
    /// For the keys of namespaces, which have their own admission control.
    private let applications: RateLimiter

    package init(limiter: RateLimiter, now: @escaping @Sendable () -> UInt64 = WallClock.monotonicNanoseconds) {
        self.limiter = limiter
        reserve = RateLimiter(.init(name: "configuration", quota: 20, windowSeconds: 1), now: now)
        applications = RateLimiter(.init(name: "application", quota: 100_000, windowSeconds: 1), now: now)
    }

    package func limiter(for caller: Caller) -> RateLimiter { caller.key?.namespace == nil ? limiter : applications }

    /// Counts a request against its caller's quota.
    package func take(_ caller: Caller, _ request: Request) -> RateLimiter.Allowance {
        let allowance = limiter(for: caller).take(caller.id)
        guard !allowance.isGranted, caller.role == .admin,
            Self.configurationPaths.contains(where: request.uri.path.hasPrefix)
        else { return allowance }
        return reserve.take(caller.id)
    }

    package func handle(
        _ request: Request,
        context: APIContext,
        next: NextResponder
    ) async throws -> Response {
        guard let caller = context.caller else { return try await next(request, context) }
        let allowance = take(caller, request)
        guard allowance.isGranted else { throw Problem.rateLimited(allowance) }
        var response = try await next(request, context)
        allowance.add(to: &response.headers)
        return response
    }
}

extension RateLimiter.Allowance {
    /// Adds the `RateLimit-Policy` and `RateLimit` headers.
    package func add(to headers: inout HTTPFields) {
        headers[.rateLimitPolicy] = policy.text
        headers[.rateLimit] = ByteWriter.text { write(to: &$0) }
    }

    /// Writes the value of the `RateLimit` header.
    package func write(to text: inout ByteWriter) {
        text.append("\"")
        text.append(text: policy.name)
        text.append("\";r=")
        text.append(decimal: UInt64(remaining))
        text.append(";t=")
        text.append(decimal: UInt64(seconds))
    }
}

extension RateLimiter.Policy {
    /// The value of the `RateLimit-Policy` header.
    package var text: String { ByteWriter.text { write(to: &$0) } }

    package func write(to text: inout ByteWriter) {
        text.append("\"")
        text.append(text: name)
        text.append("\";q=")
        text.append(decimal: UInt64(quota))
        text.append(";w=")
        text.append(decimal: UInt64(windowSeconds))
    }
}

extension Problem {
    /// The caller exceeded a rate limit.
    package static func rateLimited(_ allowance: RateLimiter.Allowance) -> Problem {
        var problem = rateLimited(retryAfterSeconds: allowance.seconds)
        allowance.add(to: &problem.headers)
        return problem
    }
}

extension HTTPField.Name {
    static let rateLimitPolicy = HTTPField.Name("RateLimit-Policy") ?? .server
    static let rateLimit = HTTPField.Name("RateLimit") ?? .server
}

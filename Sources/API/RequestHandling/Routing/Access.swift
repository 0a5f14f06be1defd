/// The access policy of a route.
///
/// `RouteAccessTests` calls every route as every kind of caller.
package enum Access: Hashable, Sendable {
    /// Public. Any token is ignored.
    case nobody
    /// Public, but an authenticated caller may see more. An invalid token is rejected.
    case optional
    /// An authenticated user. A guest's token or an API key is refused, unless the route declares that it accepts it.
    ///
    /// - Parameter foreign: The status for a request for another user's resource. 200 if that is allowed, or if the
    ///   route only addresses the caller's own resources. Only tests read it: the route's service must refuse such a
    ///   request.
    case users(foreign: Int)
    /// An authenticated user with a session. Operator accounts are defined in a file and have no sessions.
    case sessions
    case admins

    /// For routes that only address the caller's own resources.
    package static let users = Access.users(foreign: 200)
}

/// The rate limit of a route.
package enum Rate: Sendable {
    /// Only the per-user limit that all routes share, which applies to authenticated callers.
    case usual
    /// An additional limit per client address.
    case addresses(RateLimiter)
}

/// Whether a route accepts or requires an `Idempotency-Key`.
package enum KeyRule: Hashable, Sendable {
    /// The header is ignored.
    case none
    /// The header is honored if present.
    case optional
    /// For routes that move money or inventory.
    case required
    /// The header is honored if present. The route reads it itself, because there is no authenticated caller to scope
    /// it to.
    case custom
}

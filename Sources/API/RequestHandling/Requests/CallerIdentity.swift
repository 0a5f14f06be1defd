import DomainAccounts
package import DomainCore
import HTTPTypes
package import Hummingbird

/// Authenticates requests that have a token and passes the others through. For public routes that show more to some
/// users. An invalid token is still rejected, and a guest's token counts as no token.
package struct OptionalAuthentication: RouterMiddleware {
    package typealias Context = APIContext

    package let required: Authentication

    package init(required: Authentication) {
        self.required = required
    }

    package func handle(
        _ request: Request,
        context: APIContext,
        next: NextResponder
    ) async throws -> Response {
        guard let header = request.headers[.authorization],
            Authentication.bearerToken(in: header.utf8).map(GuestTokens.isGuestToken) != true
        else { return try await next(request, context) }
        return try await required.handle(request, context: context, next: next)
    }
}

extension APIContext {
    /// Returns the caller's user ID.
    ///
    /// - Throws: 401 if unauthenticated, 403 if the caller has no user, such as a namespace's API key.
    package func user() throws(Problem) -> UserID {
        guard let caller else { throw .unauthenticated }
        guard let user = caller.user else { throw .forbidden }
        return user
    }

    /// The caller's visit and name, if the request runs as a guest user.
    package var guestMark: GuestMark? { caller?.guest?.mark }

    /// The caller's user ID, or nil if there is none.
    package var optionalUser: UserID? { caller?.user }

    /// Whether the caller may access all users' data. As with `Actor.isAdmin`, reading it notes the use of the role, so
    /// that the request's write is guarded and logged as an `AdminWrite`.
    package var isAdmin: Bool {
        guard hasAdminRole else { return false }
        AdminWrite.current?.noteUseOfRole()
        return true
    }

    /// Like ``isAdmin``, for a service that tests the caller's own rights first, and then notes the use of the role.
    package var hasAdminRole: Bool { caller?.role == .admin }

    /// Returns an ID from the path. A malformed ID gives 404.
    package func id<ID: Identifier>(_ name: String, as type: ID.Type = ID.self) throws(Problem) -> ID {
        guard let text = parameters.get(name), let id = ID(text) else { throw .notFound() }
        return id
    }
}

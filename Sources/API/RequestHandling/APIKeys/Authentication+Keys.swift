import DomainAPIKeys
import DomainAccounts
import DomainCore
import HTTPTypes
import Hummingbird
import KVStore

/// The API key that a verified client certificate names.
package struct CertifiedKey: Hashable, Sendable {
    let id: UInt64

    package init(id: UInt64) { self.id = id }
}

extension Authentication {
    /// - Throws: 401, 403, or a store error.
    package func caller(certified key: CertifiedKey) async throws -> Caller {
        guard let keys else { throw Problem.invalidKey }
        return try await keys.caller(certified: APIKeyID(key.id), now: tokens.now())
    }

    /// Returns the caller of an API key that does not arrive as a bearer token.
    ///
    /// - Throws: 401, 403, 429, or a store error.
    package func caller(key secret: String, from address: String) async throws -> Caller {
        guard let keys else { throw Problem.invalidKey }
        return try await keys.caller(secret, from: address, now: tokens.now())
    }

    /// Like ``caller(certified:)``, but returns nil instead of waiting or throwing.
    package func known(certified key: CertifiedKey) -> Caller? {
        keys?.known(certified: APIKeyID(key.id), now: tokens.now())
    }

    /// Like ``caller(key:from:)``, but returns nil instead of waiting or throwing.
    package func known(key secret: String) -> Caller? { keys?.verified.known(secret, now: .min).flatMap { known($0) } }

    /// Runs a route for an API key, if the route declares one of the key's scopes.
    ///
    /// A namespace's routes compare the namespace themselves. An organization in the path is compared here, and one that
    /// follows from an event or a ticket by `ActingKey.reaches(_:)`.
    func handle(
        key secret: String,
        _ request: Request,
        _ context: APIContext,
        _ next: NextResponder
    ) async throws -> Response {
        var context = context
        do {
            context.caller = try await keys?.caller(secret, from: context.remoteAddress ?? "", now: tokens.now())
        } catch let error as TransactionError {
            throw Problem(error, location: "")
        }
        guard let key = context.caller?.key else { throw Problem.invalidKey }
        guard let endpoint = Self.endpoint(request, context), let scopes = keyRoutes[endpoint] else {
            throw Problem.forbidden.detailed("This route does not accept API keys.")
        }
        guard !scopes.isDisjoint(with: key.scopes) else {
            let names = scopes.map(\.rawValue).sorted().joined(separator: " or ")
            throw Problem.forbidden.detailed("This route needs an API key with the scope \(names).")
        }
        guard let acting = key.acting else { return try await next(request, context) }
        if endpoint.path.hasPrefix("/v1/organizations/"), try context.id("id") != acting.organization {
            throw Problem.notFound()
        }
        var response = try await ActingKey.$current.withValue(acting) { try await next(request, context) }
        guard response.body.contentLength == nil else { return response }
        // A feed or an export checks its role again while it is written, after the route has returned.
        let body = response.body
        response.body = ResponseBody { writer in
            try await ActingKey.$current.withValue(acting) { try await body.write(writer) }
        }
        return response
    }
}

import DomainAPIKeys
import DomainAccounts
import HTTPTypes
package import Hummingbird
import KVStore

/// Requires a valid bearer token (RFC 6750) and sets the caller in the context. The token is an access token, an API
/// key or a guest's token.
package struct Authentication: RouterMiddleware {
    package typealias Context = APIContext

    package let tokens: AccessTokens
    let operators: Operators
    /// Tracks revoked tokens. Nil on a node without users.
    package let revocations: RevocationPoller?
    /// Holds the records of guests. Nil on a node without users.
    let database: Database?
    /// Nil on a node without users.
    let keys: APIKeyVerifier?
    /// See ``admittingGuests(to:)``.
    var guestRoutes: [Endpoint: GuestAccess] = [:]
    var keyRoutes: [Endpoint: Set<APIKeyScope>] = [:]

    package func handle(
        _ request: Request,
        context: APIContext,
        next: NextResponder
    ) async throws -> Response {
        guard let header = request.headers[.authorization] else { throw Problem.unauthenticated }
        guard let token = Self.bearerToken(in: header.utf8) else { throw Problem.unauthenticated }
        if token.starts(with: APIKeySecret.prefix.utf8) {
            return try await handle(key: String(Substring(token)), request, context, next)
        }
        var context = context
        if GuestTokens.isGuestToken(token) {
            context.caller = try await guest(Substring(token), request, context)
        } else {
            guard let caller = try await caller(String(Substring(token))) else { throw Problem.invalidToken }
            context.caller = try await owner(for: caller, request, context)
        }
        return try await next(request, context)
    }

    /// Returns the token after the scheme. Works on bytes, because tokens are long and sent with every request.
    static func bearerToken<Field: BidirectionalCollection<UInt8>>(in field: Field) -> Field.SubSequence? {
        let blank = UInt8(ascii: " ")
        var rest = field.drop { $0 == blank }
        for letter in "bearer".utf8 {
            guard let found = rest.popFirst(), found | 0x20 == letter else { return nil }
        }
        guard rest.first == blank else { return nil }
        rest = rest.drop { $0 == blank }
        while rest.last == blank { rest.removeLast() }
        return rest.isEmpty || rest.contains(blank) ? nil : rest
    }

    /// Returns the header's token if its signature was verified before. Returns nil otherwise, because verification is
    /// slow.
    package func verified(_ field: UnsafeRawBufferPointer) -> VerifiedToken? {
        if let known = tokens.known(field: field) ?? keys?.verified.known(field: field) { return known }
        guard let token = Self.bearerToken(in: field).map(UnsafeRawBufferPointer.init(rebasing:)) else { return nil }
        return tokens.known(token) ?? keys?.verified.known(token)
    }

    /// Returns the token's caller without waiting. Returns nil if the token is invalid or this node's revocation data
    /// is stale, and for an organization's API key, which needs a read.
    package func known(_ token: VerifiedToken) -> Caller? {
        let caller = token.caller
        if let key = caller.key { return keys?.holds(key, now: tokens.now()) == true ? caller : nil }
        guard !tokens.hasExpired(token) else { return nil }
        guard caller.session != nil else { return holds(operator: caller) ? caller : nil }
        return revocations?.knownVerdict(on: caller) == .holds ? caller : nil
    }

    /// Returns an access token's caller, or nil if it is invalid. Pages use this, so they never accept an API key.
    ///
    /// - Throws: 503 if the revocation status is currently unknown.
    package func caller(_ token: String) async throws(Problem) -> Caller? {
        guard let caller = await tokens.caller(token) else { return nil }
        guard caller.session != nil else { return holds(operator: caller) ? caller : nil }
        switch await revocations?.verdict(on: caller) {
        case .holds: return caller
        case .revoked: return nil
        case .diskFull: throw Problem(KeyValueError.diskFull, location: "")
        case .unknown, nil: throw .overloaded("This node currently cannot check for revoked tokens.")
        }
    }
}

/// Rejects callers that lack a role. A key of a namespace or the cluster passes, because ``Authentication`` admits it
/// only to its routes. An admin's write also needs a recent login here, before its route runs, unless
/// ``AdminWriteException`` exempts it.
package struct RequiredRole: RouterMiddleware {
    package typealias Context = APIContext

    package let role: Account.Role

    package init(role: Account.Role) {
        self.role = role
    }

    package func handle(
        _ request: Request,
        context: APIContext,
        next: NextResponder
    ) async throws -> Response {
        guard context.caller?.role == role || context.caller?.key?.isIndependent == true else {
            throw Problem.forbidden
        }
        try await AdminWrite.current?.authorize()
        return try await next(request, context)
    }
}

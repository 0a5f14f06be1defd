package import DomainAccounts
package import DomainCore
import HTTPTypes
import Hummingbird
package import KVStore

/// Decides, before a route runs, whether a caller may act as a guest user. The route then sees an ordinary user.
extension Authentication {
    /// Returns the middleware that admits guests and API keys as these routes declare, and to no others.
    package func admittingGuests(to routes: [Route]) -> Authentication {
        var admitting = self
        for operation in routes.map(\.operation) {
            let endpoint = Endpoint(method: operation.method, path: operation.routerPath)
            admitting.guestRoutes[endpoint] = operation.guestAccess
            if !operation.keyScopes.isEmpty { admitting.keyRoutes[endpoint] = operation.keyScopes }
        }
        return admitting
    }

    /// Returns the caller for a guest's token.
    ///
    /// - Throws: 401 for an invalid token, 403 on a route that is not for it, and 404 for an object that it does not
    ///   open, whether or not the object exists.
    func guest(_ token: Substring, _ request: Request, _ context: APIContext) async throws -> Caller {
        guard let pass = tokens.guests.pass(in: token), let snapshot = try await database?.snapshot(),
            try await snapshot.isValid(pass)
        else { throw Problem.invalidToken }
        guard let access = guestAccess(request, context), access.admits(pass) else { throw Problem.forbidden }
        if try await access.reaches(pass, context, snapshot) { return Caller(pass) }
        // A guest who has given a ticket away may repeat that request. Its record prevents any further effect.
        guard let key = try? IdempotencyKey.optional(request, pass.user, nil),
            try await snapshot.record(RequestRecord.self, at: key.scoped(to: pass.mark).place) != nil
        else { throw Problem.notFound() }
        return Caller(pass)
    }

    /// Returns the account acting as one of its guest users if the request addresses a record of that guest user, and
    /// otherwise the account itself. An account's guest users are that of its confirmed address and those that it has
    /// claimed before.
    func owner(for account: Caller, _ request: Request, _ context: APIContext) async throws -> Caller {
        guard account.session != nil, let user = account.user, let database,
            let access = guestAccess(request, context), access != .visit, access != .address,
            // Sales at a large event must not pay for these reads. A guest's hold is paid with the guest's token.
            context.endpointPath != "/v1/reservations/{reservation}/payment"
        else { return account }
        let snapshot = try await database.snapshot()
        for pass in try await snapshot.guestPasses(of: user) where try await access.reaches(pass, context, snapshot) {
            // All guest users of an account have the same key scope, so only the record shows which one has acted.
            if access == .outcome, let parts = context.parameters.get("outcome").flatMap(OutcomeURL.parts) {
                let place = RequestKey.place(caller: pass.user, route: parts.route, key: parts.key)
                if try await snapshot.record(RequestRecord.self, at: place) == nil { continue }
            }
            return account.acting(with: pass)
        }
        return account
    }

    private func guestAccess(_ request: Request, _ context: APIContext) -> GuestAccess? {
        Self.endpoint(request, context).flatMap { guestRoutes[$0] }
    }

    static func endpoint(_ request: Request, _ context: APIContext) -> Endpoint? {
        context.endpointPath.map { Endpoint(method: request.method == .head ? .get : request.method, path: $0) }
    }
}

/// The capability that knows which records a guest has made.
package protocol GuestObjectProvider: Capability {
    /// Returns whether a valid pass gives access to an object.
    static func opens(_ pass: GuestPass, _ object: GuestObject, in snapshot: Snapshot) async throws -> Bool
}

extension GuestAccess {
    private static let provider = Assembly.parts(as: (any GuestObjectProvider.Type).self).first

    /// Returns whether the route accepts this kind of pass.
    fileprivate func admits(_ pass: GuestPass) -> Bool {
        switch self {
        case .visit: pass.scope == .visit
        case .object, .outcome: true
        case .address: pass.scope == .address
        case .filtered: false
        }
    }

    /// Returns whether the pass gives access to the object or outcome in the request's path.
    fileprivate func reaches(_ pass: GuestPass, _ context: APIContext, _ snapshot: Snapshot) async throws -> Bool {
        switch self {
        case .visit, .address: return true
        case .filtered: return false
        case .outcome:
            let parts = context.parameters.get("outcome").flatMap(OutcomeURL.parts)
            return parts?.route.hasSuffix(pass.mark.keyScope) ?? false
        case .object(let kind):
            guard let object = context.guestObject(kind) else { return false }
            return try await Self.provider?.opens(pass, object, in: snapshot) ?? false
        }
    }
}

extension APIContext {
    /// Returns the object whose id is in the path, or nil if the id is malformed.
    package func guestObject(_ kind: GuestObject.Kind) -> GuestObject? {
        let id = parameters.get(kind == .recurringGift ? "gift" : kind.name).flatMap { UserID($0) }
        return id.map { GuestObject(kind, $0.rawValue) }
    }
}

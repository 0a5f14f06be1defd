import DomainAccounts
import DomainCore
import HTTPTypes
import Hummingbird
import KVStore

/// Validates a request against its route's declaration, except for the body's members. The order is fixed: rate limit,
/// caller, path, version, query, body, idempotency key.
struct RequestValidator: Sendable {
    static let emptyBodyBytesLimit = 16 << 10

    private let access: Access
    private let limiter: RateLimiter?
    private let idNames: [String]
    private let keyRule: KeyRule
    private let hasVersion: Bool
    private let acceptsTimestamp: Bool
    private let refusesTimestamp: Bool
    private let isPage: Bool
    private let hasQuery: Bool
    private let takesBody: Bool
    private let mayBeEmpty: Bool
    private let takesForm: Bool
    private let bodyBytesLimit: Int

    init(_ operation: Operation) {
        access = operation.access
        limiter = if case .addresses(let limiter) = operation.rate { limiter } else { nil }
        idNames = operation.pathNames.filter { operation.texts[$0] == nil }
        keyRule = operation.key
        hasVersion = operation.hasVersion
        acceptsTimestamp = operation.acceptsTimestamp
        refusesTimestamp =
            operation.usesStore && !operation.acceptsTimestamp && !operation.query.contains { $0.name == "at" }
        isPage = operation.isPage
        hasQuery = operation.isPage || operation.acceptsTimestamp || !operation.query.isEmpty
        takesBody = operation.body != nil || [.post, .put, .patch].contains(operation.method)
        mayBeEmpty = operation.body?.isRequired != true
        takesForm = operation.takesForm
        bodyBytesLimit = operation.body?.bytesLimit ?? Self.emptyBodyBytesLimit
    }

    /// Applies the route's per-address rate limit, if it has one.
    func allowance(_ context: APIContext) throws(Problem) -> RateLimiter.Allowance? {
        guard let limiter else { return nil }
        let allowance = limiter.take(ClientNetwork.name(of: context.remoteAddress ?? ""))
        guard allowance.isGranted else { throw .rateLimited(allowance) }
        return allowance
    }

    func parts(_ request: Request, _ context: APIContext, _ dependencies: RouteDependencies) async throws -> CallParts {
        try checkCaller(context)
        for name in idNames { _ = try context.id(name, as: UserID.self) }
        var parts = CallParts()
        if hasVersion { parts.version = try Versions.required(request.headers) }
        if refusesTimestamp { try Self.requireNoTimestamp(request) }
        guard hasQuery else { return parts }
        let query = try Query(of: request)
        parts.query = query
        if isPage { parts.page = try Lists.page(query, of: request) }
        if acceptsTimestamp, let timestamps = dependencies.timestamps {
            parts.snapshotTimestamp = try await timestamps.timestamp(query)
        }
        return parts
    }

    /// Other unknown parameters are ignored. If this one were, the caller would take the present state for a past one.
    private static func requireNoTimestamp(_ request: Request) throws(Problem) {
        guard request.uri.query != nil, let query = try? Query(of: request), query.contains("at") else { return }
        throw Problem.invalid(parameter: "at", "must be left out, because this route cannot read a past state")
    }

    private func checkCaller(_ context: APIContext) throws {
        switch access {
        // For `admins`, the middleware `RequiredRole` has checked the role.
        case .nobody, .optional, .admins: return
        case .sessions: _ = try context.sessionUser()
        // A namespace's key has no user. Authentication has checked that the route accepts its scopes.
        case .users where context.caller?.key?.namespace != nil: return
        case .users: _ = try context.actor()
        }
    }

    /// Reads the JSON body. Returns nil if the body is optional and absent.
    func json(_ request: Request, _ dependencies: RouteDependencies) async throws -> JSONInput? {
        guard takesBody else { return nil }
        let held = try await dependencies.bodies.read(request, limitBytes: bodyBytesLimit)
        if mayBeEmpty, held.buffer.readableBytes == 0 { return nil }
        let mediaType = request.headers[.contentType]?.prefix { $0 != ";" && $0 != " " }.lowercased()
        if takesForm, mediaType == "application/x-www-form-urlencoded" || mediaType == "multipart/form-data" {
            return nil
        }
        try BodyMembers.checkMediaType(request)
        return try JSONParser.parse(held.buffer)
    }

    /// Reads the raw body, which must have the `expected` media type.
    func bytes(
        _ request: Request,
        _ dependencies: RouteDependencies,
        _ expected: String
    ) async throws -> RequestBodies.Held {
        let held = try await dependencies.bodies.read(request, limitBytes: bodyBytesLimit)
        let mediaType = request.headers[.contentType]?.prefix { $0 != ";" && $0 != " " }.lowercased()
        guard mediaType == expected else { throw Problem.unsupportedMediaType(expected: expected) }
        return held
    }

    /// Returns the request's idempotency key. Where the body may be empty, `{}` is not part of the fingerprint.
    func key(_ request: Request, _ context: APIContext, _ json: JSONInput?) throws(Problem) -> RequestKey? {
        let body = mayBeEmpty && json == .object([]) ? nil : json
        let guest = context.caller?.guest?.mark
        var key: RequestKey?
        switch keyRule {
        case .none, .custom: return nil
        case .optional: key = try IdempotencyKey.optional(request, context.user(), body)?.scoped(to: guest)
        case .required: key = try IdempotencyKey.required(request, context.user(), body).scoped(to: guest)
        }
        // Earlier releases never included an optional body in the fingerprint.
        if mayBeEmpty { key?.legacyFingerprint = BodyDigest.of(nil) }
        return key
    }
}

import APIRequestHandling
import APISharedServices
import HTTPTypes
import Hummingbird
import KVService
import KVStore

/// `/v1/namespaces`: the key-value service for applications. This file has the administration of namespaces and the
/// helpers of all their routes; the extensions have the keys, watches, leases, locks and transfers.
///
/// Every route is declared for admins. `scoped` also opens a route to API keys, and `open` confines such a key to its
/// own namespace and prefix.
package struct NamespaceRoutes: CoreRouteGroup {
    static let title = "Namespaces"
    static let about = """
        The key-value service for applications: keys, transactions, watches, leases and locks. An admin creates a \
        namespace and API keys for it. A key's prefix limits the keys, locks and leases that it can see or change.
        """
    static let problems = ProblemKind.of(
        .outsidePrefix,
        .namespaceNotFound,
        .namespaceExists,
        .namespaceWaiting,
        .quotaExceeded,
        .limitExceeded,
        .cursorExpired,
        .leaseNotFound,
        .lockHeld,
        .staleToken
    )

    static let root = "/v1/namespaces/{namespace}"
    /// The router's pattern of a key's path.
    package static let keyPattern = root + "/kv/**"
    /// The router's pattern of a lock's path.
    package static let lockPattern = root + "/locks/**"

    let service: NamespaceService
    let sessions: Sessions
    let authentication: Authentication
    let timestamps: TimestampResolver

    init?(_ services: CoreServices) {
        guard let platform = services.platform else { return nil }
        service = platform.namespaces
        sessions = services.sessions
        authentication = services.sessions.authentication
        timestamps = TimestampResolver(database: service.database)
    }

    var routes: [Route] { administration + keyRoutes + [watchRoute] + leaseRoutes + lockRoutes + transferRoutes }

    /// Returns the namespace of a request, limited to its API key's prefix.
    func open(_ context: APIContext) async throws -> NamespaceView {
        let name = context.parameters.get("namespace") ?? ""
        guard let key = context.caller?.key else { return try await service.open(name) }
        // An API key gets the same 403 for every other name, whether or not that namespace exists. The store is not
        // read if the cache shows that the key's namespace has another name.
        var view = service.cached(name)
        if view == nil,
            service.lastViews.first(where: { $0.namespace.id.rawValue == key.namespace })?.namespace.name ?? name
                == name
        {
            do { view = try await service.open(name) } catch is ServiceError {}
        }
        guard let view, view.namespace.id.rawValue == key.namespace else { throw Problem.forbidden }
        return view.limited(to: key.prefix)
    }

    /// Returns whether the token of a waiting request has ended since it was accepted.
    func isRevoked(_ context: APIContext) async -> Bool {
        guard let caller = context.caller else { return false }
        return await authentication.isRevoked(caller)
    }

    /// Completes the declaration of a route within a namespace.
    ///
    /// - Parameter scopes: An API key needs one of them. Without any, the route is for admins only.
    func scoped(_ route: Route, _ scopes: APIKeyScope..., problems: [ProblemKind] = []) -> Route {
        guard let respond = route.respond else { preconditionFailure("\(route.operation.path) has no handler") }
        var operation = route.operation
        operation.keyScopes = Set(scopes)
        operation.texts["namespace"] = Self.name
        operation.endsInWildcard = operation.path.hasSuffix("{key}") || operation.path.hasSuffix("{lock}")
        operation.problems += problems + ProblemKind.of(.namespaceNotFound, .invalid)
        if !scopes.isEmpty { operation.problems.append(ProblemKind(.outsidePrefix)) }
        let parameters = KnownParameters(of: operation)
        let isRenewal = operation.path.hasSuffix("/renewals")
        return Route(operation) { request, context, dependencies in
            try await withinShares(request, context, dependencies, isRenewal: isRenewal) { dependencies in
                try parameters.check(request)
                return try await respond(request, context, dependencies)
            }
        }
    }

    /// Creates a route that reads the request itself, because its keys are bytes.
    func route(
        _ operation: Operation,
        _ respond: @escaping @Sendable (Request, APIContext, NamespaceView) async throws -> Response
    ) -> Route {
        Route(operation) { request, context, _ in
            do {
                return try await respond(request, context, open(context))
            } catch let error as TransactionError {
                throw Problem(KeyValueError(error), location: request.uri.path)
            }
        }
    }

    // MARK: Administration

    private static let name = Schema.string(length: ServiceLimits.namespaceNameBytes, pattern: "^[a-z0-9][a-z0-9-]*$")
    static let texts = ["namespace": name]

    private struct NameRule: Rule {
        var schema: Schema { NamespaceRoutes.name }
        var example: JSONInput { .string("shop") }

        func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> String? {
            if case .string(let text) = input, Namespace.isName(text) { return text }
            errors.add("must be 1 to 63 lower-case letters, digits or hyphens, and must not begin with a hyphen")
            return nil
        }
    }

    private typealias Limits = (quotaBytes: Int64?, maxLeaseSeconds: Int64?)

    private static func draft(_ body: inout Body) -> (name: String, limits: Limits, hasKeyMetadata: Bool?) {
        (
            body.required("name", NameRule()), limits(&body),
            body.optional(
                "keyMetadata",
                .flag,
                """
                Whether keys keep their creation, number of writes and lease, which the etcd gateway needs. Such a \
                namespace has no counters. The choice cannot be changed.
                """
            )
        )
    }

    private static func limits(_ body: inout Body) -> Limits {
        (
            body.optional("quotaBytes", .integer(ServiceLimits.quotaBytes), "Including history. At first 1 GiB."),
            body.optional(
                "maxLeaseSeconds",
                .integer(ServiceLimits.leaseSeconds),
                "The longest TTL of a lease. At first 3,600, or 3,660 with keyMetadata."
            )
        )
    }

    private static let usage = ResponseSchema<NamespaceUsage>(
        "NamespaceUsage",
        [
            .integer("bytes", "The size that counts towards the quota: keys, values and their retained history.") {
                $0.bytes
            },
            .integer("liveBytes", "Without history.") { $0.liveBytes },
            .integer("keys") { $0.keys },
            .integer("keyBytes", "The part of `liveBytes` for keys and values.") { $0.keyBytes },
            .integer("leaseBytes", "The part for leases and TTLs.") { $0.leaseBytes },
            .integer("lockBytes", "The part for holders and waiters of locks.") { $0.lockBytes },
            .integer("historyBytes", "The rest of `bytes`: past versions, and writes since `measuredAt`.") {
                $0.historyBytes
            },
            .integer("outcomeBytes", "The outcomes of transactions, which count towards `outcomeQuotaBytes` instead.") {
                $0.outcomeBytes
            },
            .integer("leases") { $0.leases },
            .integer("lockRequests", "Holders and waiters.") { $0.lockRequests },
            .time("measuredAt", .orNull, "When rows were counted. `bytes` and `outcomeBytes` are current.") {
                $0.measuredAt == .zero ? nil : $0.measuredAt.instant
            },
        ]
    )

    private static let namespace = ResponseSchema<Namespace>(
        "Namespace",
        [
            .member("id", .id) { $0.id.rawValue },
            .text("name") { $0.name },
            .integer("quotaBytes") { $0.quotaBytes },
            .integer("maxLeaseSeconds") { $0.maxLeaseSeconds },
            .flag("keyMetadata") { $0.hasKeyMetadata },
            .integer("outcomeQuotaBytes", "As much as `quotaBytes`, and at least 1 MiB.") { $0.outcomeQuotaBytes },
            .time("createdAt") { $0.id.createdAt.instant },
            .time("waitsUntil", .orNull, "After a restore or recovery, no lease or lock is granted until about then.") {
                $0.waitsUntil?.instant
            },
            .member("usage", usage) { $0.usage },
        ]
    )

    private var administration: [Route] {
        let reply = Reply.value(Self.namespace)
        @Sendable func name<Input>(_ call: Call<Input>) -> String { call.context.parameters.get("namespace") ?? "" }
        return [
            Route(
                .post("/v1/namespaces"),
                "Creates a namespace.",
                for: .admins,
                body: Self.draft,
                reply: .value(Self.namespace, status: .created),
                problems: ProblemKind.of(.namespaceExists, .limitExceeded)
            ) { call in
                try await service.create(
                    call.body.name,
                    quotaBytes: call.body.limits.quotaBytes,
                    maxLeaseSeconds: call.body.limits.maxLeaseSeconds,
                    hasKeyMetadata: call.body.hasKeyMetadata ?? false
                )
            },
            Route(.get("/v1/namespaces"), "Lists the namespaces, by name.", for: .admins, reply: .page(Self.namespace))
            {
                call in
                let after = String(decoding: call.page.after ?? [], as: UTF8.self)
                let rest = try await service.namespaces().filter { $0.name > after }
                let items = Array(rest.prefix(call.page.limit))
                let places = items.map { Array($0.name.utf8) }
                return Page(items: items, places: places, next: rest.count > items.count ? places.last : nil)
            },
            scoped(
                Route(
                    .get(Self.root),
                    "Returns a namespace and its usage.",
                    for: .admins,
                    texts: Self.texts,
                    reply: reply
                ) {
                    call in
                    call.context.caller?.key == nil
                        ? try await service.namespace(name(call)) : try await open(call.context).namespace
                },
                .read,
                .write
            ),
            scoped(
                Route(
                    .patch(Self.root),
                    "Changes a namespace's limits.",
                    for: .admins,
                    texts: Self.texts,
                    body: Self.limits,
                    reply: reply
                ) {
                    try await service.change(
                        name($0),
                        quotaBytes: $0.body.quotaBytes,
                        maxLeaseSeconds: $0.body.maxLeaseSeconds
                    )
                }
            ),
            scoped(
                Route(
                    .delete(Self.root),
                    "Deletes a namespace with all its keys.",
                    details: "Its API keys stop working, also for a new namespace of the same name.",
                    for: .admins,
                    texts: Self.texts,
                    reply: .nothing
                ) { try await service.delete(name($0)) }
            ),
            scoped(
                Route(
                    .post(Self.root + "/resumption"),
                    "Ends a namespace's wait after a restore or recovery.",
                    details: "First stop every program that held a lease or lock before. Their keys are then deleted.",
                    for: .admins,
                    texts: Self.texts,
                    reply: reply
                ) { try await service.resume(name($0)) }
            ),
        ]
    }
}

package import APIRequestHandling
import HTTPTypes
import Hummingbird
import KVService
package import KVStore
import NIOCore

/// `/v1/kv/transactions`: atomic transactions over the operators' keys.
///
/// The path is also that of a key: `GET`, `PUT` and `DELETE` apply to the key `transactions`.
package struct TransactionRoutes: Sendable {
    private let endpoint: TransactionEndpoint
    private let keys: KeyValueRoutes

    package init(database: Database, keys: KeyValueRoutes, bodies: RequestBodies) {
        endpoint = TransactionEndpoint(KeyStore(operatorsOf: database), outcomes: "/v1/kv-transactions", bodies)
        self.keys = keys
    }

    package func add(to router: RouteScope) {
        router.resource(
            "/v1/kv/transactions",
            [.get: keys.value, .put: keys.put, .delete: keys.delete, .post: commit]
        )
        router.resource("/v1/kv-transactions/:id", [.get: outcome])
    }

    private func commit(_ request: Request, _ context: APIContext) async throws -> Response {
        try await endpoint.commit(request, hasLeases: false) { _ in }
    }

    private func outcome(_ request: Request, _ context: APIContext) async throws -> Response {
        try await endpoint.outcome(of: context.parameters.require("id"))
    }
}

extension KeyStore {
    /// The size limit for the body of a transaction or an import. It has space for the largest value in base64.
    var maxBodyBytes: Int { 2 * max(maxValueBytes, KeyValueLimits.valueBytes) }
}

/// Serves the transactions of the operators or of a namespace.
struct TransactionEndpoint: Sendable {
    private let store: KeyStore
    private let outcomes: String
    private let bodies: RequestBodies

    /// - Parameter outcomes: The path below which outcomes are looked up.
    init(_ store: KeyStore, outcomes: String, _ bodies: RequestBodies) {
        self.store = store
        self.outcomes = outcomes
        self.bodies = bodies
    }

    /// - Parameters:
    ///   - hasLeases: True in a namespace, where the body may name leases, locks and TTLs, and the response marks
    ///     counters among its `reads`.
    ///   - idSeconds: How long the outcome is kept. Nil means the default.
    ///   - authorize: Throws if the caller may not send the transaction.
    func commit(
        _ http: Request,
        hasLeases: Bool,
        idSeconds: Int64? = nil,
        authorize: (TransactionRequest) throws -> Void
    ) async throws -> Response {
        let held = try await bodies.read(http, limitBytes: store.maxBodyBytes)
        defer { withExtendedLifetime(held.reservation) {} }
        let body = try TransactionBody(http, held.buffer, hasLeases: hasLeases, maxValueBytes: store.maxValueBytes)
        var request = body.request
        // A client cannot repeat an id that it has not chosen. It only looks the outcome up after a timeout.
        let isMintedInNamespace = hasLeases && body.id == nil
        request.identity?.keptSeconds = idSeconds ?? (isMintedInNamespace ? ServiceLimits.shortIDSeconds : nil)
        try authorize(request)
        // Nothing may fail after the commit: a 503 would make the client repeat a transaction that has taken effect.
        var reservation: MemoryBudget.Reservation?
        // `execute` therefore reports the size of its reads first, and the response's memory is reserved then.
        let overhead =
            request.reads.reduce(256) { $0 + 96 + 5 * $1.count } + request.rangeReads.reduce(0) { $0 + 64 * $1.limit }
        do {
            let result = try await store.execute(request) { bytes in
                reservation = nil
                reservation = try bodies.budget.reserve(responseBytes: overhead + bytes / 3 * 4)
            }
            return Self.response(result, id: body.id, request, reservation, marksCounters: hasLeases)
        } catch let error as TransactionError {
            throw Problem(error, location: request.identity.map { "\(outcomes)/\($0.id)" })
        } catch let error as ServiceError where error.code == .invalid {
            throw Problem.invalid(pointer: "", "\(error.field ?? "") \(error.detail)")
        }
    }

    func outcome(of id: String) async throws -> Response {
        do {
            guard let result = try await store.outcome(of: id) else {
                throw Problem.notFound("No transaction with this id is known.")
            }
            return Self.response(result, id: id, TransactionRequest(), nil, marksCounters: false)
        } catch let error as TransactionError {
            throw Problem(error, location: nil)
        }
    }

    private static func response(
        _ result: TransactionResult,
        id: String?,
        _ request: TransactionRequest,
        _ reservation: MemoryBudget.Reservation?,
        marksCounters: Bool
    ) -> Response {
        var members: JSON.Members = [
            ("outcome", .string("committed")), ("id", .optional(id)), ("timestamp", .timestamp(result.timestamp)),
        ]
        if let found = result.reads {
            let reads = zip(request.reads, found.entries).map { key, entry in
                let value =
                    entry.map { JSON.members(of: $0).prefix(marksCounters ? 3 : 2) } ?? [
                        ("value", .null), ("version", .null),
                    ]
                return JSON.object(JSON.lossyKey(key) + value)
            }
            members.append(("reads", .array(reads)))
            let ranges = found.ranges.map { range in
                let items = range.items.map { JSON.object([JSON.key($0.key)] + JSON.members(of: $0.entry)) }
                return JSON.object([("items", .array(items)), ("more", .bool(range.hasMore))])
            }
            if !ranges.isEmpty { members.append(("ranges", .array(ranges))) }
            if !found.deleted.isEmpty { members.append(("deleted", .array(found.deleted.map(JSON.int)))) }
        }
        return Response(
            status: .ok,
            headers: [.contentType: "application/json", .cacheControl: "no-store"],
            body: .counted(JSON.object(members).text, by: reservation)
        )
    }
}

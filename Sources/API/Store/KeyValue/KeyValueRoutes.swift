package import APIRequestHandling
import HTTPTypes
package import Hummingbird
import KVService
package import KVStore
import NIOCore

/// `/v1/kv`: reads and writes the operators' keys, a key space apart from the site's records and from the namespaces.
/// Operator accounts and other admins may call it, but API keys may not. Values are raw bytes, and versions are entity
/// tags.
package struct KeyValueRoutes: Sendable {
    let store: any KeyValueService
    package let bodies: RequestBodies
    /// How long a write is retried before its outcome is reported as unknown.
    package let writeTimeout: Duration
    /// Serves ranges and past reads. Nil on a node without transactions.
    private let database: Database?

    package init(store: any KeyValueService, database: Database?, bodies: RequestBodies, writeTimeout: Duration) {
        self.store = store
        self.database = database
        self.bodies = bodies
        self.writeTimeout = writeTimeout
    }

    /// The route pattern that matches any key.
    package static let pattern = "/v1/kv/**"

    private static let ofValue = KnownParameters(["at", "consistency"])
    private static let ofPage = KnownParameters(
        KeyQuery.listParameters.map(\.name) + ["limit", "cursor", "at", "consistency"]
    )
    private static let ofWrite = KnownParameters([])

    package func add(to router: RouteScope) {
        router.resource(Self.pattern, [.get: value, .put: put, .delete: delete])
        router.resource("/v1/kv", [.get: pageOrValue, .put: put, .delete: delete])
    }

    /// The router treats a key that consists only of slashes as the collection path.
    private func pageOrValue(_ request: Request, _ context: APIContext) async throws -> Response {
        try KeyInPath.key(request.uri.path) == nil ? await page(request) : await value(request, context)
    }

    package func value(_ request: Request, _ context: APIContext) async throws -> Response {
        let key = try key(request)
        try Self.ofValue.check(request)
        let query = try Query(of: request)
        let consistency = try consistency(query)
        let found: VersionedValue?
        if let database = try database(for: query, if: ["at"]) {
            let at = try await TimestampResolver(database: database).timestamp(query)
            found = try await KeyStore(operatorsOf: database).get(key, at: at).map { VersionedValue($0) }
        } else {
            found = try await callStore(request) { () throws(KeyValueError) in
                try await store.value(of: key, consistency)
            }
        }
        return try Self.response(found, to: request, in: bodies.budget)
    }

    package func put(_ request: Request, _ context: APIContext) async throws -> Response {
        let key = try key(request)
        try Self.ofWrite.check(request)
        let condition = try Conditions.ofWrite(request.headers)
        let body = try await bodies.read(request, limitBytes: KeyValueLimits.valueBytes)
        let value = Array(body.buffer.readableBytesView)
        let version = try await callStore(request) { () throws(KeyValueError) in
            try await store.put(value, at: key, if: condition, patience: writeTimeout)
        }
        withExtendedLifetime(body.reservation) {}
        // The key is known to be new only if that was the precondition.
        return Self.written(version, isNew: condition == .isAbsent)
    }

    func delete(_ request: Request, _ context: APIContext) async throws -> Response {
        let key = try key(request)
        try Self.ofWrite.check(request)
        let condition = try Conditions.ofWrite(request.headers)
        if condition == .isAbsent {
            throw Problem.invalid(parameter: "If-None-Match", "is not allowed with DELETE")
        }
        try await callStore(request) { () throws(KeyValueError) in
            try await store.delete(key, if: condition, patience: writeTimeout)
        }
        return Response(status: .noContent)
    }

    private func page(_ request: Request) async throws -> Response {
        try Self.ofPage.check(request)
        let range = try KeyQuery(request)
        let limit = try range.limit
        let cursor = try range.cursor
        let consistency = try consistency(range.query)
        if let database = try database(for: range.query, if: ["start", "end", "reverse", "at"]) {
            let page = try await range.page(of: KeyStore(operatorsOf: database), TimestampResolver(database: database))
            return try KeyValuePageResponse(page).response(in: bodies.budget)
        }
        let page = try await callStore(request) { () throws(KeyValueError) in
            try await store.page(
                prefix: range.selection.prefix ?? [],
                from: cursor?.key,
                at: cursor?.timestamp,
                limit: limit,
                consistency
            )
        }
        return try KeyValuePageResponse(page).response(in: bodies.budget)
    }

    /// Returns the database if the query has one of the parameters that need it, or nil if `store` can serve the
    /// request.
    private func database(for query: Query, if names: [String]) throws(Problem) -> Database? {
        guard let name = names.first(where: query.contains) else { return nil }
        guard let database, try consistency(query) == .linearizable else {
            throw .invalid(parameter: name, "must not be given with a stale read, or to a node without transactions")
        }
        return database
    }

    // MARK: Responses

    static func response(_ found: VersionedValue?, to request: Request, in budget: MemoryBudget) throws -> Response {
        guard let found else { throw noValue }
        let headers = headers(of: found.version)
        if Conditions.clientHas(found.version, request.headers) {
            return Response(status: .notModified, headers: headers)
        }
        return Response(
            status: .ok,
            headers: headers,
            body: try .counted(ByteBuffer(bytes: found.bytes), against: budget)
        )
    }

    package static var noValue: Problem { .notFound("The key has no value.") }

    /// Returns the response headers for a value.
    package static func headers(of version: KeyVersion) -> HTTPFields {
        var headers: HTTPFields = [.eTag: EntityTag(version).text]
        headers.append(contentsOf: valueHeaders)
        return headers
    }

    /// The headers that follow `ETag` in every value response.
    package static let valueHeaders: HTTPFields = [
        .contentType: "application/octet-stream", .cacheControl: "no-store",
    ]

    static func written(_ version: KeyVersion, isNew: Bool) -> Response {
        Response(status: isNew ? .created : .noContent, headers: [.eTag: EntityTag(version).text])
    }

    // MARK: Requests

    private func key(_ request: Request) throws(Problem) -> [UInt8] {
        guard let key = try KeyInPath.key(request.uri.path) else {
            throw .invalid(parameter: "key", "must be at least one byte")
        }
        return key
    }

    private func consistency(_ query: Query) throws(Problem) -> ReadConsistency {
        switch try query.text("consistency") {
        case nil, "linearizable": .linearizable
        case "stale": .stale
        case .some: throw .invalid(parameter: "consistency", "must be linearizable or stale")
        }
    }

    /// Calls the store and maps its error to a problem. The outcome of a write can be checked at the key's own path.
    private func callStore<Value>(
        _ request: Request,
        _ operation: () async throws(KeyValueError) -> Value
    ) async throws(Problem) -> Value {
        do throws(KeyValueError) {
            return try await operation()
        } catch {
            throw Problem(error, location: request.uri.path)
        }
    }
}

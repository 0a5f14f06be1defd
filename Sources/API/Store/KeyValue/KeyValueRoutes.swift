package import APIKit
internal import HTTPTypes
package import Hummingbird
package import KVStore
internal import NIOCore

/// `/v1/kv`: direct access to the store, for operators. Values are raw bytes, and versions are entity tags.
package struct KeyValueRoutes: Sendable {
    let store: any KeyValueService
    package let bodies: RequestBodies
    /// How long a write is retried before its outcome is reported as unknown.
    package let writeTimeout: Duration

    package init(store: any KeyValueService, bodies: RequestBodies, writeTimeout: Duration) {
        self.store = store
        self.bodies = bodies
        self.writeTimeout = writeTimeout
    }

    /// The route pattern that matches any key.
    package static let pattern = "/v1/kv/**"

    package func add(to router: some RouterMethods<APIContext>) {
        router.resource(RouterPath(Self.pattern), [.get: value, .put: put, .delete: delete])
        router.resource("/v1/kv", [.get: pageOrValue, .put: put, .delete: delete])
    }

    /// The router treats a key that consists only of slashes as the collection path.
    private func pageOrValue(_ request: Request, _ context: APIContext) async throws -> Response {
        try KeyInPath.key(request.uri.path) == nil ? await page(request) : await value(request, context)
    }

    package func value(_ request: Request, _ context: APIContext) async throws -> Response {
        let key = try key(request)
        let consistency = try consistency(Query(of: request))
        guard
            let found = try await callStore(
                request,
                { () throws(KeyValueError) in try await store.value(of: key, consistency) }
            )
        else { throw Self.noValue }
        let headers = Self.headers(of: found.version)
        if Conditions.clientHas(found.version, request.headers) {
            return Response(status: .notModified, headers: headers)
        }
        let body = try ResponseBody.counted(ByteBuffer(bytes: found.bytes), against: bodies.budget)
        return Response(status: .ok, headers: headers, body: body)
    }

    package func put(_ request: Request, _ context: APIContext) async throws -> Response {
        let key = try key(request)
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
        let query = try Query(of: request)
        let prefix = try query.bytes("prefix") ?? []
        guard prefix.count <= KeyValueLimits.keyBytes else {
            throw Problem.invalid(parameter: "prefix", "must be at most \(KeyValueLimits.keyBytes) bytes")
        }
        let limit = try query.int("limit", in: 1...KeyValueLimits.pageEntries) ?? 100
        let cursor = try query.text("cursor").map { text throws(Problem) in
            try PageCursor(text, prefix: prefix)
        }
        let consistency = try consistency(query)
        let page = try await callStore(request) { () throws(KeyValueError) in
            try await store.page(
                prefix: prefix,
                from: cursor?.key,
                at: cursor?.timestamp,
                limit: limit,
                consistency
            )
        }
        return Response(
            status: .ok,
            headers: [.contentType: "application/json", .cacheControl: "no-store"],
            body: try KeyValuePageResponse.body(page, in: bodies.budget)
        )
    }

    // MARK: Responses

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

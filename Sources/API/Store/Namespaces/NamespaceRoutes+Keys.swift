import APIRequestHandling
import APISharedServices
import HTTPTypes
import Hummingbird
import KVService
import KVStore
import NIOCore

/// A namespace's keys and transactions. They behave like those of `/v1/kv`, and add leases, TTLs and the deletion of a
/// range. Admins may call them, and API keys with one of the scopes that are passed to `scoped`. An API key may be
/// limited to a prefix of the keys.
extension NamespaceRoutes {
    var keyRoutes: [Route] {
        let keys = Self.root + "/kv"
        let transactions = Self.root + "/transactions"
        let page = KeySchemas.page(
            KeySchemas.required("at", .string().described("The timestamp of the snapshot.")),
            KeySchemas.required("watchCursor", .string().described("Watch from here to follow the snapshot."))
        )
        var put = KeyValueOperations.put(keys)
        put.query = [
            .init(
                name: "ttlSeconds",
                schema: .integer(ServiceLimits.keySeconds),
                about: "Deletes the key a little later."
            ),
            .init(name: "lease", schema: KeySchemas.number, about: "Deletes the key when this lease ends."),
        ]
        var transact = KeyValueOperations.transact(transactions, hasLeases: true)
        transact.query = [
            .init(
                name: "idSeconds",
                schema: .integer(ServiceLimits.idSeconds),
                about: "How long the outcome is kept. By default 48 hours, or ten minutes if the body has no `id`."
            )
        ]
        let ofWrites = ProblemKind.of(.quotaExceeded, .leaseNotFound, .limitExceeded)
        let ofTransactions = ofWrites + ProblemKind.of(.staleToken)
        return [
            scoped(route(KeyValueOperations.list(keys, page), list), .read),
            scoped(route(Self.rangeDeletion(keys), deleteRange), .write),
            scoped(route(KeyValueOperations.value(keys), value), .read),
            scoped(route(put, self.put), .write, problems: ofWrites),
            scoped(route(KeyValueOperations.delete(keys), delete), .write),
            scoped(route(transact, commit), .read, .write, problems: ofTransactions),
            scoped(route(KeyValueOperations.outcome(transactions), outcome), .read, .write, problems: ofTransactions),
        ]
    }

    private static func rangeDeletion(_ path: String) -> Operation {
        let result = Schema.object([
            KeySchemas.required("deleted", .integer()), KeySchemas.required("timestamp", .string()),
        ])
        var operation = Operation(
            .delete(path),
            "Deletes a range of keys atomically.",
            details:
                "Name the range with at least one parameter; `prefix=` selects all keys. It may have about 1,000 keys.",
            for: .admins,
            responses: [ResponseDescription(status: 200, about: "The range is now empty.", schema: result)]
        )
        operation.query = KeyQuery.rangeParameters
        operation.problems = ProblemKind.of(.limitExceeded, .conflict)
        return operation
    }

    private func list(_ request: Request, _ context: APIContext, _ view: NamespaceView) async throws -> Response {
        let range = try KeyQuery(request)
        let keysOnly = try range.flag("keysOnly")
        let page = try await range.page(of: view.keys, timestamps, keysOnly: keysOnly)
        var response = KeyValuePageResponse(page, keysOnly: keysOnly)
        response.members.append(("watchCursor", .string(view.cursor(at: page.at).description)))
        return try response.response(in: view.budget)
    }

    private func deleteRange(_ request: Request, _ context: APIContext, _ view: NamespaceView) async throws -> Response
    {
        let selection = try KeyQuery(request).selection
        guard selection != KeySelection() else {
            throw Problem.invalid(
                parameter: "prefix",
                "is required unless start or end is given; prefix= selects all keys"
            )
        }
        let result = try await view.keys.delete(selection)
        let members: JSON.Members = [
            ("deleted", .int(result.reads?.deleted.first ?? 0)), ("timestamp", .timestamp(result.timestamp)),
        ]
        return .json(.object(members), headers: [.cacheControl: "no-store"])
    }

    private func value(_ request: Request, _ context: APIContext, _ view: NamespaceView) async throws -> Response {
        let found = try await view.keys.get(key(request), at: timestamps.timestamp(Query(of: request)))
        return try KeyValueRoutes.response(found.map { VersionedValue($0) }, to: request, in: view.budget)
    }

    private func put(_ request: Request, _ context: APIContext, _ view: NamespaceView) async throws -> Response {
        let key = try key(request)
        let lifetime = try lifetime(Query(of: request))
        let condition = try Conditions.ofWrite(request.headers)
        let body = try await view.bodies.read(request, limitBytes: view.maxValueBytes)
        defer { withExtendedLifetime(body.reservation) {} }
        let version = try await write(key, if: condition, view) { check in
            try await view.keys.put(Array(body.buffer.readableBytesView), at: key, if: check, lifetime: lifetime)
        }
        return KeyValueRoutes.written(KeyVersion(version), isNew: condition == .isAbsent)
    }

    private func delete(_ request: Request, _ context: APIContext, _ view: NamespaceView) async throws -> Response {
        let key = try key(request)
        let condition = try Conditions.ofWrite(request.headers)
        if condition == .isAbsent { throw Problem.invalid(parameter: "If-None-Match", "is not allowed with DELETE") }
        try await write(key, if: condition, view) { try await view.keys.delete(key, if: $0) }
        return Response(status: .noContent)
    }

    /// Runs a write of one key, and reports its rejection as `/v1/kv` does.
    private func write<Result>(
        _ key: [UInt8],
        if condition: WriteCondition,
        _ view: NamespaceView,
        _ body: (TransactionDraft.Condition?) async throws -> Result
    ) async throws -> Result {
        do {
            return switch condition {
            case .none: try await body(nil)
            case .isAbsent: try await body(.isAbsent)
            case .hasVersion(let version): try await body(.hasVersion(version.timestamp ?? .max))
            }
        } catch let error as ServiceError {
            switch error.code {
            case .checkFailed:
                throw Problem.preconditionFailed((try? await view.keys.get(key)).map { KeyVersion($0.version) })
            case .wrongType: throw Problem(KeyValueError.wrongType, location: "")
            case .conflict: throw Problem(KeyValueError.overloaded, location: "")
            default: throw error
            }
        }
    }

    private func commit(_ request: Request, _ context: APIContext, _ view: NamespaceView) async throws -> Response {
        let idSeconds = try Query(of: request).seconds("idSeconds", in: ServiceLimits.idSeconds)
        return try await endpoint(view).commit(request, hasLeases: true, idSeconds: idSeconds) { transaction in
            guard let scopes = context.caller?.key?.scopes else { return }
            // A check of a range counts as a read, because its failure names a key.
            let reads = transaction.hasReads || !transaction.rangeChecks.isEmpty
            guard scopes.contains(.read) || !reads, scopes.contains(.write) || !transaction.hasWrites else {
                throw Problem.forbidden
            }
            // The record of an id takes space, and would refuse a writer's transaction with that id.
            guard scopes.contains(.write) || transaction.identity == nil else {
                throw Problem.invalid(pointer: "/id", "must be absent for an API key that only reads")
            }
        }
    }

    private func outcome(_ request: Request, _ context: APIContext, _ view: NamespaceView) async throws -> Response {
        try await endpoint(view).outcome(of: context.parameters.require("id"))
    }

    private func endpoint(_ view: NamespaceView) -> TransactionEndpoint {
        TransactionEndpoint(view.keys, outcomes: "/v1/namespaces/\(view.namespace.name)/transactions", view.bodies)
    }

    private func key(_ request: Request) throws(Problem) -> [UInt8] {
        guard let key = try KeyInPath.name(inNamespace: request.uri.path) else {
            throw .invalid(parameter: "key", "must be at least one byte")
        }
        return key
    }

    private func lifetime(_ query: Query) throws(Problem) -> KeyLifetime {
        switch (try query.seconds("ttlSeconds", in: ServiceLimits.keySeconds), try query.number("lease")) {
        case (nil, nil): return .permanent
        case (let seconds?, nil): return .seconds(seconds)
        case (nil, let lease?): return .lease(LeaseID(rawValue: lease))
        case (.some, .some): throw .invalid(parameter: "ttlSeconds", "must not be given together with lease")
        }
    }
}

extension Query {
    fileprivate func seconds(_ name: String, in range: ClosedRange<Int64>) throws(Problem) -> Int64? {
        try int(name, in: Int(range.lowerBound)...Int(range.upperBound)).map(Int64.init)
    }

    /// Returns a token or the id of a lease.
    func number(_ name: String) throws(Problem) -> UInt64? {
        guard let text = try text(name) else { return nil }
        guard let number = UInt64(text) else {
            throw .invalid(parameter: name, "must be a \(name) that this store has returned")
        }
        return number
    }
}

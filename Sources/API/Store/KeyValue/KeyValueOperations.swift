import APIRequestHandling
import APISharedServices
import HTTPTypes
import KVService
import KVStore

/// Documents ``KeyValueRoutes`` and ``TransactionRoutes``, which are added to the router separately.
/// ``NamespaceRoutes`` builds its own operations from the static functions. Every admin may call these routes, not only
/// an operator account.
package struct KeyValueOperations: CoreRouteGroup {
    static let title = "Keys"
    static let about = """
        Direct access to the store, in a separate key space. For admins; applications use namespaces. Values are raw \
        bytes, and versions are entity tags. Keys in paths are percent-encoded.
        """
    static let problems = ProblemKind.of(.conflict, .checkFailed, .boundReached, .wrongType, .idReused)

    private let hasTransactions: Bool

    init?(_ services: CoreServices) { hasTransactions = services.hasTransactions }

    var routes: [Route] {
        var list = Self.list(
            "/v1/kv",
            KeySchemas.page(of: KeySchemas.operatorItem, KeySchemas.optional("at", .string()))
        )
        var value = Self.value("/v1/kv")
        list.query = list.query.filter { $0.name != "keysOnly" } + [Self.consistency]
        value.query.append(Self.consistency)
        let transactions = [
            Self.transact("/v1/kv/transactions", hasLeases: false), Self.outcome("/v1/kv-transactions"),
        ]
        let operations =
            [list, value, Self.put("/v1/kv"), Self.delete("/v1/kv")] + (hasTransactions ? transactions : [])
        return operations.map { operation in
            var operation = operation
            operation.endsInWildcard = operation.path.hasSuffix("{key}")
            return Route(described: operation)
        }
    }

    private static let consistency = ParameterDescription(
        name: "consistency",
        schema: .choice(["linearizable", "stale"]),
        about: "`stale` reads this node's replica, which may be out of date. Its pages are not one snapshot."
    )

    // MARK: Operations that namespaces have too

    /// Reads pass the store's errors through.
    private static let ofReads: [ProblemKind] = [ProblemKind(.wrongType), .diskFull, .outcomeUnknown]

    static func list(
        _ path: String,
        _ page: Schema,
        summary: String = "Lists keys and values, in key order."
    ) -> Operation {
        var operation = Operation(
            .get(path),
            summary,
            details: """
                All pages are one snapshot. A page is capped at a few megabytes, regardless of the limit, and may be \
                empty although it has a `nextCursor`.
                """,
            for: .admins,
            responses: [ResponseDescription(status: 200, about: "A page.", schema: page)]
        )
        operation.isPage = true
        operation.acceptsTimestamp = true
        operation.query = KeyQuery.listParameters
        operation.problems = ofReads
        return operation
    }

    static func value(_ root: String) -> Operation {
        var operation = Operation(
            .get(root + "/{key}"),
            "Reads a value.",
            for: .admins,
            responses: [
                ResponseDescription(
                    status: 200,
                    about: "The value's bytes.",
                    schema: KeySchemas.bytes,
                    mediaType: "application/octet-stream",
                    headers: [.eTag]
                ), ResponseDescription(status: 304, about: "Not modified.", headers: [.eTag]),
            ]
        )
        operation.texts = ["key": KeySchemas.key]
        operation.acceptsTimestamp = true
        operation.problems = ofReads
        return operation
    }

    static func put(_ root: String) -> Operation {
        var operation = Operation(
            .put(root + "/{key}"),
            "Writes a value.",
            details: "`If-Match` requires the given version. `If-None-Match: *` requires the key to be absent.",
            for: .admins,
            responses: [
                ResponseDescription(status: 201, about: "The key was created (with If-None-Match).", headers: [.eTag]),
                ResponseDescription(status: 204, about: "The value was written.", headers: [.eTag]),
            ]
        )
        operation.texts = ["key": KeySchemas.key]
        operation.body = Operation.BodyDescription(
            bytesLimit: KeyValueLimits.valueBytes,
            mediaType: "application/octet-stream",
            isRequired: false
        ) { (KeySchemas.bytes, .string("hello")) }
        operation.problems = [.versionStale, ProblemKind(.wrongType)]
        return operation
    }

    static func delete(_ root: String) -> Operation {
        var operation = Operation(
            .delete(root + "/{key}"),
            "Deletes a value.",
            for: .admins,
            responses: [ResponseDescription(status: 204, about: "The key is now absent.")]
        )
        operation.texts = ["key": KeySchemas.key]
        operation.problems = [.versionStale, .invalid]
        return operation
    }

    private static let committed = ResponseDescription(
        status: 200,
        about: "The transaction committed.",
        schema: KeySchemas.outcome
    )

    static func transact(_ path: String, hasLeases: Bool) -> Operation {
        var operation = Operation(
            .post(path),
            "Reads, checks and writes multiple keys atomically.",
            details: """
                A transaction with an `id` takes effect once, even if it is retried. A counter is a key that has only \
                been modified by `adds`. Reads return the state before the transaction's own writes. A check or a \
                deletion names either a key, or a range by `prefix`, `start` and `end`.
                """,
            for: .admins,
            responses: [committed]
        )
        operation.body = KeySchemas.transaction(hasLeases: hasLeases)
        operation.problems = problems + ProblemKind.of(.limitExceeded, .cursorExpired)
        return operation
    }

    static func outcome(_ root: String) -> Operation {
        var operation = Operation(
            .get(root + "/{id}"),
            "Returns the outcome of a transaction by its ID.",
            for: .admins,
            responses: [committed]
        )
        operation.texts = ["id": KeySchemas.id]
        operation.problems = problems + ProblemKind.of(.limitExceeded, .cursorExpired, .invalid)
        return operation
    }
}

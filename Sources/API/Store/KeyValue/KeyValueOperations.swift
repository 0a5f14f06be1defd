internal import APIKit
internal import APIPlatform
internal import HTTPTypes
internal import KVStore

/// Documents the key-value routes, which are implemented separately.
package struct KeyValueOperations: RouteGroup {
    static let title = "Keys"
    static let about = """
        Direct access to the store, in a separate key space. For operators. Values are raw bytes, and versions are \
        entity tags. Keys in paths are percent-encoded.
        """
    static let problems = [
        ProblemKind("conflict", 409, "The transaction kept conflicting until its deadline."),
        ProblemKind("check-failed", 409, "A check failed."),
        ProblemKind("bound-reached", 409, "A counter would exceed its bounds."), wrongType,
        ProblemKind("id-reused", 422, "Another transaction has this id."),
    ]

    private static let wrongType = ProblemKind(
        "wrong-type",
        409,
        "The operation does not match the value's type."
    )

    private let hasTransactions: Bool

    init?(_ services: APIServices) { hasTransactions = services.hasTransactions }

    var routes: [Route] {
        ([list, value, put, delete] + (hasTransactions ? [transact, outcome] : [])).map { Route(described: $0) }
    }

    // MARK: Keys

    private static let key: [String: Schema] = ["key": .string(length: 1...KeyValueLimits.keyBytes)]
    private static let consistency = ParameterDescription(
        name: "consistency",
        schema: .choice(["linearizable", "stale"]),
        about: "`stale` reads this node's replica, which may be out of date."
    )
    private static let bytes = Schema([], words: "bytes")

    private var list: Operation {
        var operation = Operation(
            .get("/v1/kv"),
            "Lists keys and values, in key order.",
            details: "A page is capped at a few megabytes, regardless of the limit.",
            for: .admins,
            responses: [ResponseDescription(status: 200, about: "A page.", schema: Self.page)]
        )
        operation.isPage = true
        operation.query = [
            ParameterDescription(
                name: "prefix",
                schema: .string(length: 0...KeyValueLimits.keyBytes),
                about: "Only keys with this prefix."
            ),
            Self.consistency,
        ]
        operation.problems = Self.ofReads + [.snapshotTooOld]
        return operation
    }

    /// Reads pass the store's errors through.
    private static let ofReads: [ProblemKind] = [wrongType, .diskFull, .outcomeUnknown]

    private static let page = Schema.object([
        .init(
            name: "items",
            schema: .list(
                of: .object([
                    .init(name: "key", schema: .string(), isRequired: false),
                    .init(
                        name: "keyBase64",
                        schema: .string().described("Replaces `key` if the key is not valid UTF-8."),
                        isRequired: false
                    ),
                    .init(name: "value", schema: base64, isRequired: true),
                    .init(name: "version", schema: .string(), isRequired: true),
                ])
            ),
            isRequired: true
        ),
        .init(name: "nextCursor", schema: .string().orNull, isRequired: true),
    ])

    private static let base64 = Schema(
        [("type", .string("string")), ("contentEncoding", .string("base64"))],
        words: "base64"
    )

    private var value: Operation {
        var operation = Operation(
            .get("/v1/kv/{key}"),
            "Reads a value.",
            for: .admins,
            responses: [
                ResponseDescription(
                    status: 200,
                    about: "The value's bytes.",
                    schema: Self.bytes,
                    mediaType: "application/octet-stream",
                    headers: [.eTag]
                ), ResponseDescription(status: 304, about: "Not modified.", headers: [.eTag]),
            ]
        )
        operation.texts = Self.key
        operation.query = [Self.consistency]
        operation.problems = Self.ofReads
        return operation
    }

    private var put: Operation {
        var operation = Operation(
            .put("/v1/kv/{key}"),
            "Writes a value.",
            details: "`If-Match` requires the given version. `If-None-Match: *` requires the key to be absent.",
            for: .admins,
            responses: [
                ResponseDescription(status: 201, about: "The key was created (with If-None-Match).", headers: [.eTag]),
                ResponseDescription(status: 204, about: "The value was written.", headers: [.eTag]),
            ]
        )
        operation.texts = Self.key
        operation.body = Operation.BodyDescription(
            bytesLimit: KeyValueLimits.valueBytes,
            mediaType: "application/octet-stream",
            isRequired: false
        ) { (Self.bytes, .string("hello")) }
        operation.problems = [.versionStale, Self.wrongType]
        return operation
    }

    private var delete: Operation {
        var operation = Operation(
            .delete("/v1/kv/{key}"),
            "Deletes a value.",
            for: .admins,
            responses: [ResponseDescription(status: 204, about: "The key is now absent.")]
        )
        operation.texts = Self.key
        operation.problems = [.versionStale, .invalid]
        return operation
    }

    // MARK: Transactions

    private var transact: Operation {
        var operation = Operation(
            .post("/v1/kv/transactions"),
            "Reads, checks and writes multiple keys atomically.",
            details: """
                A transaction with an `id` takes effect once, even if it is retried. A counter is a key that has only \
                been modified by `adds`. Reads return the state before the transaction's own writes.
                """,
            for: .admins,
            responses: [ResponseDescription(status: 200, about: "The transaction committed.", schema: Self.outcome)]
        )
        operation.body = Operation.BodyDescription(bytesLimit: TransactionLimits.bytes / 2) { Self.transaction }
        operation.problems = Self.problems
        return operation
    }

    private var outcome: Operation {
        var operation = Operation(
            .get("/v1/kv-transactions/{id}"),
            "Returns the outcome of a transaction by its ID.",
            for: .admins,
            responses: [ResponseDescription(status: 200, about: "The transaction committed.", schema: Self.outcome)]
        )
        operation.texts = ["id": .string(length: 1...64, pattern: "^[A-Za-z0-9_-]+$")]
        operation.problems = Self.problems + [.invalid]
        return operation
    }

    private static let outcome = Schema.object([
        .init(name: "outcome", schema: .choice(["committed"]), isRequired: true),
        .init(name: "id", schema: .string().orNull, isRequired: true),
        .init(name: "timestamp", schema: .string(), isRequired: true),
        .init(
            name: "reads",
            schema: .list(
                of: .object([
                    .init(name: "key", schema: .string(), isRequired: true),
                    .init(name: "value", schema: base64.orNull, isRequired: true),
                    .init(name: "version", schema: .string().orNull, isRequired: true),
                ])
            ).described("Absent if the transaction had already committed."),
            isRequired: false
        ),
    ])

    private static var transaction: (Schema, JSONInput) {
        let key = Schema.Member(name: "key", schema: .string(length: 1...KeyValueLimits.keyBytes), isRequired: true)
        let number = Schema.oneOf([.integer(), .string(pattern: "^[+-]?[0-9]{1,19}$", words: "its decimal text")])
        func optional(_ name: String, _ schema: Schema) -> Schema.Member {
            Schema.Member(name: name, schema: schema, isRequired: false)
        }
        let counts = 0...1_000
        let schema = Schema.object(
            [
                optional("id", .string(length: 1...64, pattern: "^[A-Za-z0-9_-]+$")),
                optional("reads", .list(of: key.schema, counts)),
                optional(
                    "checks",
                    .list(
                        of: .object([key, optional("exists", .flag), optional("version", .string())], isClosed: true),
                        counts
                    )
                ),
                optional(
                    "writes",
                    .list(
                        of: .object(
                            [key, optional("value", base64), optional("insert", .flag), optional("delete", .flag)],
                            isClosed: true
                        ),
                        counts
                    )
                ),
                optional(
                    "adds",
                    .list(
                        of: .object(
                            [
                                key, .init(name: "delta", schema: number, isRequired: true), optional("floor", number),
                                optional("ceiling", number),
                            ],
                            isClosed: true
                        ),
                        counts
                    )
                ), optional("deadlineMs", .integer(1...60_000)),
            ],
            isClosed: true
        )
        let example = JSONInput.object([
            .init(name: "id", value: .string("t-1")),
            .init(
                name: "adds",
                value: .array([
                    .object([
                        .init(name: "key", value: .string("seats")), .init(name: "delta", value: .integer(-2)),
                        .init(name: "floor", value: .integer(0)),
                    ])
                ])
            ),
        ])
        return (schema, example)
    }
}

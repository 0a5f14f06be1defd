import APIRequestHandling
import KVService
import KVStore

/// The schemas that `/v1/kv` and the namespaces share.
enum KeySchemas {
    static let key = Schema.string(length: 1...KeyValueLimits.keyBytes)
    static let id = Schema.string(length: 1...64, pattern: "^[A-Za-z0-9_-]+$")
    static let number = Schema.string(pattern: "^(0|[1-9][0-9]{0,18})$", words: "decimal text")
    static let bytes = Schema([], words: "bytes")
    static let base64 = Schema([("type", .string("string")), ("contentEncoding", .string("base64"))], words: "base64")

    static func required(_ name: String, _ schema: Schema) -> Schema.Member {
        Schema.Member(name: name, schema: schema, isRequired: true)
    }

    static func optional(_ name: String, _ schema: Schema) -> Schema.Member {
        Schema.Member(name: name, schema: schema, isRequired: false)
    }

    static let keyMembers = [
        optional("key", key), optional("keyBase64", base64.described("Replaces `key` if the key is not valid UTF-8.")),
    ]

    static let rangeMembers = ["prefix", "start", "end"].flatMap { name in
        [optional(name, .string(length: 0...KeyValueLimits.keyBytes)), optional(name + "Base64", base64)]
    }

    static let counter = optional("counter", Schema.flag.described("True for a counter, whose value is decimal text."))

    static let item = Schema.object(
        keyMembers + [
            optional("value", base64.described("Absent with `keysOnly`.")), required("version", .string()), counter,
            optional("valueBytes", Schema.integer().described("With `keysOnly`, the length of the value.")),
        ]
    ).named("KeyItem")

    static func page(of item: Schema = item, _ more: Schema.Member...) -> Schema {
        .object([required("items", .list(of: item)), required("nextCursor", .string().orNull)] + more)
    }

    /// An item of `/v1/kv`, which always has its value.
    static let operatorItem = Schema.object(
        keyMembers + [required("value", base64), required("version", .string()), counter]
    )

    private static let read = Schema.object([
        required("key", .string()), optional("keyBase64", base64.described("The exact key, if it is not valid UTF-8.")),
        required("value", base64.orNull), required("version", .string().orNull), counter,
    ])

    static let outcome = Schema.object([
        required("outcome", .choice(["committed"])), required("id", .string().orNull), required("timestamp", .string()),
        optional(
            "reads",
            .list(of: read)
                .described("Absent if the transaction had already committed, unless a namespace still has its history.")
        ),
        optional("ranges", .list(of: .object([required("items", .list(of: item)), required("more", .flag)]))),
        optional("deleted", .list(of: .integer()).described("The number of keys of each deleted range.")),
    ]).named("TransactionOutcome")

    static func transaction(hasLeases: Bool) -> Operation.BodyDescription {
        Operation.BodyDescription(bytesLimit: TransactionLimits.bytes / 2) {
            func list(_ name: String, _ members: [Schema.Member]) -> Schema.Member {
                optional(name, .list(of: .object(members, isClosed: true), 0...1_000))
            }
            let integer = Schema.oneOf([.integer(), .string(pattern: "^[+-]?[0-9]{1,19}$", words: "its decimal text")])
            let lock = [optional("lock", .string(length: ServiceLimits.lockNameBytes)), optional("token", number)]
            let lifetime = [optional("lease", number), optional("ttlSeconds", .integer(ServiceLimits.keySeconds))]
            let conditions = [
                optional("exists", .flag), optional("version", .string()), optional("empty", .flag),
                optional("unchangedSince", number),
            ]
            let changes = [optional("value", base64), optional("insert", .flag), optional("delete", .flag)]
            let addition = [required("delta", integer), optional("floor", integer), optional("ceiling", integer)]
            let members = [
                optional("id", id),
                optional("reads", .list(of: .oneOf([key, .object(keyMembers, isClosed: true)]), 0...1_000)),
                list("ranges", rangeMembers + [optional("limit", .integer(1...Int64(ServiceLimits.rangeKeys)))]),
                list("checks", keyMembers + rangeMembers + conditions + (hasLeases ? lock : [])),
                list("writes", keyMembers + rangeMembers + changes + (hasLeases ? lifetime : [])),
                list("adds", keyMembers + addition), optional("deadlineMs", .integer(1...60_000)),
            ]
            let add = object(["key": .string("seats"), "delta": .integer(-2), "floor": .integer(0)])
            return (.object(members, isClosed: true), object(["id": .string("t-1"), "adds": .array([add])]))
        }
    }

    static func object(_ members: KeyValuePairs<String, JSONInput>) -> JSONInput {
        .object(members.map { .init(name: $0.key, value: $0.value) })
    }
}

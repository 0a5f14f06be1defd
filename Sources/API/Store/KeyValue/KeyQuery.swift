import APIRequestHandling
import APISharedServices
import HTTPTypes
import Hummingbird
import KVService
import KVStore

/// The query of a request for a range of keys, in `/v1/kv` and in a namespace.
struct KeyQuery {
    let query: Query
    let selection: KeySelection

    init(_ request: Request) throws(Problem) {
        let query = try Query(of: request)
        func bound(_ name: String) throws(Problem) -> [UInt8]? {
            let bytes = try query.bytes(name)
            guard bytes?.count ?? 0 <= KeyValueLimits.keyBytes else {
                throw .invalid(parameter: name, "must be at most \(KeyValueLimits.keyBytes) bytes")
            }
            return bytes
        }
        self.query = query
        selection = KeySelection(prefix: try bound("prefix"), start: try bound("start"), end: try bound("end"))
    }

    var limit: Int { get throws(Problem) { try query.int("limit", in: 1...KeyValueLimits.pageEntries) ?? 100 } }

    var cursor: PageCursor? {
        get throws(Problem) {
            try query.text("cursor").map { text throws(Problem) in try PageCursor(text, prefix: selection.prefix ?? [])
            }
        }
    }

    /// A flag may be given without a value.
    func flag(_ name: String) throws(Problem) -> Bool {
        switch try query.text(name)?.lowercased() {
        case nil, "false", "0": false
        case "", "true", "1": true
        case .some: throw .invalid(parameter: name, "must be true or false")
        }
    }

    /// Reads the requested page. All pages of a list have the timestamp of the first.
    func page(of keys: KeyStore, _ timestamps: TimestampResolver, keysOnly: Bool = false) async throws -> KeyPage {
        let limit = try limit
        let cursor = try cursor
        let isReversed = try flag("reverse")
        let at = if let timestamp = cursor?.timestamp { timestamp } else { try await timestamps.timestamp(query) }
        return try await keys.list(
            selection,
            at: at,
            cursor: cursor?.key,
            isReversed: isReversed,
            limit: limit,
            keysOnly: keysOnly
        )
    }

    // MARK: Documentation

    private static func bound(_ name: String, _ about: String) -> ParameterDescription {
        ParameterDescription(name: name, schema: .string(length: 0...KeyValueLimits.keyBytes), about: about)
    }

    static let rangeParameters = [
        bound("prefix", "Only keys with this prefix."), bound("start", "The first key."),
        bound("end", "The first key that is not wanted."),
    ]

    static let listParameters =
        rangeParameters + [
            ParameterDescription(name: "reverse", schema: .flag, about: "Lists in descending order."),
            ParameterDescription(name: "keysOnly", schema: .flag, about: "Leaves out the values."),
        ]
}

extension JSON {
    typealias Members = [(name: String, value: JSON)]

    /// A key that is not valid UTF-8 cannot be a JSON string, so it is sent in base64 under another name.
    static func key(_ key: [UInt8]) -> (name: String, value: JSON) {
        String(validating: key, as: UTF8.self).map { ("key", .string($0)) } ?? ("keyBase64", .base64(key))
    }

    /// For responses in which `key` is required.
    static func lossyKey(_ key: [UInt8]) -> Members {
        let exact = Self.key(key)
        return exact.name == "key" ? [exact] : [("key", .string(String(decoding: key, as: UTF8.self))), exact]
    }

    static func timestamp(_ timestamp: Timestamp) -> JSON { .string(timestamp.description) }

    static func members(of entry: StoredEntry) -> Members {
        let value: Members = [("value", .base64(VersionedValue(entry).bytes)), ("version", .timestamp(entry.version))]
        return entry.isCounter ? value + [("counter", .bool(true))] : value
    }
}

extension StoredEntry {
    var isCounter: Bool { if case .counter = content { true } else { false } }
}

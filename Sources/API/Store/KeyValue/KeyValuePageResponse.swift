import APIRequestHandling
import APISharedServices
import HTTPTypes
import Hummingbird
import KVService
import KVStore
import NIOCore

/// A page of entries as JSON: `{"items": [{"key", "value", "version"}], "nextCursor"}`.
///
/// Values are base64. A key that is not valid UTF-8 cannot be a JSON string, so it is sent in base64 as `keyBase64`
/// instead of `key`. `nextCursor` is null on the last page.
///
/// A page can be several megabytes. The raw values count against the memory budget, and the JSON is generated
/// incrementally.
struct KeyValuePageResponse: Sendable {
    private struct Item {
        let key: [UInt8]
        /// Nil if only keys were requested. The item then has `valueBytes`, the value's length, instead.
        let value: [UInt8]?
        let valueBytes: Int
        let version: String
        var isCounter = false
        var ttlSeconds: Int64?
    }

    private let entries: [Item]
    /// Nil unless the page is part of an export.
    private var expiring: [Item]?
    /// The members after the items.
    var members: JSON.Members

    init(_ page: KeyValuePage) {
        entries = page.entries.map {
            Item(
                key: $0.key,
                value: $0.value.bytes,
                valueBytes: $0.value.bytes.count,
                version: String($0.value.version.rawValue)
            )
        }
        members = [("nextCursor", .optional(page.next.map { PageCursor(key: $0, timestamp: page.timestamp).text }))]
    }

    init(_ page: KeyPage, keysOnly: Bool = false) {
        entries = page.items.map { Self.item($0, keysOnly: keysOnly) }
        let cursor = page.next.map { PageCursor(key: $0, timestamp: page.at).text }
        members = [("nextCursor", .optional(cursor)), ("at", .timestamp(page.at))]
    }

    init(_ page: ExportPage) {
        self.init(page.permanent)
        expiring = page.expiring.map { Self.item($0.item, ttlSeconds: $0.seconds) }
        members.append(("omitted", .int(page.omitted)))
    }

    private static func item(_ item: EntryPage.Entry, keysOnly: Bool = false, ttlSeconds: Int64? = nil) -> Item {
        let value = VersionedValue(item.entry).bytes
        return Item(
            key: item.key,
            value: keysOnly ? nil : value,
            valueBytes: value.count + item.entry.omittedBytes,
            version: item.entry.version.description,
            isCounter: item.entry.isCounter,
            ttlSeconds: ttlSeconds
        )
    }

    /// - Throws: 503 if the memory budget is exhausted.
    func response(in budget: MemoryBudget) throws(Problem) -> Response {
        Response(
            status: .ok,
            headers: [.contentType: "application/json", .cacheControl: "no-store"],
            body: try body(in: budget)
        )
    }

    private func body(in budget: MemoryBudget) throws(Problem) -> ResponseBody {
        let bytes = (entries + (expiring ?? [])).reduce(0) { $0 + $1.key.count + ($1.value?.count ?? 0) }
        let pieces = pieces
        let reservation = try budget.reserve(responseBytes: bytes + pieces.count * MemoryLayout<JSONPiece>.stride)
        return .json(holding: reservation) { AnySequence(pieces) }
    }

    private var pieces: [JSONPiece] {
        var pieces = [JSONPiece.markup("{\"items\":[")]
        Self.append(entries, to: &pieces)
        if let expiring {
            pieces.append(.markup("],\"expiring\":["))
            Self.append(expiring, to: &pieces)
        }
        pieces.append(.markup("]"))
        for member in members { pieces += [.text(.string(member.name), after: ","), .text(member.value, after: ":")] }
        return pieces + [.markup("}")]
    }

    private static func append(_ items: [Item], to pieces: inout [JSONPiece]) {
        for (number, item) in items.enumerated() {
            pieces.append(.markup(number == 0 ? "{" : ",{"))
            pieces += JSONPiece.members(
                key: item.key,
                value: item.value?[...],
                version: item.version,
                isCounter: item.isCounter
            )
            if item.value == nil { pieces.append(.text(.int(item.valueBytes), after: ",\"valueBytes\":")) }
            if let seconds = item.ttlSeconds { pieces.append(.text(.int(Int(seconds)), after: ",\"ttlSeconds\":")) }
            pieces.append(.markup("}"))
        }
    }
}

/// An opaque pagination cursor: the format version, the snapshot timestamp of all pages and the next key, in base64url.
struct PageCursor: Hashable {
    let key: [UInt8]
    /// Nil for stale reads.
    let timestamp: Timestamp?

    private static let format: UInt8 = 2
    private static let headerBytes = 9

    init(key: [UInt8], timestamp: Timestamp?) {
        self.key = key
        self.timestamp = timestamp
    }

    var text: String {
        let rawTimestamp = timestamp?.rawValue ?? 0
        let header = [Self.format] + (0..<8).map { UInt8(truncatingIfNeeded: rawTimestamp >> (56 - 8 * $0)) }
        return Base64.encodeForAddresses(header + key)
    }

    /// Parses a cursor, whose key must start with `prefix`.
    init(_ text: String, prefix: [UInt8]) throws(Problem) {
        guard let bytes = Base64.decodeForAddresses(text), bytes.first == Self.format,
            Self.headerBytes...Self.headerBytes + KeyValueLimits.keyBytes + 1 ~= bytes.count,
            bytes.dropFirst(Self.headerBytes).starts(with: prefix)
        else { throw .invalid(parameter: "cursor", "must be the nextCursor of a page with the same prefix") }
        key = Array(bytes.dropFirst(Self.headerBytes))
        let rawTimestamp = bytes[1..<Self.headerBytes].reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        timestamp = rawTimestamp == 0 ? nil : Timestamp(rawTimestamp)
    }
}

internal import APIKit
internal import APIPlatform
internal import HTTPTypes
internal import Hummingbird
internal import KVStore
internal import NIOCore

/// A page of entries as JSON: `{"items": [{"key", "value", "version"}], "nextCursor"}`.
///
/// Values are base64. A key that is not valid UTF-8 cannot be a JSON string, so it is sent in base64 as `keyBase64`
/// instead of `key`. `nextCursor` is null on the last page.
///
/// A page can be several megabytes. The raw values count against the memory budget, and the JSON is generated
/// incrementally as the client reads.
enum KeyValuePageResponse {
    /// A multiple of three, so that the base64 of the pieces concatenates to that of the whole.
    private static let pieceBytes = 24 << 10

    /// - Throws: 503 if the memory budget is exhausted.
    static func body(_ page: KeyValuePage, in budget: MemoryBudget) throws(Problem) -> ResponseBody {
        let bytes = page.entries.reduce(0) { $0 + $1.key.count + $1.value.bytes.count }
        guard bytes > pieceBytes else {
            var text = ByteBuffer()
            for piece in pieces(page) { write(piece, into: &text) }
            return ResponseBody(byteBuffer: text)
        }
        let reservation = try budget.reserve(responseBytes: bytes + ResponseBody.partBytes)
        return ResponseBody { writer in
            var text = ByteBuffer()
            for piece in pieces(page) {
                write(piece, into: &text)
                guard text.readableBytes >= ResponseBody.partBytes else { continue }
                try await writer.write(text)
                text = ByteBuffer()
            }
            try await writer.write(text)
            try await writer.finish(nil)
            withExtendedLifetime(reservation) {}
        }
    }

    private enum Piece {
        case text(JSON, after: StaticString)
        case markup(StaticString)
        case value(ArraySlice<UInt8>)
    }

    /// Returns the pieces of the response, in order.
    private static func pieces(_ page: KeyValuePage) -> some Sequence<Piece> {
        let entries = page.entries.enumerated().lazy.flatMap { number, entry -> [Piece] in
            let text = String(validating: entry.key, as: UTF8.self)
            let key: Piece =
                if let text {
                    .text(.string(text), after: number == 0 ? "{\"key\":" : ",{\"key\":")
                } else {
                    .text(.base64(entry.key), after: number == 0 ? "{\"keyBase64\":" : ",{\"keyBase64\":")
                }
            let value = entry.value.bytes
            let parts = stride(from: 0, to: value.count, by: pieceBytes).map { start in
                Piece.value(value[start..<min(start + pieceBytes, value.count)])
            }
            let version = JSON.string(String(entry.value.version.rawValue))
            return [key, .markup(",\"value\":\"")] + parts + [.text(version, after: "\",\"version\":"), .markup("}")]
        }
        let cursor = page.next.map { PageCursor(key: $0, timestamp: page.timestamp).text }
        return [
            [Piece.markup("{\"items\":[")], Array(entries),
            [.text(.optional(cursor), after: "],\"nextCursor\":"), .markup("}")],
        ]
        .lazy.joined()
    }

    private static func write(_ piece: Piece, into text: inout ByteBuffer) {
        switch piece {
        case .text(let json, let markup):
            text.writeStaticString(markup)
            json.write(into: &text)
        case .markup(let markup): text.writeStaticString(markup)
        case .value(let bytes): text.writeBytes(Base64.encode(Array(bytes)))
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

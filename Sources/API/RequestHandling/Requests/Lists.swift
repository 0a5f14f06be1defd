package import DomainCore
import HTTPTypes
package import Hummingbird
package import KVStore
import NIOCore

/// Pagination for all domain routes: `?limit=&cursor=` in, `{"items": […], "nextCursor": …}` out.
///
/// A cursor identifies its list, so that other lists reject it:
///
///     format: 1 byte │ hash of the path: 4 bytes │ position
package enum Lists {
    private static let format: UInt8 = 2
    private static let maxCursorBytes = 512

    /// Parses the requested page.
    package static func page(_ query: Query, of request: Request) throws(Problem) -> PageRequest {
        let limit = try query.int("limit", in: PageRequest.limits) ?? PageRequest.usualLimit
        guard let cursor = try query.text("cursor") else { return PageRequest(limit: limit) }
        let header = header(of: request)
        guard let bytes = Base64.decodeForAddresses(cursor), bytes.starts(with: header), bytes.count <= maxCursorBytes
        else {
            throw .invalid(parameter: "cursor", "must be the nextCursor of a page of the same list")
        }
        return PageRequest(limit: limit, after: Array(bytes.dropFirst(header.count)))
    }

    /// Returns a page as a response, which counts against the memory budget if it is large.
    ///
    /// The page is cut after the item that reaches ``PageRequest/usualBytes``, and the cursor then points to the
    /// remaining items.
    package static func response<Item>(
        _ page: Page<Item>,
        of request: Request,
        in budget: MemoryBudget,
        headers: HTTPFields = [:],
        _ item: (Item) -> JSON
    ) throws(Problem) -> Response {
        try response(page, of: request, in: budget, headers: headers) { item($0).write(into: &$1) }
    }

    /// - Parameters:
    ///   - more: Additional members of the response.
    ///   - write: Appends an item's JSON.
    package static func response<Item>(
        _ page: Page<Item>,
        of request: Request,
        in budget: MemoryBudget,
        headers: HTTPFields = [:],
        more: [(name: String, value: JSON)] = [],
        _ write: (Item, inout ByteBuffer) -> Void
    ) throws(Problem) -> Response {
        var text = ByteBufferAllocator().buffer(capacity: 1 << 10)
        text.writeStaticString("{")
        for member in more {
            text.writeJSONString(member.name)
            text.writeStaticString(":")
            member.value.write(into: &text)
            text.writeStaticString(",")
        }
        text.writeStaticString("\"items\":[")
        var count = 0
        while count < page.items.count, text.readableBytes < PageRequest.usualBytes {
            if count > 0 { text.writeStaticString(",") }
            write(page.items[count], &text)
            count += 1
        }
        let position = count < page.items.count ? page.places[count - 1] : page.next
        text.writeStaticString("],\"nextCursor\":")
        JSON.optional(position.map { cursor(to: $0, of: request) }).write(into: &text)
        text.writeStaticString("}")
        return try .json(text, headers: headers, in: budget)
    }

    /// Encodes a list position as a client cursor.
    package static func cursor(to position: [UInt8], of request: Request) -> String {
        Base64.encodeForAddresses(header(of: request) + position)
    }

    /// Returns the prefix of a list's cursors: the format and the FNV-1a hash of its path, ignoring redundant slashes.
    private static func header(of request: Request) -> [UInt8] {
        var hash: UInt32 = 0x811C_9DC5
        let slash = UInt8(ascii: "/")
        for part in request.uri.path.utf8.split(separator: slash) {
            for byte in [slash] + part { hash = (hash ^ UInt32(byte)) &* 0x0100_0193 }
        }
        return [format] + (0..<4).map { UInt8(truncatingIfNeeded: hash >> (24 - 8 * $0)) }
    }
}

/// Resolves `?at=`, an RFC 3339 time or a numeric timestamp, to a store timestamp.
package struct TimestampResolver: Sendable {
    package let database: Database

    package init(database: Database) {
        self.database = database
    }

    /// Returns the requested timestamp, or nil to read the current state.
    ///
    /// A time includes all commits up to the end of its millisecond.
    package func timestamp(_ query: Query) async throws -> Timestamp? {
        guard let text = try query.text("at") else { return nil }
        return try await timestamp(text)
    }

    package func timestamp(_ text: String) async throws -> Timestamp {
        let number = UInt64(text)
        let instant = number == nil ? Instant(rfc3339: text) : nil
        guard number != nil || instant != nil else {
            throw Problem.invalid(parameter: "at", "must be an RFC 3339 time or a numeric timestamp")
        }
        let now = try await database.snapshot().timestamp
        // Compare before converting, because timestamps cannot represent times after the year 4199.
        guard instant.map({ $0.milliseconds <= now.milliseconds }) ?? true else { throw Self.future }
        let requested = number.map { Timestamp($0) } ?? instant.map { Self.end(of: $0) } ?? now
        if requested <= now { return requested }
        guard requested.milliseconds <= now.milliseconds else { throw Self.future }
        return now
    }

    private static var future: Problem { .invalid(parameter: "at", "must not be in the future") }

    /// Returns the last timestamp of a millisecond.
    private static func end(of instant: Instant) -> Timestamp {
        Timestamp(Timestamp(milliseconds: instant.milliseconds + 1).rawValue - 1)
    }
}

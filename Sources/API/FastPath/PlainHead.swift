import Glibc

/// An unambiguous request head (RFC 9112), parsed in place from a connection's bytes.
///
/// This parser accepts a strict subset of the full HTTP parser's input, and both agree on that subset. Everything else
/// is ``Obstacle/unclear``: folded lines, empty header values, duplicate lengths, non-ASCII bytes, and any request that
/// closes or upgrades the connection.
///
/// The fast path does not use the full parser, because that and the handlers after it cost as much as the rest of a
/// small request's HTTP processing.
struct PlainHead {
    enum Method {
        case get, put, post, delete, other
    }

    /// The reason why parsing failed.
    enum Obstacle: Error {
        /// More bytes are needed.
        case incomplete
        /// Only the full HTTP parser can interpret the request and find its end.
        case unclear
    }

    /// Well below the limit of the full HTTP parser.
    static let bytesLimit = 16 << 10
    private static let fieldsLimit = 64

    private(set) var method = Method.other
    /// The path and the query.
    private(set) var target = 0..<0
    private(set) var hasQuery = false

    // Ranges of header values. Empty if the header is absent.
    private(set) var authorization = 0..<0
    private(set) var contentType = 0..<0
    private(set) var idempotencyKey = 0..<0
    private(set) var host = 0..<0
    private(set) var forwarded = 0..<0
    private(set) var forwardedFor = 0..<0
    /// Whether `Authorization` equals the value passed to the initializer.
    private(set) var isCallerKnown = false
    /// `Content-Length`.
    private(set) var bodyBytes: Int?
    /// Whether the body is chunked, so that its length is not yet known.
    private(set) var isChunked = false
    /// False if a header requires special handling or is repeated.
    private(set) var isOrdinary = true
    /// The offset of the body. During parsing, it is the position of the next byte to read.
    private(set) var end = 0

    /// Parses a head that starts at the first byte.
    ///
    /// - Parameter authorization: The expected `Authorization` value, including the trailing CRLF.
    init(of bytes: Span<UInt8>, knowing authorization: [UInt8] = []) throws(Obstacle) {
        do throws(Obstacle) {
            try readLine(bytes)
            try readFields(bytes, authorization)
        } catch {
            throw bytes.count > Self.bytesLimit ? .unclear : error
        }
        guard end <= Self.bytesLimit, !isChunked || bodyBytes == nil else { throw .unclear }
    }

    /// Whether the request may take the fast path: it is a `GET`, `PUT` or `POST` without a query, or a `DELETE`.
    /// It has an `Authorization` header, and none that requires special handling. The token is not checked here.
    var isSimple: Bool { isOrdinary && (!hasQuery || method == .delete) && !authorization.isEmpty && method != .other }

    /// The length of the whole request, unless it is chunked.
    var length: Int { end + (bodyBytes ?? 0) }

    // MARK: Request line

    private mutating func readLine(_ bytes: Span<UInt8>) throws(Obstacle) {
        try readMethod(bytes)
        let start = end
        guard try Self.byte(bytes, end) == UInt8(ascii: "/") else { throw .unclear }
        while end < bytes.count, Self.isPrintable(bytes[end]), bytes[end] != UInt8(ascii: "#") {
            if bytes[end] == UInt8(ascii: "?") { hasQuery = true }
            end += 1
        }
        target = start..<end
        try skip(" HTTP/1.1\r\n", bytes)
    }

    private mutating func readMethod(_ bytes: Span<UInt8>) throws(Obstacle) {
        switch (try Self.byte(bytes, 0), bytes.count > 1 ? bytes[1] : 0) {
        case (UInt8(ascii: "G"), _):
            method = .get
            try skip("GET ", bytes)
        case (UInt8(ascii: "P"), UInt8(ascii: "U")):
            method = .put
            try skip("PUT ", bytes)
        case (UInt8(ascii: "P"), UInt8(ascii: "O")):
            method = .post
            try skip("POST ", bytes)
        case (UInt8(ascii: "P"), _): try skip("PATCH ", bytes)
        case (UInt8(ascii: "D"), _):
            method = .delete
            try skip("DELETE ", bytes)
        case (UInt8(ascii: "H"), _): try skip("HEAD ", bytes)
        case (UInt8(ascii: "O"), _): try skip("OPTIONS ", bytes)
        default: throw .unclear
        }
    }

    // MARK: Fields

    private mutating func readFields(_ bytes: Span<UInt8>, _ known: [UInt8]) throws(Obstacle) {
        var fields = 0
        while try Self.byte(bytes, end) != UInt8(ascii: "\r") {
            fields += 1
            guard fields <= Self.fieldsLimit else { throw .unclear }
            let name = try readName(bytes)
            if Self.matches(bytes, name, "authorization"), Self.has(bytes, known, at: end) {
                Self.keep(end..<end + known.count - 2, in: &authorization, &isOrdinary)
                isCallerKnown = true
                end += known.count
            } else {
                try take(name, try readValue(bytes), bytes)
            }
        }
        try skip("\r\n", bytes)
    }

    /// Reads a header name and advances to its value.
    private mutating func readName(_ bytes: Span<UInt8>) throws(Obstacle) -> Range<Int> {
        let start = end
        while end < bytes.count, Self.isNameByte(bytes[end]) { end += 1 }
        guard try Self.byte(bytes, end) == UInt8(ascii: ":"), start < end else { throw .unclear }
        let name = start..<end
        end += 1
        if try Self.byte(bytes, end) == UInt8(ascii: " ") { end += 1 }
        return name
    }

    private mutating func readValue(_ bytes: Span<UInt8>) throws(Obstacle) -> Range<Int> {
        var next = end
        // Scan eight bytes at a time, because tokens are long.
        while bytes.count - next >= 8,
            Self.arePrintableOrBlank(bytes.bytes.unsafeLoadUnaligned(fromByteOffset: next, as: UInt64.self))
        {
            next += 8
        }
        while next < bytes.count, Self.isPrintable(bytes[next]) || bytes[next] == UInt8(ascii: " ") { next += 1 }
        let value = end..<next
        end = next
        try skip("\r\n", bytes)
        guard !value.isEmpty, Self.isPrintable(bytes[value.lowerBound]), Self.isPrintable(bytes[value.upperBound - 1])
        else { throw .unclear }
        return value
    }

    private mutating func take(_ name: Range<Int>, _ value: Range<Int>, _ bytes: Span<UInt8>) throws(Obstacle) {
        switch name.count {
        case 4 where Self.matches(bytes, name, "host"): Self.keep(value, in: &host, &isOrdinary)
        case 6 where Self.matches(bytes, name, "expect"): isOrdinary = false
        case 7 where Self.matches(bytes, name, "upgrade"): throw .unclear
        case 8 where Self.matches(bytes, name, "if-match"): isOrdinary = false
        case 9 where Self.matches(bytes, name, "forwarded"): Self.keep(value, in: &forwarded, &isOrdinary)
        case 10 where Self.matches(bytes, name, "connection"):
            guard Self.matches(bytes, value, "keep-alive") else { throw .unclear }
        case 11 where Self.matches(bytes, name, "traceparent"): isOrdinary = false
        case 12 where Self.matches(bytes, name, "content-type"): Self.keep(value, in: &contentType, &isOrdinary)
        case 12 where Self.matches(bytes, name, "x-request-id"): isOrdinary = false
        case 13 where Self.matches(bytes, name, "authorization"):
            Self.keep(value, in: &authorization, &isOrdinary)
            isCallerKnown = false
        case 13 where Self.matches(bytes, name, "if-none-match"): isOrdinary = false
        case 14 where Self.matches(bytes, name, "content-length"):
            guard bodyBytes == nil else { throw .unclear }
            bodyBytes = try Self.number(bytes, value)
        case 15 where Self.matches(bytes, name, "idempotency-key"): Self.keep(value, in: &idempotencyKey, &isOrdinary)
        case 15 where Self.matches(bytes, name, "x-forwarded-for"): Self.keep(value, in: &forwardedFor, &isOrdinary)
        // The HTTP parser treats this header as `Connection`.
        case 16 where Self.matches(bytes, name, "proxy-connection"): throw .unclear
        case 17 where Self.matches(bytes, name, "transfer-encoding"):
            guard Self.matches(bytes, value, "chunked"), !isChunked else { throw .unclear }
            isChunked = true
            isOrdinary = false
        default: break
        }
    }

    /// Stores the value of a header that must not be repeated.
    private static func keep(_ value: Range<Int>, in field: inout Range<Int>, _ isOrdinary: inout Bool) {
        isOrdinary = isOrdinary && field.isEmpty
        field = value
    }

    // MARK: Bytes

    private mutating func skip(_ text: StaticString, _ bytes: Span<UInt8>) throws(Obstacle) {
        for offset in 0..<text.utf8CodeUnitCount {
            guard try Self.byte(bytes, end) == text.utf8Start[offset] else { throw .unclear }
            end += 1
        }
    }

    private static func byte(_ bytes: Span<UInt8>, _ position: Int) throws(Obstacle) -> UInt8 {
        guard position < bytes.count else { throw .incomplete }
        return bytes[position]
    }

    /// Parses a length of up to nine digits without leading zeros.
    private static func number(_ bytes: Span<UInt8>, _ digits: Range<Int>) throws(Obstacle) -> Int {
        guard digits.count <= 9, digits.count == 1 || bytes[digits.lowerBound] != UInt8(ascii: "0") else {
            throw .unclear
        }
        var number = 0
        for position in digits {
            guard case UInt8(ascii: "0")...UInt8(ascii: "9") = bytes[position] else { throw .unclear }
            number = number * 10 + Int(bytes[position] - UInt8(ascii: "0"))
        }
        return number
    }

    /// Compares a range with the lowercase `word`, ignoring case.
    private static func matches(_ bytes: Span<UInt8>, _ part: Range<Int>, _ word: StaticString) -> Bool {
        guard part.count == word.utf8CodeUnitCount else { return false }
        for offset in 0..<part.count where bytes[part.lowerBound + offset] | 0x20 != word.utf8Start[offset] {
            return false
        }
        return true
    }

    private static func has(_ bytes: Span<UInt8>, _ known: [UInt8], at position: Int) -> Bool {
        guard !known.isEmpty, bytes.count - position >= known.count else { return false }
        return bytes.extracting(position..<position + known.count).withUnsafeBytes { found in
            known.withUnsafeBytes { known in
                guard let found = found.baseAddress, let start = known.baseAddress else { return false }
                return memcmp(found, start, known.count) == 0
            }
        }
    }

    private static func isPrintable(_ byte: UInt8) -> Bool { 0x21...0x7E ~= byte }

    /// Returns whether eight bytes are all printable or spaces: no byte has its high bit set, either as is, after
    /// adding 1, or after subtracting 0x20.
    private static func arePrintableOrBlank(_ bytes: UInt64) -> Bool {
        let ones: UInt64 = 0x0101_0101_0101_0101
        return (bytes | (bytes &+ ones) | (bytes &- 0x20 * ones)) & (0x80 * ones) == 0
    }

    /// Returns whether a byte occurs in common header names: a letter, a digit or a hyphen.
    private static func isNameByte(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"):
            true
        default: false
        }
    }
}

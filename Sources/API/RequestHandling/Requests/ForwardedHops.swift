import DomainCore

/// The addresses in a `Forwarded` (RFC 7239) or `X-Forwarded-For` header, nearest hop first. The sequence ends at the
/// first entry that is not an address, such as `unknown` or an obfuscated name.
///
/// Proxies append to whatever the client sent, so the header is parsed from the right: nothing that a client sends, not
/// even an unclosed quote, changes the meaning of what follows it.
struct ForwardedHops: Sequence, IteratorProtocol {
    enum Syntax {
        /// `for=192.0.2.1;proto=https, for="[2001:db8::1]:4711"`
        case forwarded
        /// `192.0.2.1, 2001:db8::1`
        case forwardedFor
    }

    private typealias Bytes = ArraySlice<UInt8>

    private static let quote = UInt8(ascii: "\"")
    private static let colon = UInt8(ascii: ":")

    private let syntax: Syntax
    private var rest: Bytes

    /// - Parameter lines: The header's values, in the order of the request.
    init(_ lines: [String], _ syntax: Syntax) {
        self.syntax = syntax
        rest = Bytes(lines.joined(separator: ",").utf8)
    }

    mutating func next() -> NetworkAddress? {
        while !rest.isEmpty, let entry = Self.removeLastPart(of: &rest, after: UInt8(ascii: ",")) {
            // Empty list elements are ignored (RFC 9110, section 5.6.1.2).
            if entry.isEmpty { continue }
            guard let node = syntax == .forwarded ? Self.forParameter(of: entry) : entry,
                let address = Self.address(of: Self.unquoted(node))
            else { break }
            return address
        }
        rest = []
        return nil
    }

    /// Removes and returns the trimmed text after the last unquoted separator. Returns nil if a quote is unmatched.
    private static func removeLastPart(of text: inout Bytes, after separator: UInt8) -> Bytes? {
        var isQuoted = false
        for index in text.indices.reversed() {
            if text[index] == quote {
                let isEscaped = isQuoted && index > text.startIndex && text[index - 1] == UInt8(ascii: "\\")
                if !isEscaped { isQuoted.toggle() }
            } else if text[index] == separator, !isQuoted {
                let part = text[(index + 1)...]
                text = text[..<index]
                return trimmed(part)
            }
        }
        let part = text
        text = []
        return isQuoted ? nil : trimmed(part)
    }

    /// Returns the value of an element's `for` parameter, or nil unless there is exactly one.
    private static func forParameter(of element: Bytes) -> Bytes? {
        var pairs = element
        var values: [Bytes] = []
        while !pairs.isEmpty {
            guard let pair = removeLastPart(of: &pairs, after: UInt8(ascii: ";")) else { return nil }
            if String(decoding: pair.prefix(4), as: UTF8.self).lowercased() == "for=" {
                values.append(pair.dropFirst(4))
            }
        }
        return values.count == 1 ? values[0] : nil
    }

    /// Parses an address with an optional port. An IPv6 address needs brackets only if a port follows.
    private static func address(of node: Bytes) -> NetworkAddress? {
        var host = node
        var suffix: Bytes = []
        if node.first == UInt8(ascii: "["), let end = node.firstIndex(of: UInt8(ascii: "]")) {
            host = node[..<end].dropFirst()
            suffix = node[end...].dropFirst()
        } else if let end = node.firstIndex(of: colon), end == node.lastIndex(of: colon) {
            host = node[..<end]
            suffix = node[end...]
        }
        guard suffix.isEmpty || (suffix.first == colon && isPort(suffix.dropFirst())) else { return nil }
        return NetworkAddress(literal: String(decoding: host, as: UTF8.self))?.unmapped
    }

    /// Returns whether the text is a port number or an obfuscated port (RFC 7239, section 6.3).
    private static func isPort(_ text: Bytes) -> Bool {
        if text.first == UInt8(ascii: "_") { return text.count > 1 }
        return (1...5).contains(text.count) && text.allSatisfy { (48...57).contains($0) }
    }

    private static func unquoted(_ text: Bytes) -> Bytes {
        text.count >= 2 && text.first == quote && text.last == quote ? text.dropFirst().dropLast() : text
    }

    private static func trimmed(_ text: Bytes) -> Bytes {
        let isBlank = { (byte: UInt8) in byte == UInt8(ascii: " ") || byte == UInt8(ascii: "\t") }
        var text = text.drop(while: isBlank)
        while let last = text.last, isBlank(last) { text = text.dropLast() }
        return text
    }
}

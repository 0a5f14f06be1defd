package import DomainCore
package import KVStore

/// A key's strong entity tag (RFC 9110, section 8.8.3): its version as a quoted decimal number.
package struct EntityTag: Hashable, Sendable {
    package let version: KeyVersion

    package init(_ version: KeyVersion) { self.version = version }

    /// Parses a client's tag. Returns nil if the store could not have issued it.
    package init?(_ text: some StringProtocol) {
        guard text.utf8.count >= 3, text.first == "\"", text.last == "\"" else { return nil }
        let digits = text.dropFirst().dropLast()
        // Each version has one representation: no sign and no leading zeros.
        guard let number = UInt128(digits), String(number) == digits else { return nil }
        version = KeyVersion(number)
    }

    /// The header value.
    package var text: String {
        // Store versions fit in 64 bits, which are much faster to format.
        UInt64(exactly: version.rawValue).map { "\"\($0)\"" } ?? "\"\(version.rawValue)\""
    }

    /// Writes the header value.
    package func write(to text: inout ByteWriter) {
        guard let number = UInt64(exactly: version.rawValue) else { return text.append(text: self.text) }
        text.append("\"")
        text.append(decimal: number)
        text.append("\"")
    }

    /// Returns whether the text is a syntactically valid entity tag, strong or weak.
    static func isWellFormed(_ text: some StringProtocol) -> Bool {
        let opaque = text.hasPrefix("W/") ? text.dropFirst(2) : text[...]
        return opaque.utf8.count >= 2 && opaque.hasPrefix("\"") && opaque.hasSuffix("\"")
            && !opaque.dropFirst().dropLast().contains("\"")
    }
}

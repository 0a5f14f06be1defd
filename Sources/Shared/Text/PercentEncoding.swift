/// Percent-encoding (RFC 3986, section 2.1).
///
/// Foundation's functions take and return only valid UTF-8, but a key of the store may have any bytes.
@usableFromInline package enum PercentEncoding {
    /// The ASCII characters that an encoder leaves as they are.
    package struct AllowedSet: Sendable {
        package static let alphanumerics = AllowedSet(alphanumericsAnd: "")
        /// The unreserved characters of RFC 3986, section 2.3.
        package static let unreserved = AllowedSet(alphanumericsAnd: "-._~")
        /// The characters of a portable file name in POSIX.
        package static let portableName = AllowedSet(alphanumericsAnd: "-._")
        /// Safe in every part of a URL. It lacks the dot, because `..` would alter a path.
        package static let anyURLPart = AllowedSet(alphanumericsAnd: "-_")

        /// One bit for each ASCII character.
        private var members: UInt128 = 0

        package init(alphanumericsAnd marks: String) {
            let alphanumerics = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"
            for byte in alphanumerics.utf8 { members |= 1 << byte }
            for byte in marks.utf8 { members |= 1 << byte }
        }

        /// The printable characters include the space.
        package init(printableExcept marks: String) {
            for byte in UInt8(ascii: " ")...UInt8(ascii: "~") where !marks.utf8.contains(byte) { members |= 1 << byte }
        }

        package func contains(_ byte: UInt8) -> Bool { members >> byte & 1 == 1 }
    }

    private static let digits = Array("0123456789ABCDEF".utf8)

    /// Replaces each byte that is not allowed with a percent sign and two uppercase hexadecimal digits.
    package static func encode(_ bytes: some Sequence<UInt8>, allowing allowed: AllowedSet = .anyURLPart) -> String {
        var text: [UInt8] = []
        text.reserveCapacity(3 * bytes.underestimatedCount)
        for byte in bytes {
            if allowed.contains(byte) {
                text.append(byte)
            } else {
                text.append(UInt8(ascii: "%"))
                text.append(digits[Int(byte >> 4)])
                text.append(digits[Int(byte & 15)])
            }
        }
        return String(decoding: text, as: UTF8.self)
    }

    /// Returns the decoded bytes, or nil if a percent sign is not followed by two hexadecimal digits.
    @inlinable package static func decode(_ text: some Collection<UInt8>, plusIsSpace: Bool = false) -> [UInt8]? {
        if !plusIsSpace, !text.contains(UInt8(ascii: "%")) { return Array(text) }
        var bytes: [UInt8] = []
        bytes.reserveCapacity(text.count)
        var iterator = text.makeIterator()
        while let byte = iterator.next() {
            switch byte {
            case UInt8(ascii: "%"):
                guard let high = iterator.next().flatMap(digit), let low = iterator.next().flatMap(digit) else {
                    return nil
                }
                bytes.append(high << 4 | low)
            case UInt8(ascii: "+") where plusIsSpace: bytes.append(UInt8(ascii: " "))
            default: bytes.append(byte)
            }
        }
        return bytes
    }

    @inlinable static func digit(_ letter: UInt8) -> UInt8? {
        switch letter {
        case UInt8(ascii: "0")...UInt8(ascii: "9"): letter - UInt8(ascii: "0")
        case UInt8(ascii: "a")...UInt8(ascii: "f"): letter - UInt8(ascii: "a") + 10
        case UInt8(ascii: "A")...UInt8(ascii: "F"): letter - UInt8(ascii: "A") + 10
        default: nil
        }
    }
}

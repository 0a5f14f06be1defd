import FoundationEssentials

/// Decodes non-ASCII text in mail: `=?utf-8?Q?Caf=C3=A9?=` in header fields (RFC 2047), quoted-printable in bodies.
enum EncodedWords {
    /// A header field's value with its encoded words decoded.
    static func decode(_ value: String) -> String {
        var result = ""
        var rest = value[...]
        var isBehindWord = false
        while let start = rest.firstRange(of: "=?") {
            guard let word = word(rest[start.upperBound...]) else {
                result += rest[..<start.upperBound]
                rest = rest[start.upperBound...]
                isBehindWord = false
                continue
            }
            let between = rest[..<start.lowerBound]
            // Whitespace between two encoded words is dropped.
            if !(isBehindWord && between.allSatisfy { $0 == " " || $0 == "\t" }) { result += between }
            result += word.text
            rest = word.rest
            isBehindWord = true
        }
        return result + rest
    }

    /// Reads `CHARSET?Q?TEXT?=`.
    private static func word(_ text: Substring) -> (text: String, rest: Substring)? {
        let parts = text.split(separator: "?", maxSplits: 3, omittingEmptySubsequences: false)
        guard parts.count == 4, parts[3].first == "=", !parts[2].contains(" ") else { return nil }
        let charset = parts[0].prefix { $0 != "*" }
        let bytes: [UInt8]
        switch parts[1].lowercased() {
        case "q": bytes = quotedPrintable(Array(parts[2].replacing("_", with: " ").utf8)[...])
        case "b":
            guard let data = Data(base64Encoded: String(parts[2])) else { return nil }
            bytes = [UInt8](data)
        default: return nil
        }
        return (Self.text(bytes, charset: String(charset)), parts[3].dropFirst())
    }

    /// Decodes `=C3`; a `=` at the end of a line continues it.
    static func quotedPrintable(_ text: ArraySlice<UInt8>) -> [UInt8] {
        var bytes: [UInt8] = []
        var rest = text
        while let byte = rest.popFirst() {
            guard byte == UInt8(ascii: "=") else {
                bytes.append(byte)
                continue
            }
            if rest.starts(with: [13, 10]) {
                rest.removeFirst(2)
            } else if rest.first == 10 {
                rest.removeFirst()
            } else if let value = hexadecimal(rest.prefix(2)) {
                bytes.append(value)
                rest.removeFirst(2)
            } else {
                bytes.append(byte)
            }
        }
        return bytes
    }

    private static func hexadecimal(_ digits: ArraySlice<UInt8>) -> UInt8? {
        guard digits.count == 2, digits.first != UInt8(ascii: "+"), digits.first != UInt8(ascii: "-") else {
            return nil
        }
        return UInt8(String(decoding: digits, as: UTF8.self), radix: 16)
    }

    /// Decodes bytes as Latin-1 if the charset names it, otherwise as UTF-8.
    static func text(_ bytes: [UInt8], charset: String) -> String {
        guard ["iso-8859-1", "latin1", "windows-1252"].contains(charset.lowercased()) else {
            return String(decoding: bytes, as: UTF8.self)
        }
        return String(String.UnicodeScalarView(bytes.map { Unicode.Scalar($0) }))
    }
}

import APIPageFramework
import GalaText

/// Shows sizes and arbitrary bytes as text, and reads that text back.
enum ByteText {
    private static let units: [(name: String, bytes: Int64)] = [
        ("TiB", 1 << 40), ("GiB", 1 << 30), ("MiB", 1 << 20), ("KiB", 1 << 10),
    ]

    /// Such as `1.5 MiB`, rounded down.
    static func size(_ bytes: Int64) -> String {
        guard let unit = units.first(where: { bytes >= $0.bytes }) else {
            return bytes == 1 ? "1 byte" : "\(bytes) bytes"
        }
        let tenths = bytes % unit.bytes * 10 / unit.bytes
        return "\(bytes / unit.bytes)\(tenths == 0 ? "" : ".\(tenths)") \(unit.name)"
    }

    /// A size that ``bytes(ofSize:)`` reads back unchanged.
    static func exactSize(_ bytes: Int64) -> String {
        units.first { bytes.isMultiple(of: $0.bytes) }.map { "\(bytes / $0.bytes) \($0.name)" } ?? "\(bytes)"
    }

    /// Reads a whole number with an optional unit.
    static func bytes(ofSize text: String) -> Int64? {
        let digits = text.prefix(while: \.isNumber)
        let name = text.dropFirst(digits.count).drop(while: \.isWhitespace).lowercased()
        let factor = name.isEmpty ? 1 : units.first { $0.name.lowercased() == name }?.bytes
        guard let factor, let product = Int64(digits)?.multipliedReportingOverflow(by: factor) else { return nil }
        return product.overflow ? nil : product.partialValue
    }

    /// Writes `\\` for a backslash, and `\xNN` for each byte that is not part of a visible character.
    ///
    /// - Parameters:
    ///   - limit: The number of characters or bytes after which the text is cut.
    ///   - kept: Control characters to leave as they are.
    static func escaped(_ bytes: [UInt8], limit: Int = .max, keeping kept: [Unicode.Scalar] = []) -> String {
        let valid = String(validating: bytes, as: UTF8.self)
        let scalars = valid.map { Array($0.unicodeScalars.prefix(limit)) } ?? bytes.prefix(limit).map { .init($0) }
        var text = ""
        var count = 0
        for scalar in scalars {
            let encoded = valid == nil ? [UInt8(scalar.value)] : Array(scalar.utf8)
            count += encoded.count
            if scalar == "\\" {
                text += "\\\\"
            } else if valid != nil && kept.contains(scalar) || (valid != nil || scalar.isASCII) && isVisible(scalar) {
                text.unicodeScalars.append(scalar)
            } else {
                for byte in encoded { text += "\\x" + [byte].hexadecimal }
            }
        }
        return count < bytes.count ? text + "…" : text
    }

    /// The inverse of ``escaped(_:limit:keeping:)``. A backslash that begins no escape is literal.
    static func unescaped(_ text: String) -> [UInt8] {
        var rest = Array(text.utf8)[...]
        var bytes = [UInt8]()
        while let byte = rest.popFirst() {
            let isEscape = byte == UInt8(ascii: "\\")
            if isEscape, rest.count >= 3, rest.first == UInt8(ascii: "x"),
                let value = UInt8(String(decoding: rest.dropFirst().prefix(2), as: UTF8.self), radix: 16)
            {
                bytes.append(value)
                rest.removeFirst(3)
            } else {
                bytes.append(byte)
                if isEscape, rest.first == byte { rest.removeFirst() }
            }
        }
        return bytes
    }

    /// The escaped bytes as the value of a query parameter.
    static func parameter(_ bytes: [UInt8]) -> String { URLText.encoded(escaped(bytes)) }

    private static func isVisible(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.properties.generalCategory {
        case .control, .format, .unassigned, .privateUse, .lineSeparator, .paragraphSeparator: false
        default: scalar == " " || !scalar.properties.isWhitespace
        }
    }
}

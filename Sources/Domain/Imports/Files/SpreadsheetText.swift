/// Converts a file to an ASCII-compatible encoding as it arrives, and decodes its cells.
///
/// UTF-16 is recognized by its byte order mark or its zero bytes, and becomes UTF-8. Other files are kept as they are: a
/// cell that is not valid UTF-8 is read in a ``LegacyEncoding``, which also suits files that were joined from several.
package struct SpreadsheetText {
    private enum Encoding {
        case undecided, bytes
        case utf16(isBigEndian: Bool)
    }

    private var encoding = Encoding.undecided
    private var pending: [UInt8] = []

    package init() {}

    /// Returns the bytes that are converted so far.
    package mutating func convert(_ chunk: [UInt8], isLast: Bool) -> [UInt8] {
        pending += chunk
        if case .undecided = encoding {
            guard pending.count >= 256 || isLast else { return [] }
            decide()
        }
        guard case .utf16(let isBigEndian) = encoding else {
            defer { pending = [] }
            return pending
        }
        var units = stride(from: 0, to: pending.count - 1, by: 2).map { index in
            UInt16(pending[index + (isBigEndian ? 0 : 1)]) << 8 | UInt16(pending[index + (isBigEndian ? 1 : 0)])
        }
        if !isLast, let last = units.last, UTF16.isLeadSurrogate(last) { units.removeLast() }
        pending.removeFirst(2 * units.count)
        return Array(String(decoding: units, as: UTF16.self).utf8)
    }

    private mutating func decide() {
        let marks: [([UInt8], Encoding)] = [
            ([0xEF, 0xBB, 0xBF], .bytes), ([0xFF, 0xFE], .utf16(isBigEndian: false)),
            ([0xFE, 0xFF], .utf16(isBigEndian: true)),
        ]
        if let (mark, marked) = marks.first(where: { pending.starts(with: $0.0) }) {
            pending.removeFirst(mark.count)
            encoding = marked
            return
        }
        let head = pending.prefix(256)
        let even = head.indices.count { head[$0] == 0 && $0 % 2 == 0 }
        let odd = head.indices.count { head[$0] == 0 && $0 % 2 == 1 }
        encoding =
            max(even, odd) > head.count / 4 && min(even, odd) <= head.count / 32
            ? .utf16(isBigEndian: even > odd) : .bytes
    }

    /// Decodes a cell as one line, with single spaces between its words and without a spreadsheet's escapes.
    static func cell(_ bytes: ArraySlice<UInt8>, _ encoding: LegacyEncoding = .western) -> String {
        if bytes.isEmpty { return "" }
        var bytes = bytes
        if bytes.count > 2, bytes.starts(with: "=\"".utf8), bytes.last == UInt8(ascii: "\"") {
            bytes = bytes.dropFirst(2).dropLast()
        } else if bytes.first == UInt8(ascii: "'"), bytes.dropFirst().first.map("=+-@0123456789".utf8.contains) == true
        {
            bytes = bytes.dropFirst()
        }
        var last: UInt8 = 32
        let isPlain = bytes.allSatisfy { byte in
            defer { last = byte }
            return (33...126).contains(byte) || byte == 32 && last != 32
        }
        if isPlain, last != 32 { return String(decoding: bytes, as: UTF8.self) }
        let scalars: [Unicode.Scalar] =
            String(validating: bytes, as: UTF8.self).map { Array($0.unicodeScalars) }
            ?? bytes.map(encoding.character)
        let words = scalars.filter { ![0x200B, 0x200E, 0x200F, 0xFEFF].contains($0.value) }
            .split { $0.properties.isWhitespace || $0.properties.generalCategory == .control }
        return String(String.UnicodeScalarView(words.joined(separator: [" "])))
    }
}

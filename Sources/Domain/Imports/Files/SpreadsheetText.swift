package import DomainCore

/// Converts a file to an ASCII-compatible encoding as it arrives, and decodes its cells.
///
/// A file that begins with the byte order mark of UTF-16 becomes UTF-8. Other files are kept as they are: a cell that
/// is not valid UTF-8 is read in a ``LegacyEncoding``, which also suits files that were joined from several.
package struct SpreadsheetText {
    private enum Encoding {
        case undecided, bytes
        case utf16(isBigEndian: Bool)
    }

    private static let byteOrderMarks: [(bytes: [UInt8], encoding: Encoding)] = [
        ([0xEF, 0xBB, 0xBF], .bytes), ([0xFF, 0xFE], .utf16(isBigEndian: false)),
        ([0xFE, 0xFF], .utf16(isBigEndian: true)),
    ]

    private var encoding = Encoding.undecided
    private var pending: [UInt8] = []

    package init() {}

    /// Returns the bytes that are converted so far.
    ///
    /// - Throws: `invalid` if a file in UTF-16 has an incomplete character.
    package mutating func convert(_ chunk: [UInt8], isLast: Bool) throws(DomainError) -> [UInt8] {
        pending += chunk
        if case .undecided = encoding {
            guard pending.count >= 3 || isLast else { return [] }
            let mark = Self.byteOrderMarks.first { pending.starts(with: $0.bytes) }
            pending.removeFirst(mark?.bytes.count ?? 0)
            encoding = mark?.encoding ?? .bytes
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
        // A tool that appends a line feed to any file adds half a character, which means nothing.
        guard let text = String(validating: units, as: UTF16.self), !isLast || pending.allSatisfy({ $0 == 10 }) else {
            let rule = "must be intact: it begins as UTF-16, but has an incomplete character"
            throw .invalid("/file", "not-decodable", rule)
        }
        return Array(text.utf8)
    }

    /// Decodes a cell as one line, with single spaces between its words and without a spreadsheet's escapes.
    ///
    /// A byte that the encoding does not have becomes a space. ``EncodingSurvey`` refuses a new file with such a byte.
    static func cell(_ bytes: ArraySlice<UInt8>, _ encoding: LegacyEncoding) -> (text: String, isUnicode: Bool) {
        if bytes.isEmpty { return ("", true) }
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
        if isPlain, last != 32 { return (String(decoding: bytes, as: UTF8.self), true) }
        let unicode = String(validating: bytes, as: UTF8.self)
        let scalars: [Unicode.Scalar] =
            unicode.map { Array($0.unicodeScalars) } ?? bytes.map { encoding.character($0) ?? " " }
        let words = scalars.filter { ![0x200B, 0x200E, 0x200F, 0xFEFF].contains($0.value) }
            .split { $0.properties.isWhitespace || $0.properties.generalCategory == .control }
        return (String(String.UnicodeScalarView(words.joined(separator: [" "]))), unicode != nil)
    }
}

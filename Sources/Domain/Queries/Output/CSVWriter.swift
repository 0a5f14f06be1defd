import DomainCore

/// Writes CSV (RFC 4180) in which no text is evaluated by a spreadsheet.
///
/// Quotes alone do not prevent that, so text that could start a formula also gets a leading `'`. Numbers do not: a
/// negative amount must stay a number.
struct CSVWriter: Sendable {
    /// Without this mark, Excel assumes a legacy encoding.
    static let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]

    let formatter: QueryFormatter

    func write(_ row: [QueryValue], to bytes: inout ByteWriter) {
        let start = bytes.count
        for (index, value) in row.enumerated() {
            if index > 0 { bytes.append(UInt8(ascii: ",")) }
            if case .text(let text) = value { Self.write(text, to: &bytes) } else { formatter.write(value, to: &bytes) }
        }
        // Readers skip a blank line, which would lose a row whose only field is empty.
        if bytes.count == start { bytes.append("\"\"") }
        bytes.append("\r\n")
    }

    static func write(_ text: String, to bytes: inout ByteWriter) {
        if text.isEmpty { return }
        let quote = UInt8(ascii: "\"")
        var text = text
        let isQuoted = text.withUTF8 { utf8 in utf8.contains { needsQuotes($0) } }
        if isQuoted { bytes.append(quote) }
        if text.utf8.first.map(Self.startsFormula) == true { bytes.append(UInt8(ascii: "'")) }
        guard isQuoted else { return bytes.append(text: text) }
        for byte in text.utf8 {
            if byte == quote { bytes.append(quote) }
            bytes.append(byte)
        }
        bytes.append(quote)
    }

    private static func startsFormula(_ byte: UInt8) -> Bool {
        switch Unicode.Scalar(byte) {
        case "=", "+", "-", "@", "\t", "\r", "\n", "\0": true
        default: false
        }
    }

    /// Spreadsheets may also split at semicolons and tabs, after which a formula could start.
    private static func needsQuotes(_ byte: UInt8) -> Bool {
        switch Unicode.Scalar(byte) {
        case "\"", ",", ";", "\t", "\r", "\n": true
        default: false
        }
    }
}

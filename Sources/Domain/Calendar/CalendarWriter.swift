import GalaText

/// Writes the content lines of an iCalendar object (RFC 5545, section 3.1).
///
/// No value can start a line of its own: text is escaped, and control characters are removed from everything.
///
/// Gala does not link libical, because it expands some rules wrongly (see ``RecurrenceRule``), and writing lines alone
/// does not justify the dependency.
package struct CalendarWriter {
    package private(set) var bytes: [UInt8] = []

    private static let maxLineBytes = 75

    package init() {}

    package var text: String { String(decoding: bytes, as: UTF8.self) }

    package mutating func component(_ name: String, _ body: (inout CalendarWriter) -> Void) {
        property("BEGIN", name)
        body(&self)
        property("END", name)
    }

    /// Writes a property whose value is not escaped, such as a time, a rule or a URI.
    package mutating func property(_ name: String, _ parameters: KeyValuePairs<String, String?> = [:], _ value: String)
    {
        var line = name
        for case (let name, let value?) in parameters { line += ";\(name)=\(Self.parameter(value))" }
        fold(line + ":" + value)
    }

    package mutating func property(_ name: String, _ value: String) { property(name, [:], value) }

    /// Writes a property of the type TEXT, unless it is nil or empty.
    package mutating func text(_ name: String, _ value: String?) {
        guard let value, !value.isEmpty else { return }
        var escaped = String.UnicodeScalarView()
        var previous: Unicode.Scalar?
        for scalar in value.unicodeScalars {
            switch scalar {
            case "\\", ";", ",": escaped.append(contentsOf: ["\\", scalar])
            case "\n" where previous == "\r": break
            case "\n", "\r", "\u{85}", "\u{2028}", "\u{2029}": escaped.append(contentsOf: ["\\", "n"])
            default: escaped.append(scalar)
            }
            previous = scalar
        }
        property(name, String(escaped))
    }

    package mutating func append(_ other: CalendarWriter) { bytes += other.bytes }

    private static let mailtoCharacters = PercentEncoding.AllowedSet(printableExcept: " \"#%&,/:;<=>?[\\]^`{|}")

    /// Returns the `mailto:` URI of an address (RFC 6068).
    package static func mailto(_ address: String) -> String {
        "mailto:" + PercentEncoding.encode(address.utf8, allowing: mailtoCharacters)
    }

    /// A parameter cannot hold a double quote. Parsers disagree on backslashes and on the carets of RFC 6868.
    private static func parameter(_ value: String) -> String {
        let safe = value.unicodeScalars.map { scalar -> Unicode.Scalar in
            switch scalar {
            case "\"": "'"
            case "\\": "/"
            case "^": " "
            default: scalar
            }
        }
        let text = String(String.UnicodeScalarView(safe))
        return safe.contains { ",;: ".unicodeScalars.contains($0) } ? "\"\(text)\"" : text
    }

    /// Appends a line in pieces of at most 75 bytes, never splitting a UTF-8 sequence.
    private mutating func fold(_ line: String) {
        var length = 0
        for scalar in line.unicodeScalars where scalar == "\t" || !Self.isControl(scalar) {
            if length + scalar.utf8.count > Self.maxLineBytes {
                bytes += "\r\n ".utf8
                length = 1
            }
            bytes += scalar.utf8
            length += scalar.utf8.count
        }
        bytes += "\r\n".utf8
    }

    private static func isControl(_ scalar: Unicode.Scalar) -> Bool {
        scalar.value < 0x20 || (0x7F...0x9F).contains(scalar.value) || scalar == "\u{2028}" || scalar == "\u{2029}"
    }
}

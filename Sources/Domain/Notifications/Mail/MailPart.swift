/// An email or MIME part: header fields, an empty line, and a body (RFC 5322, RFC 2045). Parsing never fails: malformed
/// header lines are skipped.
public struct MailPart: Sendable {
    public struct Field: Hashable, Sendable {
        /// The name in its original case.
        public let name: String
        /// The unfolded value.
        public var value: String

        public init(name: String, value: String) {
            self.name = name
            self.value = value
        }
    }

    /// The header fields in their original order.
    public let fields: [Field]
    /// Everything after the empty line.
    public let body: ArraySlice<UInt8>

    /// Parses an email or one part of a multipart body.
    public init(_ source: ArraySlice<UInt8>) {
        var fields: [Field] = []
        var rest = source
        while let line = Self.takeLine(&rest), !line.isEmpty {
            let text = String(decoding: line, as: UTF8.self)
            if text.first == " " || text.first == "\t", !fields.isEmpty {
                fields[fields.count - 1].value += text
            } else if let colon = text.firstIndex(of: ":") {
                let value = text[text.index(after: colon)...].drop { $0 == " " || $0 == "\t" }
                fields.append(Field(name: String(text[..<colon]), value: String(value)))
            }
        }
        self.fields = fields
        body = rest
    }

    private static func takeLine(_ rest: inout ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
        guard !rest.isEmpty else { return nil }
        let end = rest.firstIndex(of: 10) ?? rest.endIndex
        let line = rest[..<end]
        rest = rest[min(end + 1, rest.endIndex)...]
        return line.last == 13 ? line.dropLast() : line
    }

    /// Returns the value of the first field with this name, ignoring case, or nil if there is none.
    public func value(_ name: String) -> String? {
        let name = name.lowercased()
        return fields.first { $0.name.lowercased() == name }?.value
    }

    /// The lowercased media type and its parameters, parsed from a value such as `text/plain; charset="utf-8"`.
    public var type: (name: String, parameters: [String: String]) {
        let pieces = (value("content-type") ?? "text/plain").split(separator: ";")
        var parameters: [String: String] = [:]
        for piece in pieces.dropFirst() {
            guard let equals = piece.firstIndex(of: "=") else { continue }
            let value = piece[piece.index(after: equals)...].filter { $0 != "\"" }
            parameters[Self.trimmed(piece[..<equals]).lowercased()] = Self.trimmed(value[...])
        }
        return (Self.trimmed(pieces.first ?? "").lowercased(), parameters)
    }

    /// Trims leading and trailing spaces and tabs.
    public static func trimmed(_ text: Substring) -> String {
        var text = text.drop { $0 == " " || $0 == "\t" }
        while let last = text.last, last == " " || last == "\t" { text.removeLast() }
        return String(text)
    }

    /// The parts of a multipart body. Empty for any other body.
    public var parts: [ArraySlice<UInt8>] {
        let type = type
        guard type.name.hasPrefix("multipart/"), let boundary = type.parameters["boundary"], !boundary.isEmpty else {
            return []
        }
        return parts(between: boundary)
    }

    /// Returns the parts between `--BOUNDARY` lines, up to `--BOUNDARY--`.
    private func parts(between boundary: String) -> [ArraySlice<UInt8>] {
        let delimiter = Array("--\(boundary)".utf8)
        var parts: [ArraySlice<UInt8>] = []
        var start: Int?
        var lastEnd = body.startIndex
        var rest = body
        while let line = Self.takeLine(&rest) {
            defer { lastEnd = line.endIndex }
            guard line.starts(with: delimiter) else { continue }
            let tail = line.dropFirst(delimiter.count).filter { $0 != 32 && $0 != 9 }
            guard tail.isEmpty || tail == Array("--".utf8) else { continue }
            // The line break before a delimiter belongs to the delimiter.
            if let start { parts.append(body[start..<max(start, lastEnd)]) }
            start = tail.isEmpty ? rest.startIndex : nil
            if !tail.isEmpty { return parts }
        }
        if let start { parts.append(body[start...]) }
        return parts
    }
}

import FoundationEssentials

/// A syntax or schema error in a history file.
package struct HistoryFormatError: Error, Equatable, CustomStringConvertible {
    /// The line, counted from 1.
    package let line: Int

    /// The path of the invalid field, such as `op.k`. It is empty if the whole line is invalid.
    package let field: String

    package let reason: String

    package var description: String { "line \(line)\(field.isEmpty ? "" : ", field \(field)"): \(reason)" }
}

/// The name of a member in a line of a history.
package struct Field: CodingKey, ExpressibleByStringLiteral {
    package let stringValue: String
    package var intValue: Int? { nil }

    package init(stringValue: String) { self.stringValue = stringValue }
    package init(stringLiteral: String) { stringValue = stringLiteral }
    package init?(intValue: Int) { nil }

    /// Returns the error for a member of the line's object whose value breaks a rule of the format.
    func invalid(_ reason: String) -> DecodingError {
        .dataCorrupted(.init(codingPath: [self], debugDescription: reason))
    }
}

/// Reads and writes files that have one JSON value on each line.
enum JSONLines {
    /// Decodes every line that is not blank. An error of `body` is reported with the line's number.
    static func read<Line: Decodable>(_ bytes: [UInt8], _ body: (Line) throws -> Void) throws(HistoryFormatError) {
        let decoder = JSONDecoder()
        let lines = bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        for (number, line) in zip(1..., lines) where !line.allSatisfy(" \t\r".utf8.contains) {
            do {
                try body(decoder.decode(Line.self, from: Data(line)))
            } catch {
                let (path, reason) = explain(error)
                let field = path.filter { $0.intValue == nil }.map(\.stringValue).joined(separator: ".")
                throw HistoryFormatError(line: number, field: field, reason: reason)
            }
        }
    }

    /// Encodes the lines with sorted members, so that equal histories give equal files.
    static func write(_ lines: [some Encodable]) throws -> [UInt8] {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return try lines.flatMap { try Array(encoder.encode($0)) + [UInt8(ascii: "\n")] }
    }

    private static func explain(_ error: any Error) -> (path: [any CodingKey], reason: String) {
        switch error as? DecodingError {
        case .keyNotFound(let key, let context): (context.codingPath + [key], "is missing")
        case .typeMismatch(_, let context), .valueNotFound(_, let context), .dataCorrupted(let context):
            (context.codingPath, context.debugDescription)
        default: ([], "\(error)")
        }
    }
}

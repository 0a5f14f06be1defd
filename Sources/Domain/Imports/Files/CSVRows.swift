/// Splits text into rows and cells (RFC 4180), as it arrives. Lines end with LF, CRLF or CR.
///
/// A quotation mark that is never closed properly spoils only its own line. Otherwise it would swallow the rows after
/// it.
///
/// Gala splits CSV itself, because an import reads its file in parts, and must resume between them. A binding to a
/// library would be about as long.
package struct CSVRows {
    package struct Row: Equatable {
        /// The number of the row's first line, counted from 1.
        package let line: Int
        /// Nil if the row is malformed.
        package let cells: [String]?
        /// The start of the next row.
        let end: Position
        let legacyCells: [LegacyCell]

        package var isBlank: Bool { cells?.allSatisfy(\.isEmpty) ?? false }

        /// The distinct ways in which an import with another encoding may have read the row. Empty for Unicode.
        var otherReadings: [Row] {
            if legacyCells.isEmpty { return [] }
            let encodings = LegacyEncoding.allCases.filter {
                $0.predatesLevel9 || $0.decodes(legacyCells.flatMap(\.bytes))
            }
            return readings(of: [legacyCells], in: encodings)
        }

        /// The distinct ways in which an import below level 9 may have read a row in Unicode, if its file had one of the
        /// legacy encodings then.
        var readingsBeforeUnicode: [Row] {
            guard let cells else { return [] }
            let columns = cells.indices.filter { !cells[$0].utf8.allSatisfy { $0 < 0x80 } }
            if columns.isEmpty { return [] }
            let originals = LegacyEncoding.allCases.map { encoding in
                columns.compactMap { column in
                    encoding.bytes(of: cells[column]).map { LegacyCell(column: column, bytes: $0) }
                }
            }
            let encodings = LegacyEncoding.allCases.filter(\.predatesLevel9)
            return readings(of: originals.filter { $0.count == columns.count }, in: encodings)
        }

        private func readings(of originals: [[LegacyCell]], in encodings: [LegacyEncoding]) -> [Row] {
            guard let cells else { return [] }
            var seen: Set = [cells]
            return originals.flatMap { original in encodings.map { (original, $0) } }.compactMap { original, encoding in
                var other = cells
                for cell in original { other[cell.column] = SpreadsheetText.cell(cell.bytes[...], encoding).text }
                return seen.insert(other).inserted ? Row(line: line, cells: other, end: end, legacyCells: []) : nil
            }
        }
    }

    /// A cell that is not valid UTF-8, as the file has it.
    struct LegacyCell: Equatable {
        let column: Int
        let bytes: [UInt8]
    }

    /// The start of a row.
    package struct Position: Hashable, Sendable {
        var offset = 0
        var line = 1
    }

    static let maxRowBytes = 64 << 10

    private let delimiter: UInt8
    private let encoding: LegacyEncoding
    private(set) var position: Position
    private var buffer: [UInt8] = []
    /// The index of ``position`` in the buffer.
    private var start = 0
    /// Whether the last bytes of the file have been appended.
    private(set) var isComplete = false

    /// - Parameter encoding: Applies only to cells that are not valid UTF-8.
    package init(delimiter: UInt8, encoding: LegacyEncoding? = nil, at position: Position = Position()) {
        self.encoding = encoding ?? .western
        self.delimiter = delimiter
        self.position = position
    }

    /// The offset in the file at which the next appended bytes must begin.
    var endOffset: Int { position.offset + buffer.count - start }

    package mutating func append(_ bytes: some Sequence<UInt8>, isLast: Bool) {
        buffer.removeFirst(start)
        start = 0
        buffer += bytes
        isComplete = isLast
    }

    /// Returns nil at the end, or if more bytes are needed. The result does not depend on how the bytes are divided.
    package mutating func next() -> Row? {
        // Recognizing a CRLF or a doubled quotation mark takes two bytes of lookahead.
        guard start < buffer.count, isComplete || buffer.count - start > Self.maxRowBytes + 2 else { return nil }
        let limit = min(buffer.count, start + Self.maxRowBytes)
        let parsed = cells(upTo: limit)
        var end = parsed?.end ?? buffer[start..<limit].firstIndex(where: Self.endsLine) ?? limit
        if end < buffer.count, Self.endsLine(buffer[end]) { end += buffer[end...].starts(with: [13, 10]) ? 2 : 1 }
        let line = position.line
        for index in start..<end
        where buffer[index] == 10 || buffer[index] == 13 && (index + 1 == end || buffer[index + 1] != 10) {
            position.line += 1
        }
        position.offset += end - start
        start = end
        return Row(line: line, cells: parsed?.cells, end: position, legacyCells: parsed?.legacy ?? [])
    }

    private static func endsLine(_ byte: UInt8) -> Bool { byte == 10 || byte == 13 }

    private func endsCell(_ byte: UInt8) -> Bool { byte == delimiter || Self.endsLine(byte) }

    /// Parses the row at `start`. Returns nil if its quotation marks do not match, or if it does not end within the
    /// limit.
    private func cells(upTo limit: Int) -> (cells: [String], legacy: [LegacyCell], end: Int)? {
        var cells: [String] = []
        var legacy: [LegacyCell] = []
        var index = start
        while true {
            while index < limit, buffer[index] == 32 { index += 1 }
            var quoted: [UInt8]?
            if index < limit, buffer[index] == UInt8(ascii: "\"") {
                guard let content = unquote(&index, upTo: limit) else { return nil }
                quoted = content
            }
            let first = index
            while index < limit, !endsCell(buffer[index]) { index += 1 }
            let rest = buffer[first..<index]
            if let quoted, quoted.contains(where: Self.endsLine), rest.contains(where: { $0 != 32 }) { return nil }
            let bytes = quoted.map { ($0 + rest)[...] } ?? rest
            let (text, isUnicode) = SpreadsheetText.cell(bytes, encoding)
            if !isUnicode { legacy.append(LegacyCell(column: cells.count, bytes: Array(bytes))) }
            cells.append(text)
            if index == limit { return limit == buffer.count ? (cells, legacy, index) : nil }
            guard buffer[index] == delimiter else { return (cells, legacy, index) }
            index += 1
        }
    }

    /// Reads from an opening quotation mark to just after the closing one.
    private func unquote(_ index: inout Int, upTo limit: Int) -> [UInt8]? {
        let quote = UInt8(ascii: "\"")
        var content: [UInt8] = []
        index += 1
        while index < limit {
            let byte = buffer[index]
            index += 1
            if byte == quote {
                guard index < limit, buffer[index] == quote else { return content }
                index += 1
            }
            content.append(byte)
        }
        return nil
    }
}

package import DomainCore

/// The beginning of a table: its delimiter, and its header, which may follow titles and empty rows. Files of gifts,
/// bank statements and guest lists differ only in the headers that they know.
package struct TableHead {
    package struct Row {
        package let cells: [String]
        let start: CSVRows.Position
        let end: CSVRows.Position

        package var line: Int { start.line }
        fileprivate var hasSeveralValues: Bool { cells.count { !$0.isEmpty } > 1 }
    }

    private static let maxRows = 40

    package let delimiter: UInt8
    /// The first row with the most known headers. Nil if no row has any.
    package let header: Row?
    /// The first rows that have several values.
    let rows: [Row]
    /// The first of the ``rows`` that has their most frequent width.
    let typicalRow: Row?
    /// The number of known headers, and then the number of cells in rows as wide as the header.
    private let score: (Int, Int)

    /// Tries each delimiter, and takes the one that gives the most known headers, or else the most regular table.
    ///
    /// - Parameters:
    ///   - head: The beginning of the file.
    ///   - knownHeaders: Returns how many of a row's cells are known headers, or 0 if the row is no header.
    /// - Throws: `invalid` if the file is not text.
    package init(
        _ head: [UInt8],
        isWhole: Bool,
        encoding: LegacyEncoding?,
        knownHeaders: ([String]) -> Int
    ) throws(DomainError) {
        try Self.requireText(head)
        var best = Self(head, isWhole, encoding, delimiter: UInt8(ascii: ","), knownHeaders)
        for delimiter in ";\t|".utf8 {
            let other = Self(head, isWhole, encoding, delimiter: delimiter, knownHeaders)
            if best.score < other.score { best = other }
        }
        self = best
    }

    private init(
        _ head: [UInt8],
        _ isWhole: Bool,
        _ encoding: LegacyEncoding?,
        delimiter: UInt8,
        _ knownHeaders: ([String]) -> Int
    ) {
        var reader = CSVRows(delimiter: delimiter, encoding: encoding)
        reader.append(head, isLast: isWhole)
        var wide: [Row] = []
        var narrow: [Row] = []
        while wide.count < Self.maxRows {
            let start = reader.position
            guard let next = reader.next() else { break }
            guard let cells = next.cells, !next.isBlank else { continue }
            let row = Row(cells: cells, start: start, end: next.end)
            if row.hasSeveralValues { wide.append(row) } else if narrow.count < Self.maxRows { narrow.append(row) }
        }
        // A title such as `Guests` is a known header too, so a row with several values wins a tie.
        let known = (wide + narrow).map { (row: $0, count: knownHeaders($0.cells)) }
        let most = known.map(\.count).max() ?? 0
        let header = known.first { most > 0 && $0.count == most }?.row
        let widths = wide.map(\.cells.count)
        let frequency = { (width: Int) in (widths.count { $0 == width }, width) }
        let usualWidth = widths.max { frequency($0) < frequency($1) }
        let typical = wide.first { $0.cells.count == usualWidth }
        let width = (header ?? typical)?.cells.count ?? 0
        let peers = header?.hasSeveralValues == false ? narrow : wide
        self.delimiter = delimiter
        self.header = header
        rows = wide
        typicalRow = typical
        score = (most, peers.count { $0.cells.count == width } * width)
    }

    private static func requireText(_ head: [UInt8]) throws(DomainError) {
        // Workbooks are ZIP or OLE containers.
        let signatures: [[UInt8]] = [[0x50, 0x4B, 3, 4], [0xD0, 0xCF, 0x11, 0xE0], Array("%PDF".utf8)]
        if signatures.contains(where: { head.starts(with: $0) }) {
            let rule = "must be a CSV file, or an .xlsx workbook without a password: save it as one of these"
            throw .invalid("/file", "not-csv", rule)
        }
        if head.prefix(4_096).dropLast(4).contains(0) {
            let rule = "must be text, but has zero bytes, like UTF-16 without a byte order mark: save it as UTF-8"
            throw .invalid("/file", "not-csv", rule)
        }
    }
}

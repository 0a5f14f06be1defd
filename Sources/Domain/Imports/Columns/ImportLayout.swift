package import DomainCore
import DomainDonors

/// How a file is read: what was detected, and what the organizer has corrected or answered.
package struct ImportLayout: Record, Hashable {
    /// The raw values are persisted.
    package enum DecimalMark: UInt64, Hashable, Sendable, CaseIterable {
        case point = 1
        case comma = 2

        package var name: String { "\(self)" }
    }

    package static let maxColumns = 200

    let delimiter: UInt8
    /// The first row of data.
    let start: CSVRows.Position
    /// The text of each column's header; empty texts if the file has none.
    package internal(set) var headers: [String]
    /// The index of each column that is used.
    package internal(set) var columns: [ImportColumn: Int]
    /// Whether the organizer has set the columns.
    var hasChosenColumns = false
    /// The organizer's answers, the answers for the bank's earlier files, or what the file's other rows prove. While
    /// one is nil, a row is read only if its date or amount has a single meaning.
    package internal(set) var dateOrder: ImportDate.Order?
    package internal(set) var decimalMark: DecimalMark?
    /// Nil if the import was stored below level 4. Its file is then read in the basic way.
    package internal(set) var rules: ImportRules?
    /// The encoding of cells that are not valid UTF-8. Nil means Windows-1252, and is the value if the file begins in
    /// UTF-8 or the import is not planned (``ImportRules/isPlanned``).
    package internal(set) var encoding: LegacyEncoding?
    /// The columns of text that staff chose for a statement. See ``textColumns``.
    var chosenTextColumns: TextColumns?
    /// The column of directions that staff chose for a statement.
    var chosenDirection: Direction?
    package var unknownFields = UnknownFields()

    /// The indexes of the columns that are not imported or used as filters. A statement's balance and account are among
    /// them, although they help to identify its lines.
    package var unusedColumns: [Int] {
        let used = Set(columns.values).union(rules?.filters.map(\.column) ?? [])
        let statement = StatementColumns(self)
        return headers.indices.filter {
            !used.contains($0) && $0 != statement.descriptionIndex && $0 != statement.partyIndex
        }
    }

    package func title(ofColumn index: Int) -> String {
        headers.indices.contains(index) && !headers[index].isEmpty ? headers[index] : "Column \(index + 1)"
    }

    /// Returns whether a text begins with a table whose header names an amount and a date.
    package static func hasGiftHeader(_ text: [UInt8]) -> Bool {
        let columns = detectedColumns(in: text)
        return columns[.amount] != nil && columns[.date] != nil
    }

    /// Returns the indexes of the columns whose headers name something other than an amount.
    package static func columnsWithoutAmounts(in text: [UInt8]) -> Set<Int> {
        Set(detectedColumns(in: text).filter { !$0.key.holdsAmounts }.values)
    }

    private static func detectedColumns(in text: [UInt8]) -> [ImportColumn: Int] {
        let head = Array(text.prefix(GiftImport.partBytes))
        let rules = ImportRules(timeZone: nil, isPlanned: true)
        return (try? ImportLayout(detectingIn: head, isWhole: true, rules: rules))?.columns ?? [:]
    }

    /// Finds the delimiter and the header, which may follow titles and empty rows.
    ///
    /// - Parameter head: The beginning of the file.
    /// - Throws: `invalid` if it is not a table.
    @inline(never) init(detectingIn head: [UInt8], isWhole: Bool, rules: ImportRules) throws {
        // Workbooks are ZIP or OLE containers.
        let isBinary = [[0x50, 0x4B, 3, 4], [0xD0, 0xCF, 0x11, 0xE0], Array("%PDF".utf8)].contains {
            head.starts(with: $0)
        }
        guard !isBinary, !head.prefix(4_096).dropLast(4).contains(0) else {
            throw DomainError.invalid(
                "/file",
                "not-csv",
                "must be a CSV file, or an .xlsx workbook without a password: save it as one of these"
            )
        }
        let legacy = LegacyEncoding(detectingIn: head)
        let candidates = ",;\t|".utf8.compactMap { Candidate(head, isWhole: isWhole, delimiter: $0, legacy) }
        guard let best = candidates.max(by: { $0.score < $1.score }), best.headers.count <= Self.maxColumns else {
            let rule = "must be a table of 2 to \(Self.maxColumns) columns, separated by commas, semicolons or tabs"
            throw DomainError.invalid("/file", "not-csv", rule)
        }
        delimiter = best.delimiter
        start = best.start
        headers = best.headers.map { String($0.unicodeScalars.prefix(100)) }
        columns = ImportColumn.detectAll(in: headers, checking: best.sample)
        ImportColumn.detectPlanned(in: headers, &columns)
        self.rules = rules
        encoding = legacy
    }

    /// The reading of a file with one delimiter.
    private struct Candidate {
        let delimiter: UInt8
        let headers: [String]
        /// The first rows below the header.
        let sample: [[String]]
        let start: CSVRows.Position
        /// The number of known headers, and then the number of cells in rows as wide as the header.
        let score: (Int, Int)

        init?(_ head: [UInt8], isWhole: Bool, delimiter: UInt8, _ encoding: LegacyEncoding?) {
            var reader = CSVRows(delimiter: delimiter, encoding: encoding)
            reader.append(head, isLast: isWhole)
            var rows: [(cells: [String], start: CSVRows.Position, end: CSVRows.Position)] = []
            while rows.count < 40 {
                let start = reader.position
                guard let row = reader.next() else { break }
                if let cells = row.cells, cells.count(where: { !$0.isEmpty }) > 1 {
                    rows.append((cells, start, reader.position))
                }
            }
            // A header comes before the first gift. A title with a date or a sum may come before the header.
            let known = rows.map { row in
                let cells = row.cells.prefix(maxColumns + 1)
                let basic = Set(cells.compactMap { ImportColumn.recognizing($0)?.column }).count
                // In a row with a date, a further header such as `Credit` is more likely a value.
                return cells.contains { ImportDate($0) != nil }
                    ? basic : max(basic, Set(cells.compactMap(ImportColumn.recognizingAny)).count)
            }
            let widths = rows.map(\.cells.count)
            guard let most = known.max(),
                let width = widths.max(by: { a, b in (widths.count { $0 == a }, a) < (widths.count { $0 == b }, b) }),
                let index = most > 1 ? known.firstIndex(of: most) : widths.firstIndex(of: width)
            else { return nil }
            let row = rows[index]
            let isData = most < 2 && row.cells.contains { ImportDate($0) != nil }
            self.delimiter = delimiter
            headers = isData ? row.cells.map { _ in "" } : row.cells
            sample = rows.dropFirst(index + 1).map(\.cells)
            start = isData ? row.start : row.end
            score = (most > 1 ? most : 0, widths.count { $0 == row.cells.count } * row.cells.count)
        }
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        delimiter = UInt8(truncatingIfNeeded: try reader.number(1))
        start = CSVRows.Position(offset: try reader.tally(2), line: try reader.tally(3))
        headers = try reader.texts(4)
        columns = [:]
        for number in try reader.numbers(5) {
            guard let column = ImportColumn(rawValue: number >> 16) else {
                throw RecordError("field 5 is not a column")
            }
            columns[column] = Int(number & 0xFFFF)
        }
        hasChosenColumns = try reader.flag(6)
        dateOrder = try reader.choice(ifPresent: 7)
        decimalMark = try reader.choice(ifPresent: 8)
        rules = try reader.record(ifPresent: 9)
        encoding = try reader.choice(ifPresent: 10)
        chosenTextColumns = try reader.record(ifPresent: 11)
        chosenDirection = try reader.record(ifPresent: 12)
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, UInt64(delimiter))
        writer.tally(2, start.offset)
        writer.tally(3, start.line)
        writer.texts(4, headers)
        writer.numbers(5, columns.map { $0.rawValue << 16 | UInt64($1) }.sorted())
        writer.flag(6, hasChosenColumns)
        writer.choice(7, dateOrder)
        writer.choice(8, decimalMark)
        writer.record(9, rules)
        writer.choice(10, encoding)
        writer.record(11, chosenTextColumns)
        writer.record(12, chosenDirection)
    }
}

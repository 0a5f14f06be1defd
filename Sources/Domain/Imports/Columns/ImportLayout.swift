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
    /// The encoding that staff have chosen for cells that are not valid UTF-8. While it is nil, such cells are read as
    /// Windows-1252, and the preview of a planned import (``ImportRules/isPlanned``) asks for it.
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

    /// Finds the delimiter, the header and the columns.
    ///
    /// - Parameter head: The beginning of the file.
    /// - Throws: `invalid` if it is not a table.
    @inline(never) init(
        detectingIn head: [UInt8],
        isWhole: Bool,
        as encoding: LegacyEncoding? = nil,
        rules: ImportRules
    ) throws {
        let table = try TableHead(head, isWhole: isWhole, encoding: encoding, knownHeaders: Self.knownHeaders)
        guard let first = table.header ?? table.typicalRow, first.cells.count <= Self.maxColumns else {
            let rule = "must be a table of 2 to \(Self.maxColumns) columns, separated by commas, semicolons or tabs"
            throw DomainError.invalid("/file", "not-csv", rule)
        }
        let isData = table.header == nil && first.cells.contains { ImportDate($0) != nil }
        delimiter = table.delimiter
        start = isData ? first.start : first.end
        headers = first.cells.map { isData ? "" : String($0.unicodeScalars.prefix(100)) }
        let sample = table.rows.filter { $0.start.offset > first.start.offset }.map(\.cells)
        columns = ImportColumn.detectAll(in: headers, checking: sample)
        ImportColumn.detectPlanned(in: headers, &columns)
        self.rules = rules
        self.encoding = encoding
    }

    /// Counts a row's known headers. One alone does not count, because a title may have a word such as `Date`.
    private static func knownHeaders(in row: [String]) -> Int {
        let cells = row.prefix(maxColumns + 1)
        var count = Set(cells.compactMap { ImportColumn.recognizing($0)?.column }).count
        // In a row with a date, a further header such as `Credit` is more likely a value.
        if !row.contains(where: { ImportDate($0) != nil }) {
            count = max(count, Set(cells.compactMap(ImportColumn.recognizingAny)).count)
        }
        return count > 1 ? count : 0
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

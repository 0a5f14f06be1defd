import DomainCore

/// Finds the columns that may show that a row is not a gift: by their header, by known values, or by their shape.
///
/// Judging the shape needs no vocabulary. Under an unknown header, a few different words may be a status, and amounts
/// that only some rows have may be refunds.
///
/// ``ImportAnalysis`` passes each row to `note` in its first pass. `conclude` then makes each such column an
/// ``ImportFilter``.
struct ColumnSurvey {
    /// The most values that the preview lists for one column, and for all columns. A column that exceeds either limit
    /// has its values grouped by their meaning.
    private static let maxValuesOfColumn = 50
    private static let maxValues = 300
    /// The most distinct values of a column that is taken for a status or a type because of its values.
    private static let maxCategories = 12

    private struct Column {
        let index: Int
        let hint: HeaderHint
        /// The distinct cells, up to one more than can be listed.
        var values: Set<String> = []
        var filled = 0
        var warnings: Set<String> = []
        var isNumeric = true
        var nonzero = 0
        var equalsAnAmount = false
        var exceedsAnAmount = false
    }

    private let reader: ImportRowReader
    private var columns: [Column]
    private var rows = 0
    private var hasNegativeAmounts = false
    private var hasShortID = false
    private var hasOnlySerialDates = true

    init(_ reader: ImportRowReader) {
        self.reader = reader
        let layout = reader.layout
        columns = layout.headers.enumerated().compactMap { index, header in
            let hint: HeaderHint =
                switch ImportColumn.allCases.first(where: { layout.columns[$0] == index && !$0.needsPlan }) {
                case nil: HeaderHint(header)
                case .status: .filter(.status)
                case .refunded: .filter(.cancellation)
                case .disputed: .filter(.dispute)
                case .note, .method, .reference, .region: layout.columns[.transactionId] == index ? .irrelevant : .text
                default: .irrelevant
                }
            return hint == .irrelevant ? nil : Column(index: index, hint: hint)
        }
    }

    mutating func note(_ row: CSVRows.Row) {
        guard let cells = row.cells, cells != reader.layout.headers,
            reader.cell(.date, cells).contains(where: \.isNumber)
        else { return }
        rows += 1
        hasOnlySerialDates = hasOnlySerialDates && SpreadsheetNumber.date(reader.cell(.date, cells)) != nil
        let amount = reader.roughAmount(reader.cell(.amount, cells)) ?? 0
        hasNegativeAmounts = hasNegativeAmounts || amount < 0 || !reader.cell(.debit, cells).isEmpty
        hasShortID = hasShortID || (1..<8).contains(reader.cell(.transactionId, cells).utf8.count)
        for index in columns.indices where columns[index].index < cells.count {
            Self.note(cells[columns[index].index], beside: abs(amount), in: &columns[index], reader)
        }
    }

    private static func note(_ cell: String, beside amount: Int64, in column: inout Column, _ reader: ImportRowReader) {
        guard !cell.isEmpty else { return }
        column.filled += 1
        let head = cell.utf8.count > 200 ? "\(importHash(cell))" : cell
        if !column.values.contains(head) {
            if column.values.count <= maxValuesOfColumn { column.values.insert(head) }
            if let word = ImportVocabulary.warning(in: cell.searchWords) { column.warnings.insert(word) }
        }
        guard column.isNumeric, column.hint != .text, !ImportRowReader.blanks.contains(cell.lowercased()) else {
            return
        }
        guard let value = reader.roughAmount(cell).map(abs) else {
            column.isNumeric = false
            return
        }
        guard value > 0 else { return }
        column.nonzero += 1
        column.equalsAnAmount = column.equalsAnAmount || value == amount
        column.exceedsAnAmount = column.exceedsAnAmount || value > amount
    }

    /// Sets the layout's filters, and drops the detected columns whose values do not fit their header.
    func conclude(_ layout: inout ImportLayout) {
        guard var rules = layout.rules else { return }
        if !rules.hasChosenExtraColumns { dropMisreadColumns(&layout) }
        var budget = Self.maxValues
        let deducted = [layout.columns[.refunded], layout.columns[.disputed]]
        rules.filters = columns.compactMap { column in
            guard column.filled > 0, !deducted.contains(column.index), let kind = kind(of: column) else { return nil }
            var filter = ImportFilter(kind, column: column.index)
            let count = kind == .text ? column.warnings.count : column.values.count
            filter.isGrouped = count > min(budget, Self.maxValuesOfColumn) && kind != .amounts && kind != .cancellation
            if !filter.isGrouped { budget -= count }
            return filter
        }
        rules.hasNegativeAmounts = hasNegativeAmounts
        rules.hasSerialDates = hasOnlySerialDates && rows > 0
        if !rules.hasChosenExtraColumns, let index = layout.columns[.transactionId],
            layout.headers[index].searchWords == ["id"],
            hasShortID || !rules.filters.contains(where: { $0.kind == .status || $0.kind == .type })
        {
            // In a spreadsheet, a bare `ID` numbers the rows or the donors.
            layout.columns[.transactionId] = nil
        }
        layout.rules = rules
    }

    private func dropMisreadColumns(_ layout: inout ImportLayout) {
        for column in columns where column.filled > 0 {
            let isFlag = !column.isNumeric || column.values.isSubset(of: ["0", "1"])
            for use in [ImportColumn.refunded, .disputed, .valueReceived]
            where layout.columns[use] == column.index && isFlag {
                layout.columns[use] = nil
            }
            // A column `State` may hold a region or a status.
            if layout.columns[.region] == column.index, kind(of: column) == .status { layout.columns[.region] = nil }
        }
    }

    private func kind(of column: Column) -> ImportFilter.Kind? {
        let values = column.values.sorted().map(\.searchWords)
        if case .filter(let kind) = column.hint { return kind == .text && column.warnings.isEmpty ? nil : kind }
        let layout = reader.layout
        let isFreeText = [ImportColumn.note, .method, .reference].contains { layout.columns[$0] == column.index }
        if !isFreeText, values.count <= Self.maxCategories {
            let words = values.filter { $0.count == 1 }.map { $0[0] }
            let isStatus = words.contains {
                ImportVocabulary.paid.contains($0) || [.unpaid, .returned].contains(ImportVocabulary.meaning(of: [$0]))
            }
            if isStatus { return .status }
            if column.hint == .unknown, let kind = kindByShape(column, values, words) { return kind }
        }
        if column.hint == .unknown, column.isNumeric, (1..<max(1, rows)).contains(column.nonzero),
            !column.exceedsAnAmount, column.equalsAnAmount || isForeign
        {
            return .amounts
        }
        return column.warnings.isEmpty ? nil : .text
    }

    private func kindByShape(_ column: Column, _ values: [[String]], _ words: [String]) -> ImportFilter.Kind? {
        let signs = Set(column.values.map { $0.lowercased() })
        if words.contains(where: ImportVocabulary.outgoing.contains)
            || [["c", "d"], ["h", "s"], ["+", "-"]].contains(signs)
        {
            return .direction
        }
        guard column.values.allSatisfy({ !$0.contains { $0.isNumber || $0 == "@" } }),
            values.allSatisfy({ $0.count <= 5 })
        else { return nil }
        if isForeign || values.contains(where: { ImportVocabulary.meaning(of: $0) == .refund }) { return .type }
        let isFlag = values.allSatisfy { ImportVocabulary.yes.union(ImportVocabulary.no).contains($0.joined()) }
        // A short file may have each of its statuses only once, and a file with one row has only one.
        return !isFlag && (Set(values).count > 1 || rows == 1) ? .type : nil
    }

    /// Whether even the amount's header is unknown. In such a file, a column with an unknown header may be important.
    private var isForeign: Bool {
        reader.layout.columns[.amount].map { ImportColumn.recognizingAny(reader.layout.headers[$0]) == nil } ?? false
    }
}

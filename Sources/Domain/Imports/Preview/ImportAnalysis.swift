import DomainCore
import DomainDonors

/// Reads a file up to three times: for its notation and columns, for the links between its rows, and for the preview.
///
/// It writes nothing. It stops after the first pass if the amount or the date has no column. `books` is nil unless the
/// import is planned, and receives the rows of the last pass.
struct ImportAnalysis {
    /// Calls its argument with the rows that are not blank, in pieces.
    typealias Pass = (([CSVRows.Row]) async throws -> Void) async throws -> Void
    typealias ReadRow = (row: CSVRows.Row, reading: RowClassifier.Reading)

    private(set) var layout: ImportLayout
    private(set) var preview = ImportPreview()
    private(set) var links = ImportLinks()

    init(
        _ layout: ImportLayout,
        in currency: Currency,
        at now: Instant,
        against books: ImportComparison? = nil,
        _ pass: Pass
    ) async throws {
        self.layout = layout
        try await survey(ImportRowReader(layout, in: currency, at: now), pass)
        guard layout.columns[.amount] != nil, layout.columns[.date] != nil else { return }
        let reader = ImportRowReader(self.layout, in: currency, at: now)
        if let rules = self.layout.rules, !rules.reconciles,
            rules.hasNegativeAmounts || !rules.filters.isEmpty || self.layout.columns[.transactionId] != nil
        {
            var classifier = RowClassifier(reader)
            var survey = LinkSurvey()
            try await pass { rows in
                for row in rows {
                    if let reading = classifier.read(row), !rules.paysForTickets(row.line) { survey.note(reading) }
                }
            }
            links = try survey.conclude(rules)
        }
        try await summarize(reader, books, pass)
        if let books { (links.plan, preview.forecast) = try await books.conclude(reader) }
    }

    private mutating func survey(_ reader: ImportRowReader, _ pass: Pass) async throws {
        var notation = NotationSurvey(reader)
        var columns = layout.rules.map { _ in ColumnSurvey(reader) }
        var count = 0
        try await pass { rows in
            count += rows.count
            guard count <= GiftImport.maxRows else {
                throw DomainError.invalid("/file", "too-many-rows", "must have at most 1,000,000 rows")
            }
            if preview.firstRow.isEmpty, let cells = rows.lazy.compactMap(\.cells).first {
                preview.firstRow = cells.prefix(layout.headers.count).map { String($0.unicodeScalars.prefix(40)) }
            }
            for row in rows {
                notation.note(row)
                columns?.note(row)
            }
        }
        preview.questions = notation.conclude(&layout)
        if layout.columns[.date] != nil { columns?.conclude(&layout) }
        if let missing = missingColumns {
            preview.questions.insert(.init(topic: .columns, line: max(1, layout.start.line - 1), value: missing), at: 0)
        }
    }

    /// Describes the required columns that were not found. The donor's name counts as required until staff choose the
    /// columns, because an unknown header is more likely than a file without donors.
    private var missingColumns: String? {
        let statement = StatementColumns(layout)
        let hasDonor =
            [ImportColumn.name, .firstName, .lastName].contains { layout.columns[$0] != nil }
            || statement.isStatement && statement.descriptionIndex ?? statement.partyIndex != nil
        let missing = [
            layout.columns[.amount] == nil ? "the amount" : nil, layout.columns[.date] == nil ? "the date" : nil,
            hasDonor || layout.hasChosenColumns ? nil : "the donor's name",
        ].compactMap(\.self)
        return missing.isEmpty ? nil : missing.joined(separator: ", and which ")
    }

    private mutating func summarize(_ reader: ImportRowReader, _ books: ImportComparison?, _ pass: Pass) async throws {
        var classifier = RowClassifier(reader, links)
        var values: [UInt64: ImportValue] = [:]
        try await pass { rows in
            let read: [ReadRow] = rows.compactMap { row in classifier.read(row).map { (row, $0) } }
            for (row, reading) in read {
                preview.add(reading)
                if let refusal = classifier.refusal(of: row, reading) { preview.add(refusal: refusal) }
                // The survey has not counted the values of rows without a date.
                if row.cells.map({ reader.cell(.date, $0).contains(where: \.isNumber) }) == true {
                    Self.count(reading, in: &values, reader.layout.rules)
                }
            }
            try await books?.compare(read, reader)
        }
        preview.values = values.values.sorted {
            ($0.column ?? .max, $1.count, $0.label, $0.number) < ($1.column ?? .max, $0.count, $1.label, $1.number)
        }
        let open = preview.values.filter(\.needsAnswer)
        guard let line = open.compactMap(\.undecidedLine).min() else { return }
        let labels = open.prefix(3).map { "“\($0.label)”" } + (open.count > 3 ? ["…"] : [])
        preview.questions.append(.init(topic: .values, line: line, value: labels.joined(separator: ", ")))
    }

    private static func count(
        _ reading: RowClassifier.Reading,
        in values: inout [UInt64: ImportValue],
        _ rules: ImportRules?
    ) {
        for value in reading.values {
            var listed = values[value.id] ?? ImportValue(value, choice: rules?.choices[value.id])
            listed.count += 1
            if let payment = reading.payment {
                listed.sum += payment.isNegative ? -payment.entry.amount : payment.entry.amount
                if reading.outcome == .undecided, reading.unknown.contains(where: { $0.id == value.id }) {
                    listed.undecidedLine = listed.undecidedLine ?? reading.line
                }
            }
            values[value.id] = listed
        }
    }
}

import DomainCore

/// Checks the columns that were guessed from their headers against the first rows. ``ImportComparison`` runs it unless
/// staff have chosen the columns, and a misfit becomes the doubt ``ImportDoubt/columns``.
struct ColumnCheck {
    static let sampleRows = 200

    private let reader: ImportRowReader
    private let rows: [[String]]

    private var layout: ImportLayout { reader.layout }

    init(_ reader: ImportRowReader, _ rows: [[String]]) {
        self.reader = reader
        self.rows = rows
    }

    /// Returns a question about the first column whose values do not fit its header.
    ///
    /// - Parameter ownNames: The organization's names. A bank lists both parties of a transfer.
    func misfit(ownNames: [String]) -> String? {
        let own = ownNames.map { PersonName.Comparison(PersonName($0)) }
        let isOwn = { (cell: String) in own.contains(where: PersonName.Comparison(PersonName(cell)).matches) }
        let isNumber = { (cell: String) in cell.count(where: \.isNumber) > cell.count(where: \.isLetter) }
        let isNoDate = { (cell: String) in ImportDate(cell) == nil && layout.rules?.hasSerialDates != true }
        let found = [
            misfit(.name, "your own name", isOwn), misfit(.name, "numbers", isNumber),
            misfit(.lastName, "numbers", isNumber), constantName,
            misfit(.amount, "no amounts") { reader.roughAmount($0) == nil }, misfit(.date, "no dates", isNoDate),
            misfit(.email, "no email addresses") { !$0.contains("@") },
        ]
        return found.compactMap(\.self).first
    }

    private func values(at index: Int) -> [String] {
        rows.compactMap { index < $0.count && !ImportRowReader.blanks.contains($0[index]) ? $0[index] : nil }
    }

    private func misfit(_ column: ImportColumn, _ content: String, _ isWrong: (String) -> Bool) -> String? {
        guard let index = layout.columns[column] else { return nil }
        let cells = values(at: index)
        let wrong = cells.filter(isWrong)
        guard 2 * wrong.count > cells.count else { return nil }
        let example = String(wrong[0].unicodeScalars.prefix(60))
        return "“\(layout.title(ofColumn: index))” holds \(content), such as “\(example)”. Is it the right column?"
    }

    /// Returns a question if all rows have the same name and another column seems to hold the donors. The same name
    /// alone is not suspicious, because the file may list one donor's standing order.
    private var constantName: String? {
        guard let index = layout.columns[.name], Set(values(at: index)).count == 1 else { return nil }
        let other = layout.unusedColumns.first { column in
            let distinct = Set(values(at: column))
            return distinct.count > 1 && 2 * distinct.count(where: Self.looksLikeName) > distinct.count
        }
        return other.map {
            "“\(layout.title(ofColumn: index))” has the same name in every row. "
                + "Does “\(layout.title(ofColumn: $0))” hold the donors?"
        }
    }

    private static func looksLikeName(_ cell: String) -> Bool {
        let words = cell.split(separator: " ")
        return (2...6).contains(words.count) && !cell.contains(where: \.isNumber)
            && [words.first, words.last].allSatisfy { $0?.first?.isUppercase == true }
    }
}

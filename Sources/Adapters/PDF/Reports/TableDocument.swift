/// A titled table of any length, such as a report.
package struct TableDocument: Sendable {
    package struct Column: Sendable {
        let title: String
        /// Whether the cells are aligned right and kept on one line.
        let isFigure: Bool

        package init(_ title: String, isFigure: Bool) {
            self.title = title
            self.isFigure = isFigure
        }
    }

    /// Tables with more columns are printed in landscape.
    private static let portraitColumns = 4

    private let title: String
    private let notes: [String]
    private let columns: [Column]
    private let rows: [[String]]

    /// - Parameters:
    ///   - notes: Lines between the title and the table.
    ///   - rows: One cell per column. All text is treated as user input.
    package init(title: String, notes: [String], columns: [Column], rows: [[String]]) {
        self.title = title
        self.notes = notes
        self.columns = columns
        self.rows = rows
    }

    /// Lays out the table. Render it with ``DocumentRenderer/background``.
    ///
    /// - Parameter madeAt: The time of the data, in milliseconds since 1970.
    package func document(on letterhead: DocumentLetterhead, madeAt: Int64) -> Document {
        var blocks = letterhead.blocks + [.title(DocumentText(written: title)), .space(10)]
        blocks += notes.map { .paragraph(DocumentText(written: $0), TextStyle(9.5, colour: .soft), .left) }
        blocks += [.space(16), .table(table)]
        if rows.isEmpty { blocks += [.space(8), .paragraph("There are no rows.")] }
        var document = Document(
            title: title,
            language: .english,
            author: letterhead.name,
            madeAt: madeAt,
            foot: letterhead.foot,
            parts: [blocks]
        )
        document.isLandscape = columns.count > Self.portraitColumns
        document.numbersSinglePage = true
        document.isLong = true
        return document
    }

    private var table: DocumentTable {
        let cells = rows.map { row in
            DocumentTable.Row(
                zip(row, columns).map { text, column in
                    let content = DocumentText(written: text)
                    return text.isEmpty ? .empty : column.isFigure ? .figure(content) : .text(content)
                }
            )
        }
        let heads = columns.map { DocumentTable.Column(DocumentText(written: $0.title), $0.isFigure ? .figure : .text) }
        var table = DocumentTable(heads, cells, language: .english, isDense: true)
        table.columnGap = 9
        table.spreadsColumns = true
        return table
    }
}

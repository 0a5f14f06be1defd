package import DomainCore
import DomainDonors

extension ImportLayout {
    /// The column that says which of a statement's amounts went out, if they have no sign.
    package struct Direction: Record, Hashable {
        package let column: Int?
        /// The column's values that mean outgoing money, separated by commas. If this is nil, the usual words apply.
        package let marks: String?
        package var unknownFields = UnknownFields()

        package init(column: Int?, marks: String?) {
            self.column = column
            self.marks = marks
        }

        func isOutgoing(_ cells: [String]) -> Bool {
            guard let column, column < cells.count else { return false }
            guard let marks else {
                return ImportFilter(.direction, column: column).value(of: cells[column])?.meaning == .outgoing
            }
            let cell = cells[column].foldedWords
            return marks.split(separator: ",").contains { mark in
                String(mark.drop(while: \.isWhitespace)).foldedWords == cell
            }
        }

        package init(from reader: inout RecordReader) throws(RecordError) {
            column = try reader.number(ifPresent: 1).map { Int(clamping: $0) }
            marks = try reader.text(ifPresent: 2)
        }

        package func write(to writer: inout RecordWriter) {
            writer.number(1, column.map { UInt64($0) })
            writer.text(2, marks)
        }
    }

    /// The chosen column, or else the one that its header or its values suggest.
    package var direction: Direction {
        chosenDirection ?? Direction(column: rules?.filters.first { $0.kind == .direction }?.column, marks: nil)
    }

    /// Returns whether two statements have the same headers and use their columns in the same way.
    package func readsStatement(like other: ImportLayout) -> Bool {
        fingerprint == other.fingerprint && textColumns == other.textColumns && chosenDirection == other.chosenDirection
            && [ImportColumn.date, .amount, .debit].allSatisfy { columns[$0] == other.columns[$0] }
    }
}

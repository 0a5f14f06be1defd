/// A table. The header repeats on each page, text wraps, and amounts align on the decimal separator.
public struct DocumentTable: Sendable {
    public struct Column: Sendable {
        public enum Kind: Hashable, Sendable {
            /// Left-aligned, wrapped as needed.
            case text
            /// Right-aligned, on one line.
            case figure
            /// Money, aligned on the decimal separator.
            case amount
        }

        let title: DocumentText
        let kind: Kind

        public init(_ title: DocumentText, _ kind: Kind = .text) {
            self.title = title
            self.kind = kind
        }
    }

    public enum Cell: Hashable, Sendable {
        case empty
        /// Text with an optional detail in smaller type below.
        case text(DocumentText, more: DocumentText = "")
        case figure(DocumentText)
        case amount(Amount)
    }

    public struct Row: Sendable {
        public enum Kind: Hashable, Sendable {
            /// A regular row.
            case entry
            /// An annotation to the rows above.
            case note
            /// A total of the rows above.
            case sum
        }

        let cells: [Cell]
        let kind: Kind

        /// Creates a row with one cell per column.
        public init(_ cells: [Cell], _ kind: Kind = .entry) {
            self.cells = cells
            self.kind = kind
        }
    }

    let columns: [Column]
    let rows: [Row]
    let language: DocumentLanguage
    let isDense: Bool
    /// The space between columns, in points.
    var columnGap = 18.0
    /// Whether the text columns share spare width evenly, for tables whose main column is not known.
    var spreadsColumns = false

    /// - Parameters:
    ///   - language: Determines the number format.
    ///   - isDense: Whether to use compact rows, for long lists.
    public init(_ columns: [Column], _ rows: [Row], language: DocumentLanguage, isDense: Bool = false) {
        precondition(!columns.isEmpty, "a table must have columns")
        precondition(rows.allSatisfy { $0.cells.count == columns.count }, "a row must have one cell per column")
        self.columns = columns
        self.rows = rows
        self.language = language
        self.isDense = isDense
    }
}

extension DocumentTable {
    func style(of row: Row) -> TextStyle { TextStyle(isDense ? 8.5 : 10.5, isBold: row.kind == .sum) }
}

extension Block {
    public static func table(_ table: DocumentTable) -> Block {
        Block { setter, frame in TableLayout(table, setter, frame).strips }
    }
}

import APIPageFramework
import DomainQueries
import DomainReports

/// The line of a query that has a mistake, split around the wrong word.
struct QueryExcerpt: Sendable {
    let before: String
    /// A blank if the query ends too early.
    let wrong: String
    let after: String

    /// The number of characters shown on each side.
    private static let context = 60

    /// Returns nil if the query is valid.
    init?(ofMistakeIn query: String) {
        let mistake: QueryError
        do {
            _ = try QueryPlan(query)
            return nil
        } catch {
            mistake = error
        }
        let lines = query.unicodeScalars.split(separator: "\n", omittingEmptySubsequences: false)
        guard let line = lines.dropFirst(mistake.line - 1).first else { return nil }
        let rest = line.dropFirst(mistake.column - 1)
        let length = max(
            1,
            rest.prefix { $0.properties.isAlphabetic || "0123456789_:".unicodeScalars.contains($0) }.count
        )
        let start = line.prefix(mistake.column - 1)
        let end = rest.dropFirst(length)
        before = (start.count > Self.context ? "…" : "") + String(String.UnicodeScalarView(start.suffix(Self.context)))
        wrong = rest.isEmpty ? "\u{A0}" : String(String.UnicodeScalarView(rest.prefix(length)))
        after = String(String.UnicodeScalarView(end.prefix(Self.context))) + (end.count > Self.context ? "…" : "")
    }
}

struct QueryPreviewView: Sendable {
    struct Cell: Sendable {
        let text: String
        let isFigure: Bool
        /// Whether it is free text, which wraps.
        let isLong: Bool
    }

    struct Row: Sendable { let cells: [Cell] }

    let summary: String
    let heads: [Cell]
    let lines: [Row]

    init(_ preview: ReportPreview) {
        func cells(_ texts: [String]) -> [Cell] {
            zip(texts, preview.columns).map { text, column in
                Cell(text: text, isFigure: column.type == .integer || column.type == .money, isLong: text.count > 24)
            }
        }
        let count = CountText.of(Int64(preview.rows.count), "row")
        summary = preview.isPartial ? "The first \(count). The report has all of them." : CountText.capital(count) + "."
        heads = cells(preview.columns.map(\.name))
        lines = preview.rows.map { Row(cells: cells($0)) }
    }
}

/// A table in the editor's reference.
struct QueryTableView: Sendable {
    struct Column: Sendable {
        let name: String
        let type: String
        let meaning: String
    }

    let name: String
    let meaning: String
    let columns: [Column]

    static let all = QueryTable.allCases.map { table in
        QueryTableView(
            name: table.rawValue,
            meaning: table.about,
            columns: table.columns.map { Column(name: $0.name, type: $0.type.rawValue, meaning: $0.about) }
        )
    }
}

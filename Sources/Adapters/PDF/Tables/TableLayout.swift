/// Lays out a table as strips: one for the header and one per row.
///
/// Rows are laid out twice, to measure and to draw, so that a table of ten thousand rows does not hold all its glyphs
/// in memory.
struct TableLayout {
    static let headStyle = TextStyle(8.5, isBold: true, colour: .soft)
    /// The space below the column titles.
    private static let headPadding = 5.0
    /// Longer tables tag only rows, because cell tags would dominate the file size.
    private static let taggedRows = 500

    private let table: DocumentTable
    private let setter: Typesetter
    private let frame: Frame
    private let columns: ColumnWidths
    /// The left edge of each column.
    private let offsets: [Double]
    /// The space between a row's text and the rules above and below.
    private let padding: Double
    private let lineHeight: Double

    init(_ table: DocumentTable, _ setter: Typesetter, _ frame: Frame) {
        self.table = table
        self.setter = setter
        self.frame = frame
        padding = table.isDense ? 3 : 7
        lineHeight = setter.set("0", table.style(of: .init([], .sum))).height
        columns = ColumnWidths(table, setter, availableWidth: frame.width)
        var offsets: [Double] = []
        var x = frame.x
        for width in columns.widths {
            offsets.append(x)
            x += width + table.columnGap
        }
        self.offsets = offsets
    }

    var strips: [Strip] {
        let group = StripGroup(.table)
        var head = head
        head.group = group
        group.head = head
        var strips = [head]
        for index in table.rows.indices {
            setter.yield()
            // Keep a total or note with the preceding row.
            let hasSum = index + 1 < table.rows.count && table.rows[index + 1].kind != .entry
            for strip in self.strips(ofRow: index) {
                var strip = strip
                strip.group = group
                strip.keepsWithNext = strip.keepsWithNext || hasSum
                strips.append(strip)
            }
        }
        return strips
    }

    private var head: Strip {
        let texts = zip(table.columns, columns.widths).map { column, width in
            setter.set(column.title, Self.headStyle, width: width, column.kind == .text ? .left : .right)
        }
        let textHeight = texts.reduce(0) { max($0, $1.height) }
        let height = textHeight + Self.headPadding
        return Strip(height: height, keepsWithNext: true) { canvas, y in
            canvas.tagged(.row) {
                for (text, x) in zip(texts, offsets) {
                    canvas.tagged(.headCell) { text.draw(on: canvas, x, y + textHeight - text.height) }
                }
            }
            canvas.rule(frame.x, y + height, frame.width, thickness: 1, .ink)
        }
    }

    // MARK: Rows

    /// A text run in a cell.
    private struct Piece {
        let text: TextLayout
        let x: Double
        /// The offset below the row's top padding.
        let y: Double
    }

    private func strips(ofRow index: Int) -> [Strip] {
        // Figures take one line of known height, so they need no measuring.
        let cells = cells(ofRow: index, hasFigures: columns.isCrowded)
        let height = cells.joined().reduce(lineHeight) { max($0, $1.y + $1.text.height) }
        guard height <= frame.maxStripHeight else { return lines(of: self.cells(ofRow: index), row: index) }
        return [
            Strip(height: height + 2 * padding) { canvas, y in
                canvas.tagged(.row) {
                    for cell in self.cells(ofRow: index) { draw(cell, on: canvas, y + padding) }
                }
                drawRule(below: index, on: canvas, y + height + 2 * padding)
            }
        ]
    }

    /// Splits a tall row into one strip per line.
    private func lines(of cells: [[Piece]], row index: Int) -> [Strip] {
        let lines = cells.map { cell in cell.flatMap { piece in piece.text.lines.map { (piece, $0) } } }
        let count = lines.reduce(0) { max($0, $1.count) }
        return (0..<count).map { number in
            let parts = lines.compactMap { number < $0.count ? $0[number] : nil }
            let isEnd = number == count - 1
            let height = parts.reduce(0) { max($0, $1.1.height) }
            return Strip(
                height: height + (isEnd ? padding : 0),
                space: number == 0 ? padding : 0,
                keepsWithNext: number == 0 || number == count - 2
            ) { canvas, y in
                canvas.tagged(.row) {
                    for (piece, line) in parts {
                        canvas.tagged(.cell) { piece.text.draw(line, on: canvas, piece.x, y) }
                    }
                }
                if isEnd { drawRule(below: index, on: canvas, y + height + padding) }
            }
        }
    }

    private func draw(_ cell: [Piece], on canvas: Canvas, _ y: Double) {
        guard table.rows.count <= Self.taggedRows else {
            for piece in cell { piece.text.draw(on: canvas, piece.x, y + piece.y) }
            return
        }
        canvas.tagged(.cell) {
            // Tag stacked texts as paragraphs, or text extraction would join them into one word.
            let hasParagraphs = cell.contains { $0.y > 0 }
            for piece in cell {
                if hasParagraphs { canvas.begin(.paragraph) }
                piece.text.draw(on: canvas, piece.x, y + piece.y)
                if hasParagraphs { canvas.end(.paragraph) }
            }
        }
    }

    private func drawRule(below index: Int, on canvas: Canvas, _ y: Double) {
        let next = index + 1 < table.rows.count ? table.rows[index + 1] : nil
        if next == nil, table.rows[index].kind != .entry { return }
        let isAboveSum = next?.kind == .sum
        canvas.rule(frame.x, y, frame.width, thickness: isAboveSum ? 0.75 : 0.5, isAboveSum ? .ink : .line)
    }

    // MARK: Cells

    private func cells(ofRow index: Int, hasFigures: Bool = true) -> [[Piece]] {
        let row = table.rows[index]
        let style = table.style(of: row)
        return row.cells.indices.map { column in
            let x = offsets[column]
            let width = columns.widths[column]
            switch row.cells[column] {
            case .empty: return []
            case .text(let content, let more):
                let text = setter.set(content, style, width: width)
                guard !more.isEmpty else { return [Piece(text: text, x: x, y: 0)] }
                let below = setter.set(more, .small, width: width)
                return [Piece(text: text, x: x, y: 0), Piece(text: below, x: x, y: text.height)]
            case .figure where !hasFigures, .amount where !hasFigures: return []
            case .figure(let content):
                return [Piece(text: setter.set(content, style, width: width, .right), x: x, y: 0)]
            case .amount(let amount): return pieces(of: amount, style, column)
            }
        }
    }

    private func pieces(of amount: Amount, _ style: TextStyle, _ column: Int) -> [Piece] {
        let x = offsets[column]
        let width = columns.widths[column]
        guard let parts = columns.amounts[column] else {
            let content = DocumentText(own: amount.text(in: table.language))
            return [Piece(text: setter.set(content, style, width: width, .right), x: x, y: 0)]
        }
        let (whole, fraction) = amount.digits(in: table.language)
        let point = x + width - parts.width + parts.whole
        // The trailing space separates the digits from the currency in copied text.
        let digits = setter.set(DocumentText(own: whole + fraction + "\u{A0}"), style)
        let currency = setter.set(DocumentText(own: amount.currency), style)
        return [
            Piece(text: digits, x: point - setter.width(ofFigure: whole, style), y: 0),
            Piece(text: currency, x: point + parts.fraction + ColumnWidths.AmountParts.gap, y: 0),
        ]
    }
}

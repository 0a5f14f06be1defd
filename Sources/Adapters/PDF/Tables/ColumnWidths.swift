/// Computes the column widths of a table.
struct ColumnWidths {
    /// Text columns are measured on this many rows; longer text in later rows wraps.
    private static let measuredRows = 200
    /// The minimum width of a text column before figures wrap too.
    private static let minTextWidth = 70.0

    /// The widths of the integer part, the fraction and the currency in an amount column.
    struct AmountParts {
        var whole = 0.0
        var fraction = 0.0
        var currency = 0.0

        static let gap = 4.0
        var width: Double { whole + fraction + (currency > 0 ? Self.gap + currency : 0) }
    }

    let widths: [Double]
    /// Whether figures must wrap for lack of space.
    let isCrowded: Bool
    /// Nil for columns without amounts, or if there is no space to align them.
    let amounts: [AmountParts?]

    init(_ table: DocumentTable, _ setter: Typesetter, availableWidth: Double) {
        let availableWidth = availableWidth - table.columnGap * Double(table.columns.count - 1)
        var natural: [Double] = []
        var amounts: [AmountParts?] = []
        for (index, column) in table.columns.enumerated() {
            let title = setter.set(column.title, TableLayout.headStyle).width
            let parts = column.kind == .amount ? Self.amountParts(of: index, table, setter) : nil
            amounts.append(parts)
            natural.append(max(title, parts?.width ?? Self.width(of: index, table, setter)) + 0.5)
        }
        let isText = table.columns.map { $0.kind == .text }
        let fixed = zip(natural, isText).reduce(0) { $0 + ($1.1 ? 0 : $1.0) }
        let texts = isText.count { $0 }
        guard fixed + Self.minTextWidth * Double(texts) <= availableWidth else {
            widths = Self.share(availableWidth, natural)
            self.amounts = amounts.map { _ in nil }
            isCrowded = true
            return
        }
        isCrowded = false
        self.amounts = amounts
        let needs = zip(natural, isText).filter(\.1).map(\.0)
        let spare = table.spreadsColumns ? max(0, availableWidth - fixed - needs.reduce(0, +)) : 0
        var shares = Self.share(availableWidth - fixed, needs.map { $0 + spare / Double(texts) })[...]
        // Without text columns, the first column takes the slack, which pushes the others right.
        if texts == 0 { natural[0] += max(0, availableWidth - fixed) }
        widths = zip(natural, isText).map { $1 ? shares.removeFirst() : $0 }
    }

    /// Distributes the width by max-min fairness. The widest column gets any remainder.
    private static func share(_ availableWidth: Double, _ needs: [Double]) -> [Double] {
        var shares = needs
        var left = availableWidth
        for (done, index) in needs.indices.sorted(by: { (needs[$0], $0) < (needs[$1], $1) }).enumerated() {
            shares[index] = min(needs[index], left / Double(needs.count - done))
            left -= shares[index]
        }
        if let widest = needs.indices.max(by: { needs[$0] < needs[$1] }) { shares[widest] += max(0, left) }
        return shares
    }

    private static func width(of column: Int, _ table: DocumentTable, _ setter: Typesetter) -> Double {
        let rows = table.columns[column].kind == .text ? table.rows.prefix(measuredRows) : table.rows[...]
        return rows.reduce(0) { width, row in
            switch row.cells[column] {
            case .empty: width
            case .text(let text, let more):
                max(
                    width,
                    setter.set(text, table.style(of: row)).width,
                    more.isEmpty ? 0 : setter.set(more, .small).width
                )
            case .figure(let text): max(width, setter.width(ofFigure: text.text, table.style(of: row)))
            case .amount(let amount):
                max(width, setter.width(ofFigure: amount.text(in: table.language), table.style(of: row)))
            }
        }
    }

    private static func amountParts(of column: Int, _ table: DocumentTable, _ setter: Typesetter) -> AmountParts {
        var parts = AmountParts()
        for row in table.rows {
            guard case .amount(let amount) = row.cells[column] else { continue }
            let (whole, fraction) = amount.digits(in: table.language)
            parts.whole = max(parts.whole, setter.width(ofFigure: whole, table.style(of: row)))
            parts.fraction = max(parts.fraction, setter.width(ofFigure: fraction, table.style(of: row)))
            parts.currency = max(parts.currency, setter.width(ofFigure: amount.currency, table.style(of: row)))
        }
        return parts
    }
}

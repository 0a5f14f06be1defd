import DomainCore
import DomainNotifications

/// Finds out how a file writes dates and amounts. A notation is adopted only if other rows prove it.
///
/// `03/04/2026` is day first if some row has `31/12/2026` and none has `12/31/2026`. `1.250` is more than a thousand if
/// some row has `12,50` and none has `12.50`.
struct NotationSurvey {
    private let reader: ImportRowReader
    /// The date orders that can read every date so far.
    private var orders = ImportDate.Order.allCases
    /// For each pair of orders, the first date that they read differently.
    private var disputedDates: [(orders: [ImportDate.Order], line: Int, text: String)] = []
    /// The decimal marks that unambiguous amounts imply. A mark is proven only if it is the only one.
    private var provenMarks: Set<ImportLayout.DecimalMark> = []
    /// The first ambiguous amount with each mark.
    private var disputedAmounts: [(mark: ImportLayout.DecimalMark, line: Int, text: String)] = []

    init(_ reader: ImportRowReader) { self.reader = reader }

    mutating func note(_ row: CSVRows.Row) {
        guard let cells = row.cells else { return }
        if reader.layout.dateOrder == nil { noteDate(reader.cell(.date, cells), row.line) }
        guard reader.layout.decimalMark == nil else { return }
        for column in [ImportColumn.amount, .debit, .refunded, .disputed, .giftPart] {
            let text = reader.cell(column, cells)
            if !text.isEmpty { noteAmount(ImportRowReader.unsigned(text).digits, row.line) }
        }
    }

    private mutating func noteDate(_ text: String, _ line: Int) {
        guard let parsed = ImportDate(text), parsed.needsOrder else { return }
        let readings = ImportDate.Order.allCases.compactMap { order in
            reader.date(parsed, in: order).map { (order, $0) }
        }
        if readings.isEmpty { return }
        orders.removeAll { order in !readings.contains { $0.0 == order } }
        for (a, first) in readings {
            for (b, second) in readings where a.rawValue < b.rawValue && first != second {
                if !disputedDates.contains(where: { $0.orders == [a, b] }) {
                    disputedDates.append(([a, b], line, text))
                }
            }
        }
    }

    private mutating func noteAmount(_ text: String, _ line: Int) {
        let isDigit = { (scalar: Unicode.Scalar) in ("0"..."9").contains(scalar) }
        let scalars = text.searchable.unicodeScalars
        guard let first = scalars.firstIndex(where: isDigit), let last = scalars.lastIndex(where: isDigit) else {
            return
        }
        let marks = scalars[first...last].filter { $0 == "." || $0 == "," }
        let mark: ImportLayout.DecimalMark = marks.last == "," ? .comma : .point
        switch TypedAmount.parse(text, in: reader.currency) {
        case .ambiguous where !disputedAmounts.contains(where: { $0.mark == mark }):
            disputedAmounts.append((mark, line, text))
        case .amount where !marks.isEmpty:
            let isGrouping = marks.count { $0 == marks.last } > 1
            provenMarks.insert(isGrouping == (mark == .point) ? .comma : .point)
        default: break
        }
    }

    /// Adds the proven notations to the layout, and returns the questions that remain.
    func conclude(_ layout: inout ImportLayout) -> [ImportPreview.Question] {
        var questions: [ImportPreview.Question] = []
        // If no order fits all rows, each is possible for a single row.
        let possible = orders.isEmpty ? ImportDate.Order.allCases : orders
        if let disputed = disputedDates.first(where: { $0.orders.allSatisfy(possible.contains) }) {
            let choices = possible.compactMap { order in
                ImportDate(disputed.text).flatMap { reader.date($0, in: order) }
                    .map { ImportPreview.Choice(answer: order.name, meaning: $0.description) }
            }
            questions.append(.init(topic: .dateOrder, line: disputed.line, value: disputed.text, choices: choices))
        } else if !disputedDates.isEmpty || orders.count == 1 && reader.statement.isStatement {
            // Store the proven order, because the bank's next statement may have only ambiguous dates.
            layout.dateOrder = orders.first
        }
        let proven = provenMarks.count == 1 ? provenMarks.first : nil
        // Beside `12.50`, `1.250` is more likely a mistake than 1.25, unless the currency has three decimals.
        if let disputed = disputedAmounts.first(where: {
            proven == nil || $0.mark == proven && reader.currency.exponent < 3
        }) {
            questions.append(
                .init(topic: .decimalMark, line: disputed.line, value: disputed.text, choices: choices(disputed.text))
            )
        } else if !disputedAmounts.isEmpty {
            layout.decimalMark = proven
        }
        return questions
    }

    private func choices(_ amount: String) -> [ImportPreview.Choice] {
        ImportLayout.DecimalMark.allCases.map { mark in
            let value = TypedAmount.parse(
                amount,
                in: reader.currency,
                notation: .known(mark == .point ? .point : .comma)
            ).value
            return .init(
                answer: mark.name,
                meaning: value.map { Money($0, reader.currency).text(in: .english) } ?? "an error"
            )
        }
    }
}

/// Checks what a header suggests against the values below it. `Valuta` is a currency in Dutch, and a date in German.
extension ImportColumn {
    /// Returns the columns that ``detectAll(in:)`` finds, corrected by a sample of rows.
    ///
    /// If most values contradict a guess, the next best header is used. If there is no such header, the guess stays and
    /// ``ColumnCheck`` asks about it. Only a currency column is dropped instead, because the event has a currency.
    static func detectAll(in headers: [String], checking rows: [[String]]) -> [ImportColumn: Int] {
        var headers = headers
        var columns = detectAll(in: headers)
        for column in [Self.currency, .amount, .date, .email] {
            guard let index = columns[column], column.isContradicted(by: rows, at: index) else { continue }
            var others = headers
            others[index] = ""
            let next = detectAll(in: others)
            let isBetter = next[column].map { !column.isContradicted(by: rows, at: $0) } ?? (column == .currency)
            if isBetter {
                headers = others
                columns = next
            }
        }
        return columns
    }

    var holdsAmounts: Bool { [.amount, .debit, .refunded, .disputed, .giftPart, .valueReceived].contains(self) }

    private func isContradicted(by rows: [[String]], at index: Int) -> Bool {
        let cells = rows.filter { index < $0.count }.map { $0[index] }.filter { !ImportRowReader.blanks.contains($0) }
        return 2 * cells.count(where: cannotHold) > cells.count
    }

    private func cannotHold(_ cell: String) -> Bool {
        let isDate = ImportDate(cell) != nil
        switch self {
        // A value date may lack its year. A numeric currency code has three digits.
        case .currency: return isDate || cell.count > 3 && cell.allSatisfy { $0.isNumber || $0.isPunctuation }
        case .amount: return isDate || !cell.contains(where: \.isNumber)
        case .date: return !isDate && SpreadsheetNumber.date(cell) == nil
        case .email: return !cell.contains("@")
        default: return false
        }
    }
}

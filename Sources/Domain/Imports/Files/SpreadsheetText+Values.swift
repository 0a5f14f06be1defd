import DomainCore

extension SpreadsheetText {
    /// Returns whether a cell is empty, or has a text such as `n/a` that stands for an empty cell.
    package static func isBlank(_ cell: String) -> Bool { ImportRowReader.blanks.contains(cell.lowercased()) }

    /// Returns the email address in a cell such as `Ada <ada@example.org>`, or nil if the cell is blank. The address
    /// may be invalid.
    package static func address(in cell: String) -> String? {
        if isBlank(cell) || cell == "NA" { return nil }
        var address = cell
        if address.utf8.last == UInt8(ascii: ">"), let start = address.lastIndex(of: "<") {
            address = String(address[start...].dropFirst().dropLast())
        }
        if address.hasPrefix("mailto:") { address.removeFirst(7) }
        return address
    }

    /// Returns whether a cell begins like the label of a row of totals.
    package static func isTotal(_ cell: String) -> Bool {
        cell.searchWords.prefix(2).contains(where: RowClassifier.totals.contains)
    }
}

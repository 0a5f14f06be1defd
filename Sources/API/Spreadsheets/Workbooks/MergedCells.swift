import APISiteServices

/// Repeats the value of a merged cell in each row that it spans. A sheet stores it only in the first.
///
/// An amount is never repeated: one gift beside two names would be booked twice. A value with a digit counts as an
/// amount, unless its column's header is known to name something else.
struct MergedCells {
    private static let maxRanges = 1 << 20

    /// Rows and columns count from 0.
    private var ranges: [(column: Int, rows: ClosedRange<Int>)] = []

    /// - Parameter reference: A range such as `A2:A4`.
    mutating func add(_ reference: String) throws {
        let rows = reference.split(separator: ":").compactMap { Int($0.drop(while: \.isLetter)) }
        let column = SheetText.column(of: reference)
        guard rows.count == 2, rows[0] > 0, rows[0] < rows[1], 1...ImportLayout.maxColumns ~= column else { return }
        guard ranges.count < Self.maxRanges else { throw DomainError.unreadableWorkbook }
        ranges.append((column - 1, (rows[0] - 1)...(rows[1] - 1)))
    }

    /// - Parameter csv: Has one line for each row of the sheet. Empty lines stay empty.
    func fill(_ csv: [UInt8], listing content: SheetContent, limitBytes: Int) throws -> [UInt8] {
        if ranges.isEmpty { return csv }
        let descriptive = content.columnsWithoutAmounts(csv)
        var waiting = ranges.sorted { $0.rows.lowerBound < $1.rows.lowerBound }[...]
        var open: [Int: (lastRow: Int, value: ArraySlice<UInt8>)] = [:]
        var filled: [UInt8] = []
        for (row, line) in csv.split(separator: 10, omittingEmptySubsequences: false).dropLast().enumerated() {
            var cells = Self.cells(of: line)
            while let range = waiting.first, range.rows.lowerBound == row {
                waiting.removeFirst()
                guard range.column < cells.count else { continue }
                let value = cells[range.column]
                if descriptive.contains(range.column) || !value.contains(where: { (48...57).contains($0) }) {
                    open[range.column] = (range.rows.upperBound, value)
                }
            }
            for column in cells.indices where cells[column].isEmpty && !line.isEmpty {
                if let merged = open[column], row <= merged.lastRow { cells[column] = merged.value }
            }
            filled += cells.joined(separator: [UInt8(ascii: ",")])
            filled.append(10)
            guard filled.count <= limitBytes else {
                throw DomainError.largeWorkbook(unpackingTo: Workbook.maxTextBytes)
            }
        }
        return filled
    }

    /// The cells keep their quotes.
    private static func cells(of line: ArraySlice<UInt8>) -> [ArraySlice<UInt8>] {
        var isQuoted = false
        return line.split(omittingEmptySubsequences: false) { byte in
            if byte == UInt8(ascii: "\"") { isQuoted.toggle() }
            return byte == UInt8(ascii: ",") && !isQuoted
        }
    }
}

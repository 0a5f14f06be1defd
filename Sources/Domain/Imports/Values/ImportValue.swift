package import DomainCore
import DomainDonors

/// A line of the preview with a tick box: the rows that have one value in one column. Staff tick it to include those
/// rows. ``RowClassifier`` may still leave a row out because of its other values.
package struct ImportValue: Record, Hashable {
    /// The ``ImportFilter/Value/id``, under which ``ImportRules/choices`` stores the answer.
    let number: UInt64
    /// The index of the column. Nil for a doubt about whole rows, such as those that look like totals.
    package let column: Int?
    package let label: String
    /// The number of rows that have the value.
    package internal(set) var count = 0
    /// The signed sum of the amounts that can be read.
    package internal(set) var sum: Int64 = 0
    /// Whether the rows are included if staff make no choice. Nil for an unknown value.
    let isIncludedByDefault: Bool?
    /// Nil for an unknown value without an answer.
    package let isIncluded: Bool?
    /// Whether including the rows deducts them from their gifts.
    package let isRefund: Bool
    /// The first line that depends on an answer. An unknown value has none if other values leave out all its rows.
    var undecidedLine: Int?
    package var unknownFields = UnknownFields()

    package var id: String { String(number, radix: 36) }
    package var needsAnswer: Bool { undecidedLine != nil }

    init(_ value: ImportFilter.Value, choice: Bool?) {
        number = value.id
        column = value.column
        label = value.label
        isIncludedByDefault =
            value.meaning == .unknown ? nil : [.gift, .partlyReturned, .refund].contains(value.meaning)
        isIncluded = choice ?? isIncludedByDefault
        isRefund = value.meaning == .refund || value.id == ImportFilter.Value.possibleRefund.id
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        number = try reader.number(1)
        column = try reader.number(ifPresent: 2).map { Int(clamping: $0) }
        label = try reader.text(3)
        count = try reader.tally(4)
        sum = try reader.signed(5)
        isIncludedByDefault = try reader.flag(ifPresent: 6)
        isIncluded = try reader.flag(ifPresent: 7)
        isRefund = try reader.flag(8)
        undecidedLine = try reader.number(ifPresent: 9).map { Int(clamping: $0) }
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, number)
        writer.number(2, column.map { UInt64($0) })
        writer.text(3, label)
        writer.tally(4, count)
        writer.signed(5, sum)
        writer.flag(6, isIncludedByDefault)
        writer.flag(7, isIncluded)
        writer.flag(8, isRefund)
        writer.number(9, undecidedLine.map { UInt64($0) })
    }
}

/// The doubts about whole rows.
extension ImportFilter.Value {
    static let total = Self("Totals", .other)
    static let possibleTotal = Self("Rows that may be totals or balances", .unknown)
    static let payout = Self("Money from a payment service, which may be a payout of other gifts", .unknown)
    static let repeatedID = Self("Rows that repeat the transaction id of an earlier row", .unknown)
    static let possibleRefund = Self("Money that went out to a donor, which may be a refund", .unknown)
}

package import DomainCore
import DomainDonors

/// The figures of an ``ImportPlan``, for the preview.
package struct ImportForecast: Record, Hashable {
    /// A value of the column of funds.
    package struct Fund: Record, Hashable {
        static let maxCount = 100

        let number: UInt64
        package let label: String
        package internal(set) var count = 0
        package internal(set) var sum: Int64 = 0
        /// The cause that has the fund's name.
        package internal(set) var suggestion: EventID?
        package var unknownFields = UnknownFields()

        package var id: String { String(number, radix: 36) }

        static func number(of cell: String) -> UInt64 { importHash(cell.foldedWords) }

        init(_ cell: String) {
            number = Self.number(of: cell)
            label = String(cell.unicodeScalars.prefix(80))
        }

        package init(from reader: inout RecordReader) throws(RecordError) {
            number = try reader.number(1)
            label = try reader.text(2)
            count = try reader.tally(3)
            sum = try reader.signed(4)
            suggestion = try reader.id(ifPresent: 5)
        }

        package func write(to writer: inout RecordWriter) {
            writer.number(1, number)
            writer.text(2, label)
            writer.tally(3, count)
            writer.signed(4, sum)
            writer.id(5, suggestion)
        }
    }

    /// The number of rows with each ``ImportStanding``. ``known`` includes ``ownCharges`` and ``refunding``.
    package internal(set) var new = 0
    package internal(set) var probablyKnown = 0
    package internal(set) var replacing = 0
    package internal(set) var known = 0
    /// The rows for payments that this site has charged itself.
    package internal(set) var ownCharges = 0
    /// The known rows that add a refund to their gift.
    package internal(set) var refunding = 0
    /// The new rows that pay an invoice or a promise, or may do so.
    package internal(set) var payments = 0
    /// The number of gifts that the import would add, not counting replacements, and their sum after
    /// refunds. A row that may be recorded money or a payment counts as a gift until staff answer otherwise.
    package internal(set) var bookable = 0
    package internal(set) var bookableSum: Int64 = 0
    /// The days from the first to the last row that is not known.
    package internal(set) var days: ClosedRange<CalendarDate>?
    package internal(set) var funds: [Fund] = []
    /// For each kind of doubt, the number of rows, funds or columns that lack an answer.
    package internal(set) var open: [ImportDoubt: Int] = [:]
    /// The rows that have a question, answered or not.
    package internal(set) var questioned = 0
    /// Says which guessed column does not fit its values.
    var misfit: String?
    /// The version of the organization's ``ContactBook`` when the comparison began.
    var bookVersion: UInt64 = 0
    /// The ``StatementColumns/accountID(in:)`` of a statement whose lines all name the same account.
    var account: UInt64?
    /// The days from a statement's first line to its last, including the lines that are known or left out.
    var statementDays: ClosedRange<CalendarDate>?
    package var unknownFields = UnknownFields()

    init() {}

    package var openDoubts: [ImportDoubt] { ImportDoubt.allCases.filter { open[$0] != nil } }

    package func text(of doubt: ImportDoubt) -> String {
        let rows = open[doubt] == 1 ? "1 row" : "\(open[doubt, default: 0]) rows"
        return switch doubt {
        case .columns: misfit ?? "A column did not fit its values."
        case .funds: "The file names funds. Which cause gets each of them?"
        case .probablyKnown: "Probably in the books already, as a gift, a payment or a deposit: \(rows)."
        case .replacing: "Would void a gift that an earlier import has booked: \(rows)."
        case .refund: "Money that went out to a donor, which may or may not be a refund: \(rows)."
        case .giftAid: "Money from HMRC, which may be the payment of a Gift Aid claim: \(rows)."
        case .bank: "Is this file a statement of your organization's bank account?"
        case .payment: "May pay an invoice or a promise: \(rows)."
        case .donor: "From a payer whose donor is not known yet: \(rows)."
        case .secondPayment: "Equal to an imported line, but possibly a second payment: \(rows)."
        case .size: "Too many rows repeat each other, or resemble or change earlier gifts. Divide the file."
        }
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        new = try reader.tally(1)
        probablyKnown = try reader.tally(2)
        replacing = try reader.tally(3)
        known = try reader.tally(4)
        ownCharges = try reader.tally(5)
        refunding = try reader.tally(6)
        bookable = try reader.tally(7)
        bookableSum = try reader.signed(8)
        days = Self.days(between: try reader.numbers(9))
        funds = try reader.records(10)
        for number in try reader.numbers(11) {
            guard let doubt = ImportDoubt(rawValue: number & 0xFF) else { throw RecordError("field 11 is no doubt") }
            open[doubt] = Int(number >> 8)
        }
        questioned = try reader.tally(12)
        misfit = try reader.text(ifPresent: 13)
        bookVersion = try reader.number(14)
        payments = try reader.tally(15)
        account = try reader.number(ifPresent: 16)
        statementDays = Self.days(between: try reader.numbers(17))
    }

    private static func days(between ends: [UInt64]) -> ClosedRange<CalendarDate>? {
        let dates = ends.map { CalendarDate(daysSince1970: Int(min($0, 2_000_000))) }
        guard let first = dates.min(), let last = dates.max() else { return nil }
        return first...last
    }

    private static func ends(of days: ClosedRange<CalendarDate>?) -> [UInt64] {
        days.map { [$0.lowerBound, $0.upperBound].map { UInt64($0.daysSince1970) } } ?? []
    }

    package func write(to writer: inout RecordWriter) {
        for (field, count) in zip(1..., [new, probablyKnown, replacing, known, ownCharges, refunding, bookable]) {
            writer.tally(field, count)
        }
        writer.signed(8, bookableSum)
        writer.numbers(9, Self.ends(of: days))
        writer.records(10, funds)
        writer.numbers(11, open.map { UInt64($1) << 8 | $0.rawValue }.sorted())
        writer.tally(12, questioned)
        writer.text(13, misfit)
        writer.number(14, bookVersion)
        writer.tally(15, payments)
        writer.number(16, account)
        writer.numbers(17, Self.ends(of: statementDays))
    }
}

extension GiftImport {
    /// The cause that the organizer has chosen for a fund.
    package func cause(of fund: ImportForecast.Fund) -> EventID? { layout?.rules?.funds[fund.number] }

    /// All causes that may get gifts, the import's own first.
    package var causes: [EventID] {
        let chosen = layout?.columns[.fund] == nil ? [] : Set(layout?.rules?.funds.map(\.value) ?? [])
        return [event] + chosen.subtracting([event]).sorted()
    }
}

import DomainCore
import FuzzSupport

@testable import DomainDonors
@testable import DomainImports

/// Whatever a file holds, a gift is positive after its refunds, has no unknown value, and has a day that can be stored.
enum FuzzImportRows: FuzzTarget {
    static func seeds() -> [[UInt8]] {
        [
            """
            Date (UTC),Name,Amount,Type,Status,Transaction ID,Reference Txn ID,Refund Amount,City,X
            2026-01-01 02:30,A,100,Donation,Paid,T1,,5,Town,C
            01/22/2026 9:15 PM +05:30,A,(60.00),Refund,Paid,T2,T1,,,D
            1970-01-02T00:00Z,Total,"1.250,00",Ticket,Hylätty,T1,,,,C
            """
        ].map { Array($0.utf8) }
    }

    static func run(_ bytes: [UInt8]) throws {
        let now = Instant(milliseconds: 1_800_000_000_000)
        guard let currency = Currency("EUR"),
            var layout = try? ImportLayout(
                detectingIn: bytes,
                isWhole: true,
                rules: ImportRules(timeZone: "America/New_York", isPlanned: true)
            )
        else { return }
        var text = CSVRows(delimiter: layout.delimiter, encoding: layout.encoding, at: layout.start)
        text.append(bytes.dropFirst(layout.start.offset), isLast: true)
        let rows = Array(AnyIterator { text.next() })
        var columns = ColumnSurvey(ImportRowReader(layout, in: currency, at: now))
        for row in rows { columns.note(row) }
        columns.conclude(&layout)
        let reader = ImportRowReader(layout, in: currency, at: now)
        var classifier = RowClassifier(reader)
        var survey = LinkSurvey()
        for reading in rows.compactMap({ classifier.read($0) }) { survey.note(reading) }
        guard let rules = layout.rules, let links = try? survey.conclude(rules) else { return }
        classifier = RowClassifier(reader, links)
        for reading in rows.compactMap({ classifier.read($0) }) where reading.outcome == .gift {
            guard let payment = reading.payment else { throw Finding("a gift has no payment") }
            try require(!payment.isNegative && payment.entry.amount > reading.deducted, "a gift is not positive")
            try require(reading.unknown.isEmpty, "a gift has an unknown value")
            try require(payment.entry.date.year >= 1970, "a gift is before 1970")
        }
    }
}

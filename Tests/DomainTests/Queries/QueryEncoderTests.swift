import Domain
import KVStore
import TestAssertions
import Testing

@testable import DomainQueries

@Suite struct QueryEncoderTests {
    private func encode(_ rows: [[QueryValue]], as format: QueryEncoder.Format) -> String {
        let formatter = QueryFormatter(NamedTimeZone(storedOrUTC: "America/New_York"))
        let columns = [QueryColumn(name: "sum(amount)", type: .money)]
        let encoder = QueryEncoder(format, columns: columns, at: Timestamp(7), formatter: formatter)
        let batches = encoder.encode([], after: 0) + rows.indices.flatMap { encoder.encode([rows[$0]], after: $0) }
        return String(decoding: encoder.header() + batches + encoder.footer(), as: UTF8.self)
    }

    private let values: [QueryValue] = [
        .money(Money(-5, QueryFixture.usd)), .money(Money(1_250, QueryFixture.yen)),
        .money(Money(.min, Currency("KWD") ?? QueryFixture.usd)), .integer(-3), .null, .boolean(true),
        .time(Instant(milliseconds: 1_009)),
    ]

    @Test func csvHasDecimalsAndLocalTimes() {
        expectEqual(
            encode([values, [.null]], as: .csv),
            "\u{FEFF}sum(amount)\r\n-0.05,1250,-9223372036854775.808,-3,,true,1969-12-31 19:00:01\r\n\"\"\r\n"
        )
    }

    @Test(arguments: [
        ("Jörg", "Jörg"), ("a=b", "a=b"), ("=1+1", "'=1+1"), ("+49 30", "'+49 30"), ("-5", "'-5"), ("@x", "'@x"),
        ("\0=1", "'\0=1"), ("\t=1", "\"'\t=1\""), ("\r=1", "\"'\r=1\""), ("\n=1", "\"'\n=1\""),
        ("=\u{301}1", "'=\u{301}1"), ("a,b", "\"a,b\""), ("a;=1", "\"a;=1\""), (#"=A("x")"#, #""'=A(""x"")""#),
    ])
    func csvQuotesTextAndDefusesFormulas(text: String, field: String) {
        expectEqual(encode([[.text(text), .null]], as: .csv), "\u{FEFF}sum(amount)\r\n\(field),\r\n")
    }

    @Test func jsonHasMinorUnitsAndUTC() {
        expectEqual(
            encode([values, [.text("=\"ü\"\\\n\t\u{1F}")]], as: .json),
            #"{"at":"7","columns":[{"name":"sum(amount)","type":"money"}],"rows":["#
                + #"[-5,1250,-9223372036854775808,-3,null,true,"1970-01-01T00:00:01.009Z"],["=\"ü\"\\\n\u0009\u001f"]]}"#
        )
    }
}

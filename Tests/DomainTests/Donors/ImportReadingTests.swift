import Domain
import Raft
import TestAssertions
import Testing

@testable import DomainImports

/// What reading a file gives for one row, or a question about the whole file.
enum ReadOutcome: Equatable {
    /// The amount is in cents, after refunds.
    case gift(name: String?, email: String? = nil, amount: Int64, date: String = "2025-03-04")
    case error(line: Int)
    case question(String)
    case undecidedWithoutAQuestion
}

@Suite struct ImportReadingTests {
    private static let sample = """
        Name,Email,Amount,Date
        Zoë O’Neil,zoe@example.org,1250.00,2025-12-31
        Ada Lovelace,ada@example.org,12.50,2025-03-04

        """
    private static let gifts: [ReadOutcome] = [
        .gift(name: "Zoë O’Neil", email: "zoe@example.org", amount: 125_000, date: "2025-12-31"),
        .gift(name: "Ada Lovelace", email: "ada@example.org", amount: 1_250, date: "2025-03-04"),
    ]

    /// Returns the gifts and errors, or else the questions. The bytes arrive in pieces of `size`.
    static func read(
        _ file: some Sequence<UInt8>,
        size: Int = 7,
        as encoding: LegacyEncoding? = nil
    ) async throws -> [ReadOutcome] {
        let raw = Array(file)
        let currency = try require(Currency("EUR"))
        let now = try require(Instant(rfc3339: "2027-01-15T00:00:00Z"))
        var text = SpreadsheetText()
        var bytes = try stride(from: 0, to: raw.count, by: size).flatMap {
            try text.convert(Array(raw[$0...].prefix(size)), isLast: false)
        }
        bytes += try text.convert([], isLast: true)
        let layout = try ImportLayout(
            detectingIn: bytes,
            isWhole: true,
            as: encoding,
            rules: ImportRules(timeZone: "America/New_York", isPlanned: true)
        )
        var reader = CSVRows(delimiter: layout.delimiter, encoding: layout.encoding, at: layout.start)
        reader.append(bytes.dropFirst(layout.start.offset), isLast: true)
        let rows = Array(AnyIterator { reader.next() })
        let analysis = try await ImportAnalysis(layout, in: currency, at: now) { visit in
            try await visit(rows.filter { !$0.isBlank })
        }
        guard analysis.preview.questions.isEmpty else {
            return analysis.preview.questions.map { .question($0.topic.name) }
        }
        var classifier = RowClassifier(ImportRowReader(analysis.layout, in: currency, at: now), analysis.links)
        return rows.compactMap { classifier.read($0) }.compactMap { row -> ReadOutcome? in
            switch row.outcome {
            case .gift:
                row.payment.map(\.entry).map {
                    .gift(
                        name: $0.donor?.name,
                        email: $0.donor?.email,
                        amount: $0.amount - row.deducted,
                        date: "\($0.date)"
                    )
                }
            case .error(let error): .error(line: error.line)
            case .undecided: .undecidedWithoutAQuestion
            case .leftOut: nil
            }
        }
    }

    /// The bytes are written out, so that the test does not depend on `iconv`.
    @Test func eachEncodingGivesItsLetters() async throws {
        let cases: [(LegacyEncoding, [UInt8], String)] = [
            (.western, [0xC8, 0xF1, 0xBA, 0xF8, 0x80], "Èñºø€"), (.centralEuropean, [0xA3, 0xF8, 0x9D], "Łřť"),
            (.latin9, [0xBD, 0xA6], "œŠ"), (.macRoman, [0x91, 0x9F], "ëü"), (.dos, [0x81, 0x82], "üé"),
            (.baltic, [0xE0, 0xF0], "ąš"), (.turkish, [0xF0, 0xFD], "ğı"), (.cyrillic, [0xDF, 0xED], "Ян"),
            (.greek, [0xC6, 0xF9], "Ζω"), (.hebrew, [0xE3, 0xEF], "דן"), (.arabic, [0xDA, 0xE1], "عل"),
        ]
        expectEqual(cases.map(\.0), LegacyEncoding.allCases)
        for (encoding, bytes, letters) in cases {
            let file = Array("Name;Amount;Date\nA".utf8) + bytes + Array("a;5;2025-03-04\n".utf8)
            try await expectEqual(Self.read(file, as: encoding), [.gift(name: "A\(letters)a", amount: 500)])
        }
    }

    @Test func aStatusThatOccursOnceIsAskedAbout() async throws {
        for header in ["Stage", "Pipeline"] {
            for rows in ["Ada,5,2025-03-04,Won\nBo,6,2025-03-04,Lost", "Bo,6,2025-03-04,Lost"] {
                try await expectEqual(Self.read("Name,Amount,Date,\(header)\n\(rows)".utf8), [.question("values")])
            }
        }
    }

    @Test(arguments: [
        "Buchungstag;Valuta;Name;Betrag\n14.03.2025;15.03.2025;Ada;5,00",
        "Buchungstag;Valuta;Name;Betrag\n14.03.2025;15.03.;Ada;5,00",
        "Date;Value;Name;Credit\n14.03.2025;15.03.2025;Ada;5,00",
        "Day;Booking date;Name;Amount\nFriday;14.03.2025;Ada;5,00",
    ])
    func aGuessThatTheValuesContradictIsCorrected(file: String) async throws {
        try await expectEqual(Self.read(file.utf8), [.gift(name: "Ada", amount: 500, date: "2025-03-14")])
    }

    @Test(arguments: ["EUR", "978", "€"]) func theOwnCurrencyUnderValutaIsAccepted(currency: String) async throws {
        let file = "Datum;Valuta;Naam;Bedrag\n14.03.2025;\(currency);Ada;5"
        try await expectEqual(Self.read(file.utf8), [.gift(name: "Ada", amount: 500, date: "2025-03-14")])
    }

    @Test(arguments: ["USD", "840", "$", "036", "000", "840 €"])
    func anotherCurrencyUnderValutaIsAnError(currency: String) async throws {
        try await expectEqual(
            Self.read("Datum;Valuta;Naam;Bedrag\n14.03.2025;\(currency);Ada;5".utf8),
            [.error(line: 2)]
        )
    }

    private static func changed(_ pairs: KeyValuePairs<String, String>) -> String {
        pairs.reduce(sample) { $0.replacing($1.key, with: $1.value) }
    }

    @Test(arguments: [
        sample, changed([",": ";"]), changed([",": "\t"]), changed(["\n": "\r\n"]), changed(["\n": "\r"]),
        "\u{FEFF}" + sample, "Gifts of 2025,,,\nExported on,2026-01-05\n\n" + sample, changed(["\n": "\n\n,,,\n"]),
        "sep=;\n" + changed([",": ";", "1250.00": "1.250,00", "12.50": "12,50"]), changed([",": " , "]),
        changed(["1250.00": "\"€1,250.00\"", "12.50": "\"12,50 EUR\""]),
        changed(["Ada L": "\"Ada\nL", "lace": "lace\""]),
        changed(["2025-12-31": "31.12.2025", "2025-03-04": "04.03.2025"]),
        changed(["2025-12-31": "12/31/25 11:59 PM", "2025-03-04": "3/4/25"]),
        changed(["2025-12-31": "31. Dezember 2025", "2025-03-04": "\"Tue, Mar 4th, 2025\""]),
        changed(["2025-12-31": "2025-12-31T23:00:00-05:00", "2025-03-04": "20250304"]),
        changed(["Name,Email,Amount,Date": "donor_name,E-Mail,Betrag (EUR),DONATION DATE"]),
        changed(["Name": "Vorname,Name", "Zoë ": "Zoë,", "Ada ": "Ada,"]),
        changed(["Ada L": "Name,Email,Amount,Date\nAda L"]),
        changed(["1250.00": "1.25000E+03", "12.50": "\"1,25e1\""]),
        changed(["Date": "Date (UTC)", "2025-12-31": "46023.125", "2025-03-04": "45720"]),
    ])
    func ordinaryVariantsGiveTheSameGifts(file: String) async throws {
        try await expectEqual(Self.read(file.utf8), Self.gifts)
    }

    @Test func encodingsGiveTheSameGifts() async throws {
        let windows = Self.sample.unicodeScalars.map { $0 == "’" ? 0x92 : UInt8($0.value) }
        try await expectEqual(Self.read(windows), Self.gifts)
        let marked = ("\u{FEFF}" + Self.sample).utf16
        let littleEndian = marked.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
        try await expectEqual(Self.read(littleEndian), Self.gifts)
        try await expectEqual(Self.read(marked.flatMap { [UInt8($0 >> 8), UInt8($0 & 255)] }), Self.gifts)
        // UTF-16 without its mark, with half a character, and with half a surrogate pair.
        for refused in [Array(littleEndian.dropFirst(2)), littleEndian + [65], littleEndian + [0, 0xDC]] {
            expectNil(try? await Self.read(refused))
        }
    }

    @Test func ambiguousValuesRequireAChoice() async throws {
        let cases: [(KeyValuePairs<String, String>, String)] = [
            (["2025-03-04": "03/04/2025"], "dateOrder"), (["2025-03-04": "25/03/04"], "dateOrder"),
            (["2025-12-31": "31/12/2025,\nA,,1,12/31/2025", "2025-03-04": "03/04/2025"], "dateOrder"),
            (["1250.00": "1.250", "12.50": "12"], "decimalMark"), (["1250.00": "1.250"], "decimalMark"),
        ]
        for (changes, question) in cases {
            try await expectEqual(Self.read(Self.changed(changes).utf8), [.question(question)])
        }
    }

    @Test(arguments: [
        "A,,1,250.00,2025-01-01", "A,,$5,2025-01-01", "A,,-5,2025-01-01", "A,,0,2025-01-01", "A,,5,2025-02-29",
        "A,,5,2030-01-01", "A,,5,45658", ",a@@b,5,2025-01-01", "Total,,1262.50,", "\"A,,5,2025-01-01",
        "A,,1.23E+05,2025-01-01",
    ])
    func aBadRowSpoilsOnlyItself(row: String) async throws {
        let file = Self.changed(["Ada L": row + "\nAda L"])
        try await expectEqual(Self.read(file.utf8), [Self.gifts[0], .error(line: 3), Self.gifts[1]])
    }

    @Test func rowsDoNotDependOnHowTheFileIsDividedOrResumed() {
        let bytes = Array(
            String(repeating: "a,\"b\r\n\"\"c\"," + String(repeating: "d", count: 999) + "\r\n", count: 100).utf8
        )
        var reader = CSVRows(delimiter: 44)
        var rows: [CSVRows.Row] = []
        while reader.endOffset < bytes.count {
            reader.append(bytes[reader.endOffset...].prefix(70_001), isLast: reader.endOffset + 70_001 >= bytes.count)
            while let row = reader.next() { rows.append(row) }
            if !reader.isComplete { reader = CSVRows(delimiter: 44, at: reader.position) }
        }
        expectEqual(rows.map(\.line), Array(stride(from: 1, to: 200, by: 2)))
        expectAll(rows) { $0.cells?.prefix(2) == ["a", "b \"c"] }
    }

    @Test func damagedFilesAreReadOrRefused() async {
        var random = SeededGenerator(seed: 1)
        let pieces = Array("\",;\t\r\n/.-:'= 0139Z".utf8) + [0, 0xFF, 0xFE, 0xC3]
        for _ in 0..<300 {
            var bytes = Array(Self.sample.utf8)
            for _ in 0..<Int.random(in: 1...12, using: &random) {
                bytes[Int.random(in: bytes.indices, using: &random)] =
                    pieces[Int.random(in: pieces.indices, using: &random)]
            }
            let result = try? await Self.read(bytes)
            expectEqual(result, (try? await Self.read(bytes, size: 1_000)))
            expect(result?.contains(.undecidedWithoutAQuestion) != true)
        }
    }
}

import CQREncode
import TestAssertions
import Testing

@testable import PDF

@Suite struct TicketTests {
    private static func pattern(_ text: String) throws -> SquarePattern {
        let bytes = Array(text.utf8)
        let code = try require(QRcode_encodeData(Int32(bytes.count), bytes, 0, QR_ECLEVEL_M))
        defer { QRcode_free(code) }
        let width = Int(code.pointee.width)
        let squares = UnsafeBufferPointer(start: code.pointee.data, count: width * width)
        return SquarePattern(squares.map { $0 & 1 == 1 }, rowLength: width)
    }

    private static func ticket(
        _ code: TicketDocument.Code,
        event: String = "A long table",
        holder: String? = "Ada"
    ) -> TicketDocument {
        TicketDocument(
            letterhead: .init(name: "Gala", site: "https://gala.example"),
            number: "7288104420917251",
            event: event,
            organization: "River Homes",
            starts: 1_812_819_600_000,
            ends: 1_812_834_000_000,
            timeZone: "Europe/Berlin",
            place: "The old nursery, 4 Mill Lane",
            type: "Place at the table",
            price: Amount(1_200, decimals: 2, currency: "USD"),
            holder: holder,
            madeAt: 0,
            code: code
        )
    }

    /// Uses codes of realistic length, and low-resolution images like those of cheap scanners.
    @Test func aScannerReadsEachPagesCode() throws {
        let codes = ["A", "B"].map { String(repeating: $0 + "-x_9", count: 28).prefix(111) }.map(String.init)
        let tickets = try codes.map { Self.ticket(.valid(try Self.pattern($0))) }
        for size in PaperSize.allCases {
            let printed = try TicketDocument.document(tickets, in: .english, size).print()
            expectEqual(printed.pages, 2)
            try Reader.read(printed.bytes) { reader in
                for (place, code) in codes.enumerated() {
                    let found = try reader.code(onPage: place + 1)
                    expectEqual(found, code + "\n")
                }
            }
        }
    }

    @Test func aTicketShowsTheTimeInTheEventsTimeZone() throws {
        let ticket = Self.ticket(.valid(try Self.pattern("code")))
        try Reader.read(TicketDocument.document([ticket], in: .english).print().bytes) { reader in
            let text = try reader.text().replacing("\u{A0}", with: " ")
            for words in [
                "A long table", "River Homes", "Saturday 12 June 2027", "7 pm – 11 pm (time in Berlin)", "4 Mill Lane",
                "Place at the table", "12.00 USD", "Ada", "7288 1044 2091 7251", "It admits one person",
            ] {
                expectContains(text, words, "\(words)")
            }
        }
    }

    @Test func anInvalidTicketHasNoCode() throws {
        for (code, reason) in [
            (TicketDocument.Code.used, "was used"), (.cancelled, "was cancelled"),
            (.suspended, "is disputed"),
        ] {
            try Reader.read(TicketDocument.document([Self.ticket(code)], in: .english).print().bytes) { reader in
                let text = try reader.text()
                let found = try reader.code(onPage: 1)
                expect(text.contains(reason), "\(text)")
                expectEmpty(found)
            }
        }
    }

    /// With any name, the ticket fits on its page and the code stays readable.
    @Test(arguments: ReceiptTests.names + [String(repeating: "W", count: 200), String(repeating: "字", count: 200)])
    func namesDoNotCoverTheCode(name: String) throws {
        let printed = try TicketDocument.document(
            [Self.ticket(.valid(try Self.pattern("code")), event: name, holder: name)],
            in: .english
        ).print()
        expectEqual(printed.pages, 1)
        expectEmpty(printed.missing)
        try Reader.read(printed.bytes) { reader in
            let found = try reader.code(onPage: 1)
            expectEqual(found, "code\n")
        }
    }
}

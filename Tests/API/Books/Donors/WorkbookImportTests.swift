import Domain
import TestAssertions
import Testing
import XMLReading

@testable import APISpreadsheets
@testable import APITestSupport

@Suite struct WorkbookImportTests {
    private typealias Book = SampleWorkbook

    private static let header = Book.row("Name", "Amount", "Date", "Zip")
    private static let plain = Book(header, gift())
    private static let notes = (attributes: #"name="Notes""#, rows: Book.row("Exported by", "Tess"))

    private static func gift(
        name: String = "Zoë &amp; Al",
        amount: String = Book.number("1250.1"),
        date: String = Book.number("45657", style: 1),
        zip: String = "01234"
    ) -> String { Book.row(name, amount, date, zip) }

    private struct PreviewRow: Equatable {
        var name: String?
        var date: String?
        var address: String?
        let amount: Int
    }

    private func rows(_ preview: APIResponse, _ scene: DonorScene) async throws -> [PreviewRow]? {
        try await scene.get("/v1/imports/\(preview.json["id"].string ?? "")/rows").json["items"].array?.map {
            PreviewRow(
                name: $0["name"].string,
                date: $0["date"].string,
                address: $0["address"].string,
                amount: $0["amount"].int ?? 0
            )
        }
    }

    @Test func aFormatKeepsItsCurrencySign() {
        let formats = [
            "[$€-407]#,##0.00": "100 €", #"#,##0.00\ "€";\-#,##0.00\ "€""#: "100 €", "$#,##0_);[Red]($#,##0)": "100 $",
            #"[$CHF]\ 0.00"#: "100 CHF", #"#,##0\ \K\č"#: "100 Kč", #"_-"£"* #,##0_-;_-* "-"??_-"#: "100 £",
            #"#,##0.00\ _€"#: "100", "[$-409]0.00": "100", #"0.0 "points""#: "100", "General": "100",
        ]
        for (code, text) in formats { expectEqual(CellFormat(code: code).text(of: "100", epoch: 0), text, "\(code)") }
    }

    @Test func anAmountThatShowsAnotherCurrencyIsAnError() async throws {
        try await DonorScene.run { scene in
            let book = Book(Self.header, Self.gift(amount: Book.number("100", style: 3)))
            let preview = try await scene.upload(book.bytes, to: scene.causeInNewYork(currency: "GBP")).json
            expectEqual(preview["rows"].int, 0)
            expectContains(preview["errors"].array?.first?["detail"].string ?? "", "another currency")
        }
    }

    @Test func ordinaryVariantsGiveTheSameGifts() async throws {
        let header = Self.header
        let plain = Self.plain
        let variants: [Book] = [
            plain,
            Book(header, Self.gift(name: #"<c t="s"><v>1</v></c>"#)).with {
                $0.strings =
                    "<si><t/></si><si><r><t>Zoë</t></r><r><t> </t></r><r><t>&amp; Al</t></r><rPh><t>x</t></rPh></si>"
            },
            Book(header, Self.gift(name: " Zoë_x000D_\n&amp; Al")),
            Book(header, Self.gift(amount: "1.250,10 €", date: "31.12.2024")),
            Book(header, Self.gift(amount: Book.number("1250.0999999999999", style: 3))),
            Book(header, Self.gift(amount: "<c><f>1250+0.1</f><v>1.2501E3</v></c>")),
            Book(header, Self.gift(date: Book.number("45657.99", style: 2), zip: Book.number("1234", style: 4))),
            Book(header, Self.gift(date: #"<c t="d"><v>2024-12-31T10:00:00</v></c>"#)),
            Book(header, Self.gift(date: Book.number("44195", style: 1))).with { $0.properties = #"date1904="1""# },
            Book(Book.row("Gifts of 2024"), #"<row r="5"/>"#, header, "<row/>", Self.gift()),
            Book((header + Self.gift()).replacing("<row>", with: #"<row><c r="B1"/>"#)),
            plain.with { $0.sheets.insert(Self.notes, at: 0) },
            plain.with { $0.sheets += [Self.notes, (#"name="Old" state="hidden""#, header + Self.gift(name: "Bo"))] },
        ]
        try await DonorScene.run { scene in
            for (index, variant) in variants.enumerated() {
                let preview = try await scene.upload(variant.bytes)
                expectEqual(preview.json["rows"].int, 1, "\(index): \(preview.text)")
                try await expectEqual(
                    rows(preview, scene),
                    [PreviewRow(name: "Zoë & Al", date: "2024-12-31", address: "01234", amount: 125_010)],
                    "\(index)"
                )
            }
        }
    }

    @Test func aMergedCellAppliesToEachRowUnlessItIsAnAmount() async throws {
        let ranges = ["A2:A3", "C2:C4", "D2:D3", "B4:B5", "A5:A6"].map { #"<mergeCell ref="\#($0)"/>"# }
        let book = Book(
            Self.header,
            Self.gift(name: "Roth, Zoë"),
            Book.row("", "20"),
            Book.row("Bo", "30"),
            Book.row("Cy", "", "2024-12-30"),
            "<row/>",
            Book.row("", "40", "2024-12-29"),
            "<mergeCells>\(ranges.joined())</mergeCells>"
        )
        try await DonorScene.run { scene in
            let preview = try await scene.upload(book.bytes)
            let expected = [
                PreviewRow(name: "Roth, Zoë", date: "2024-12-31", address: "01234", amount: 125_010),
                PreviewRow(name: "Roth, Zoë", date: "2024-12-31", address: "01234", amount: 2_000),
                PreviewRow(name: "Bo", date: "2024-12-31", amount: 3_000), PreviewRow(amount: 0),
                PreviewRow(date: "2024-12-29", amount: 4_000),
            ]
            try await expectEqual(rows(preview, scene), expected)
            expectEqual(preview.json["errors"].array?.map { $0["line"].int }, [5])
        }
    }

    @Test func aWorkbookThatLibreOfficeSavedGivesTheGiftsOfItsCSVFile() async throws {
        try await DonorScene.run { scene in
            let path = "../../../../EndToEnd/Imports/gifts"
            let expected = try await rows(scene.upload(DonorScene.sampleExport(path + ".csv")), scene)
            expectEqual(expected?.count, 5)
            try await expectEqual(rows(scene.upload(DonorScene.sampleExport(path + ".xlsx")), scene), expected)
        }
    }

    @Test func severalSheetsWithGiftsNeedAChoice() async throws {
        try await DonorScene.run { scene in
            let book = Self.plain.with { $0.sheets.append((#"name="More""#, Self.header + Self.gift(name: "Bo"))) }
            let refused = try await scene.upload(book.bytes)
            expectEqual(refused.status, 422)
            expectContains(refused.text, "“Gifts”, “More”")
            let chosen = try await scene.upload(book.bytes, to: scene.event + "&sheet=more")
            try await expectEqual(
                rows(chosen, scene),
                [PreviewRow(name: "Bo", date: "2024-12-31", address: "01234", amount: 125_010)]
            )
        }
    }

    @Test func aWorkbookThatUnpacksPastTheLimitIsRefusedEarly() async throws {
        let large = Book(Self.header, String(repeating: " ", count: 16 << 20))
        // The initializer unpacks nothing.
        expectThrows(DomainError.self) { try WorkbookArchive(large.bytes, limitBytes: 1 << 20) }

        var understated = try WorkbookArchive(large.with { $0.declaredSize = 1 << 19 }.bytes, limitBytes: 1 << 20)
        expectThrows(DomainError.self) { try understated.parse("xl/sheet0.xml") { _ in } }
        expectComparison(understated.unpackedBytes, <=, (1 << 20) + (16 << 10))

        try await DonorScene.run { scene in
            let refused = try await scene.upload(Self.plain.with { $0.declaredSize = 201 << 20 }.bytes)
            expectEqual(refused.status, 422)
            expectContains(refused.text, "must unpack to at most 200 MiB")
            expectEqual(scene.storedParts, 0)
        }
    }

    @Test func aSharedStringCannotMultiplyPastTheLimit() {
        var sheet = SheetText(
            Workbook.Tables(strings: Array(repeating: 65, count: 600), offsets: [0, 600]),
            limitBytes: 1_000
        )
        let cell: [XMLEvents.Event] = [
            .start("c", attributes: ["t": "s"]), .start("v", attributes: [:]), .text([48]), .end("c"),
        ]
        expectNoThrow { for event in cell { try sheet.read(event) } }
        expectThrows(DomainError.self) { for event in cell { try sheet.read(event) } }
    }

    @Test func brokenWorkbooksAreRefused() async throws {
        let broken = [
            Book(Self.header, Self.gift(name: "&a;")).with { $0.prolog = #"<!DOCTYPE worksheet [<!ENTITY a "Ada">]>"# },
            Book(Self.header, Self.gift(name: #"<c t="s"><v>7</v></c>"#)), Book(Self.header, "<row>"),
            Book(Self.header, #"<row r="9999999999"/>"#),
            Book(Self.header, "<row \((0..<9_000).map { "a\($0)='' " }.joined())/>"),
        ]
        try await DonorScene.run { scene async throws in
            for bytes in broken.map(\.bytes) + [Array(Self.plain.bytes.dropLast(30))] {
                expect(try await scene.upload(bytes).text.contains("an intact .xlsx workbook"))
            }
        }
    }
}

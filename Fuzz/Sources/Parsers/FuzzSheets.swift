import FuzzSupport
import XMLReading

@testable import APISpreadsheets

/// A workbook's sheet is refused, or becomes text within the limit. The input is its XML, because a checksum would
/// reject nearly every change of an archive.
enum FuzzSheets: FuzzTarget {
    static func seeds() -> [[UInt8]] {
        [
            """
            <worksheet><row r="2"><c r="B2" t="s"><v>0</v></c><c s="1"><v>45658.5</v></c><c s="2"><v>12</v></c></row>\
            <row><c t="inlineStr"><is><t>a&quot;b</t><rPh><t>c</t></rPh></is></c><c><v>-1.25E2</v></c></row></worksheet>
            """
        ].map { Array($0.utf8) }
    }

    static func run(_ bytes: [UInt8]) throws {
        let formats = [.number, .date, .padded(digits: 5), CellFormat(code: String(lossy: bytes.suffix(20)))]
        var sheet = SheetText(Workbook.Tables(strings: [65], offsets: [0, 1], formats: formats), limitBytes: 4_096)
        let text: [UInt8]
        do {
            for event in try XMLEvents().parse(bytes[...]) {
                try sheet.read(event)
            }
            text = try sheet.csv()
        } catch {
            return
        }
        try require(text.count <= 4_096, "the text exceeds its limit")
        for line in text.split(separator: 10) {
            try require(
                line.count { $0 == UInt8(ascii: "\"") }.isMultiple(of: 2),
                "a row has an unclosed quotation mark"
            )
        }
    }
}

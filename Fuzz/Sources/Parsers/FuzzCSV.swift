import FuzzSupport

@testable import DomainImports

/// An import gets its file in chunks and resumes at stored positions; neither may change a row. The first byte is the
/// size of the chunks.
enum FuzzCSV: FuzzTarget {
    static func seeds() -> [[UInt8]] {
        let text = "name,amount\r\n\"Müller, \"\"A\"\"\n😀\", 1.50\r\"open,2\n\n"
        let utf16 = ("\u{FEFF}" + text).utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
        return [[3] + Array(text.utf8), [0] + Array(("\u{FEFF}" + text).utf8), [2] + utf16, [1, 0x80, 44, 0xFC, 10]]
    }

    static func run(_ bytes: [UInt8]) throws {
        guard let size = bytes.first else { return }
        let whole = try? convert(bytes.dropFirst(), chunkBytes: .max)
        let chunked = try? convert(bytes.dropFirst(), chunkBytes: Int(size) + 1)
        try require(whole == chunked, "the text depends on its chunks")
        guard let text = whole else { return }
        var rows = CSVRows(delimiter: 44)
        rows.append(text, isLast: true)
        while rows.position.offset < text.count {
            let start = rows.position
            var resumed = CSVRows(delimiter: 44, at: start)
            resumed.append(text[start.offset...], isLast: true)
            try require(rows.next() == resumed.next() && rows.position == resumed.position, "resuming changes a row")
            try require(rows.position.offset > start.offset, "the parser makes no progress")
        }
    }

    private static func convert(_ bytes: ArraySlice<UInt8>, chunkBytes: Int) throws -> [UInt8] {
        var converter = SpreadsheetText()
        var rest = bytes
        var text = [UInt8]()
        repeat {
            text += try converter.convert(Array(rest.prefix(chunkBytes)), isLast: rest.count <= chunkBytes)
            rest = rest.dropFirst(chunkBytes)
        } while !rest.isEmpty
        return text
    }
}

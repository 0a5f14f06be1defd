import CZlib

/// Writes workbooks, also broken ones.
struct SampleWorkbook {
    /// The attributes of each `sheet` element, and its rows.
    var sheets: [(attributes: String, rows: String)]
    var strings = ""
    var properties = ""
    var prolog = ""
    /// The size that the archive states for each sheet, if not the true one.
    var declaredSize: Int?

    init(_ rows: String...) { sheets = [(#"name="Gifts""#, rows.joined())] }

    /// A cell that does not begin with `<` is an inline string.
    static func row(_ cells: String...) -> String {
        "<row>" + cells.map { $0.first == "<" ? $0 : #"<c t="inlineStr"><is><t>\#($0)</t></is></c>"# }.joined()
            + "</row>"
    }

    /// Style 1 is a built-in date, 2 a custom date, 3 an amount of euros, and 4 a postal code.
    static func number(_ value: String, style: Int = 0) -> String { #"<c s="\#(style)"><v>\#(value)</v></c>"# }

    func with(_ change: (inout Self) -> Void) -> Self {
        var copy = self
        change(&copy)
        return copy
    }

    private var parts: [(name: String, xml: String)] {
        let links = (sheets.indices.map { "sheet\($0)" } + ["styles", "sharedStrings"]).map {
            #"<Relationship Id="\#($0)" Type="x/\#($0)" Target="\#($0).xml"/>"#
        }
        let list = sheets.enumerated().map { #"<x:sheet \#($1.attributes) r:id="sheet\#($0)"/>"# }.joined()
        let styles = """
            <styleSheet><numFmt numFmtId="164" formatCode="[$-407]dd\\.mm\\.yy"/>\
            <numFmt numFmtId="166" formatCode="00000"/>\
            <numFmt numFmtId="165" formatCode="0.00&quot; € a day&quot;;[Red]0"/><cellStyleXfs><xf/></cellStyleXfs>\
            <cellXfs>\([0, 14, 164, 165, 166].map { #"<xf numFmtId="\#($0)"/>"# }.joined())</cellXfs></styleSheet>
            """
        let book = #"<x:workbook xmlns:x="urn:x" xmlns:r="urn:r"><x:workbookPr \#(properties)/>\#(list)</x:workbook>"#
        return [
            ("xl/workbook.xml", book),
            ("xl/_rels/workbook.xml.rels", "<Relationships>\(links.joined())</Relationships>"),
            ("xl/styles.xml", styles), ("xl/sharedStrings.xml", "<sst>\(strings)</sst>"),
        ] + sheets.enumerated().map { ("xl/sheet\($0).xml", "\(prolog)<worksheet>\($1.rows)</worksheet>") }
    }

    var bytes: [UInt8] {
        func fields(_ width: Int, _ values: Int...) -> [UInt8] {
            values.flatMap { value in (0..<width).map { UInt8(truncatingIfNeeded: value >> (8 * $0)) } }
        }
        var archive = [UInt8]()
        var directory = [UInt8]()
        for (name, xml) in parts {
            // A gzip file has a header of 10 bytes, the deflated data, its checksum and its size.
            let gzip = Self.gzip(Array(xml.utf8))
            let data = Array(gzip.dropFirst(10).dropLast(8))
            let size = (name.hasPrefix("xl/sheet") ? declaredSize : nil) ?? xml.utf8.count
            let header = Array(
                [fields(2, 20, 0, 8, 0, 33), Array(gzip.suffix(8).prefix(4)), fields(4, data.count, size, name.count)]
                    .joined()
            )
            directory += [
                fields(2, 0x4B50, 0x0201, 20), header, fields(2, 0, 0, 0), fields(4, 0, archive.count),
                Array(name.utf8),
            ].joined()
            archive += [fields(2, 0x4B50, 0x0403), header, Array(name.utf8), data].joined()
        }
        let end = [
            fields(2, 0x4B50, 0x0605, 0, 0, parts.count, parts.count), fields(4, directory.count, archive.count),
            [0, 0],
        ]
        return archive + directory + Array(end.joined())
    }

    private static func gzip(_ bytes: [UInt8]) -> [UInt8] {
        var input = bytes
        return input.withUnsafeMutableBufferPointer { input in
            [UInt8](unsafeUninitializedCapacity: input.count + 1_024) { output, count in
                var stream = z_stream()
                stream.next_in = input.baseAddress
                stream.avail_in = UInt32(input.count)
                stream.next_out = output.baseAddress
                stream.avail_out = UInt32(output.count)
                withUnsafeMutablePointer(to: &stream) {
                    precondition(
                        gala_gzip_init($0, 1) == Z_OK && deflate($0, Z_FINISH) == Z_STREAM_END,
                        "zlib must compress"
                    )
                    deflateEnd($0)
                }
                count = Int(stream.total_out)
            }
        }
    }
}

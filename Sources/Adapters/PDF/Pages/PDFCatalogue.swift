/// Adds entries to a PDF's catalog. cairo cannot set the document language, which screen readers need.
///
/// The change is appended as an incremental update (PDF 32000-1, section 7.5.6): a new catalog and a cross-reference
/// section for it.
enum PDFCatalogue {
    /// Returns the file with the entries added, or unchanged if it lacks the structure that cairo 1.16 writes.
    static func adding(_ entries: String, to file: [UInt8]) -> [UInt8] {
        guard let trailer = file.position(ofLast: "trailer"),
            let root = file.number(after: "/Root ", from: trailer),
            let size = file.number(after: "/Size ", from: trailer),
            let table = file.number(after: "startxref\n", from: trailer),
            let information = file.number(after: "/Info ", from: trailer),
            let rows = file.position(of: "\n", from: table + 5), rows < trailer,
            let offset = file.number(from: rows + 1 + 20 * root),
            let start = file.position(of: "/Type /Catalog", from: offset),
            let end = file.position(of: "endobj", from: start)
        else { return file }
        // Without this entry, readers ignore the structure tags.
        let isMarked = file.position(of: "/MarkInfo", from: start).map { $0 < end } ?? false
        let entries = entries + (isMarked ? " " : " /MarkInfo << /Marked true >> ")
        var file = file
        if file.last != UInt8(ascii: "\n") { file.append(UInt8(ascii: "\n")) }
        let catalogOffset = file.count
        file += file[offset..<start] + Array(entries.utf8) + file[start..<end]
        let newTable = file.count + "endobj\n".utf8.count
        let digits = String(catalogOffset)
        let update = """
            endobj
            xref
            \(root) 1
            \(String(repeating: "0", count: 10 - digits.count) + digits) 00000 n\u{20}
            trailer
            << /Size \(size) /Root \(root) 0 R /Info \(information) 0 R /Prev \(table) >>
            startxref
            \(newTable)
            %%EOF

            """
        return file + Array(update.utf8)
    }
}

extension [UInt8] {
    /// `firstRange(of:)` is not specialized, and would take a tenth of a receipt's time.
    fileprivate func position(of text: String, from start: Int) -> Int? {
        guard indices.contains(start) else { return nil }
        let text = Array(text.utf8)
        return (start..<count).first { has(text, at: $0) }
    }

    fileprivate func position(ofLast text: String) -> Int? {
        let text = Array(text.utf8)
        return indices.last { has(text, at: $0) }
    }

    private func has(_ text: [UInt8], at index: Int) -> Bool {
        self[index] == text[0] && self[index...].starts(with: text)
    }

    fileprivate func number(after text: String, from start: Int) -> Int? {
        position(of: text, from: start).flatMap { number(from: $0 + text.utf8.count) }
    }

    fileprivate func number(from start: Int) -> Int? {
        guard indices.contains(start) else { return nil }
        return Int(String(decoding: self[start...].prefix { (48...57).contains($0) }, as: UTF8.self))
    }
}

import APISiteServices
import XMLReading

/// Converts a sheet of an .xlsx workbook (ECMA-376) to CSV, whose line numbers are the sheet's row numbers.
///
/// Formulas are not evaluated: a cell has the value that was saved with it.
///
/// libarchive and libxml2 do the unpacking and parsing. This type interprets the cells itself, because Debian's FreeXL
/// reads only the older .xls format.
struct Workbook {
    static let maxUnpackedBytes = 200 << 20
    /// The limit of the text of all sheets. A short reference to a long shared string would otherwise multiply it.
    static let maxTextBytes = 64 << 20
    private static let maxSheets = 100
    private static let maxFormats = 1 << 16

    /// What a sheet's cells refer to.
    struct Tables {
        var strings: [UInt8] = []
        /// The bounds of the shared strings.
        var offsets: [UInt32] = [0]
        var formats: [CellFormat] = []
        /// The serial number of 1 January 1970.
        var epoch = 25_569
    }

    private var archive: WorkbookArchive
    private var tables = Tables()
    /// The sheets that are not hidden.
    private var sheets: [(name: String, path: String)] = []

    init(_ bytes: [UInt8], limitBytes: Int = maxUnpackedBytes) throws {
        archive = try WorkbookArchive(bytes, limitBytes: limitBytes)
        let main = try relationships(of: "").first { $0.type.hasSuffix("/officeDocument") }?.path ?? "xl/workbook.xml"
        let parts = try relationships(of: main)
        var sheets = sheets
        var epoch = tables.epoch
        try archive.parse(main) { event in
            guard case .start(let name, let attributes) = event else { return }
            if name == "workbookPr", ["1", "true"].contains(attributes["date1904"]) { epoch = 24_107 }
            guard name == "sheet", attributes["state"] ?? "visible" == "visible" else { return }
            guard sheets.count < Self.maxSheets, let part = parts.first(where: { $0.id == attributes["id"] }) else {
                throw DomainError.unreadableWorkbook
            }
            sheets.append((String((attributes["name"] ?? "").unicodeScalars.prefix(100)), part.path))
        }
        guard !sheets.isEmpty else { throw DomainError.unreadableWorkbook }
        self.sheets = sheets
        tables.epoch = epoch
        if let part = parts.first(where: { $0.type.hasSuffix("/styles") }) { try readFormats(part.path) }
        if let part = parts.first(where: { $0.type.hasSuffix("/sharedStrings") }) { try readStrings(part.path) }
    }

    /// Returns the named sheet as CSV. If `name` is nil, it returns the only visible sheet, or else the only one with
    /// enough columns, or else the only one with the expected header.
    ///
    /// - Throws: `invalid` with the names of the sheets, if the caller must choose one.
    mutating func csv(ofSheet name: String?, listing content: SheetContent) throws -> [UInt8] {
        let named = sheets.filter { name == nil || $0.name.searchWords == name?.searchWords }
        var found: [(name: String, text: [UInt8])] = []
        for (name, path) in named {
            var sheet = SheetText(tables, limitBytes: found.reduce(Self.maxTextBytes) { $0 - $1.text.count })
            try archive.parse(path) { try sheet.read($0) }
            if sheet.width >= content.minColumns || named.count == 1 {
                found.append((name, try sheet.csv(listing: content)))
            }
        }
        let fitting = found.count > 1 ? found.filter { content.hasHeader($0.text) } : found
        if fitting.count == 1 { return fitting[0].text }
        let names = (fitting.isEmpty ? sheets.map(\.name) : fitting.map(\.name)).map { "“\($0)”" }
        throw DomainError.invalid(
            "/sheet",
            "unknown-sheet",
            "must name the sheet to import: " + names.joined(separator: ", ")
        )
    }

    private mutating func relationships(of part: String) throws -> [(id: String, type: String, path: String)] {
        let folder = part.lastIndex(of: "/").map { String(part[...$0]) } ?? ""
        var found: [(id: String, type: String, path: String)] = []
        try archive.parse("\(folder)_rels/\(part.dropFirst(folder.count)).rels") { event in
            guard case .start("Relationship", let attributes) = event, let target = attributes["Target"] else { return }
            guard found.count < 10 * Self.maxSheets else { throw DomainError.unreadableWorkbook }
            let path = target.first == "/" ? String(target.dropFirst()) : folder + target
            found.append((attributes["Id"] ?? "", attributes["Type"] ?? "", path))
        }
        return found
    }

    private mutating func readFormats(_ path: String) throws {
        var custom = [Int: CellFormat]()
        var formats = [CellFormat]()
        var isInCellFormats = false
        try archive.parse(path) { event in
            switch event {
            case .start("cellXfs", _), .end("cellXfs"): isInCellFormats.toggle()
            case .start(let name, let attributes):
                let id = attributes["numFmtId"].flatMap { Int($0) } ?? 0
                if name == "numFmt" { custom[id] = CellFormat(code: attributes["formatCode"] ?? "") }
                if name == "xf", isInCellFormats { formats.append(custom[id] ?? CellFormat(builtIn: id)) }
                guard max(custom.count, formats.count) <= Self.maxFormats else { throw DomainError.unreadableWorkbook }
            default: break
            }
        }
        tables.formats = formats
    }

    private mutating func readStrings(_ path: String) throws {
        var tables = tables
        var text = CellText()
        try archive.parse(path) { event in
            text.read(event)
            guard case .end("si") = event else { return }
            tables.strings += text.take()
            tables.offsets.append(UInt32(tables.strings.count))
            guard tables.strings.count + 4 * tables.offsets.count <= Self.maxTextBytes else {
                throw DomainError.largeWorkbook(unpackingTo: Self.maxTextBytes)
            }
        }
        self.tables = tables
    }
}

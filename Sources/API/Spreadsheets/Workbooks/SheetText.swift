import APISiteServices
import XMLReading

/// Collects the value of a cell or a shared string, without its formula and its phonetic guide.
struct CellText {
    /// More than an import accepts in a row, so a cut value is never booked.
    private static let maxBytes = 128 << 10

    private var bytes: [UInt8] = []
    private var isInValue = false
    private var isPhonetic = false

    mutating func read(_ event: XMLEvents.Event) {
        switch event {
        case .start("t", _), .start("v", _): isInValue = !isPhonetic
        case .start("rPh", _), .end("rPh"): isPhonetic.toggle()
        case .text(let text): if isInValue, bytes.count < Self.maxBytes { bytes += text }
        case .start, .end: isInValue = false
        }
    }

    mutating func take() -> [UInt8] {
        defer { bytes = [] }
        // Excel's escape of a carriage return.
        return bytes.contains(UInt8(ascii: "_")) ? bytes.replacing("_x000D_".utf8, with: [32]) : bytes
    }
}

/// Converts the XML events of one sheet to CSV. Each row becomes one line, so control characters become spaces.
struct SheetText {
    private static let maxRows = 1 << 20

    private let tables: Workbook.Tables
    private let limitBytes: Int
    private var bytes: [UInt8] = []
    /// For each row, where it ends and how many commas it has.
    private var rows: [(end: Int, commas: Int)] = []
    private var commas = 0
    /// The column of the current cell, counted from 1.
    private var column = 0
    private var attributes: [String: String] = [:]
    private var text = CellText()
    private var merged = MergedCells()
    /// The last column that has a value in any row, counted from 1.
    private(set) var width = 0

    init(_ tables: Workbook.Tables, limitBytes: Int) {
        self.tables = tables
        self.limitBytes = limitBytes
    }

    mutating func read(_ event: XMLEvents.Event) throws {
        text.read(event)
        switch event {
        case .start("row", let attributes):
            let number = attributes["r"].flatMap { Int($0) } ?? rows.count + 1
            guard number > rows.count, number <= Self.maxRows else { throw DomainError.unreadableWorkbook }
            rows += repeatElement((end: bytes.count, commas: 0), count: number - 1 - rows.count)
            column = 0
            commas = 0
        case .end("row"): rows.append((bytes.count, commas))
        case .start("c", let attributes):
            let number = attributes["r"].map(Self.column(of:)) ?? column + 1
            guard number > column else { throw DomainError.unreadableWorkbook }
            column = number
            self.attributes = attributes
        case .end("c"): try write(value())
        case .start("mergeCell", let attributes): try merged.add(attributes["ref"] ?? "")
        default: break
        }
    }

    /// Returns 2 for `B7`, and 0 for a reference without letters.
    static func column(of reference: String) -> Int {
        reference.utf8.prefix(3).prefix { (65...90).contains($0) }.reduce(0) { 26 * $0 + Int($1) - 64 }
    }

    private mutating func value() throws -> [UInt8] {
        let stored = text.take()
        if stored.isEmpty { return [] }
        // The cell's type: `s` is the index of a shared string, `b` a Boolean, and `n` or none a number.
        switch attributes["t"] {
        case "s":
            guard let index = Int(String(decoding: stored, as: UTF8.self)),
                tables.offsets.indices.dropLast().contains(index)
            else { throw DomainError.unreadableWorkbook }
            return Array(tables.strings[Int(tables.offsets[index])..<Int(tables.offsets[index + 1])])
        case "b":
            return Array((stored.elementsEqual("1".utf8) || stored.elementsEqual("true".utf8) ? "true" : "false").utf8)
        case "n", nil:
            let style = attributes["s"].flatMap { Int($0) } ?? 0
            let format = tables.formats.indices.contains(style) ? tables.formats[style] : .number
            return Array(format.text(of: String(decoding: stored, as: UTF8.self), epoch: tables.epoch).utf8)
        default: return stored
        }
    }

    private mutating func write(_ value: [UInt8]) throws {
        guard !value.isEmpty, column > commas else { return }
        let quote = UInt8(ascii: "\"")
        bytes += repeatElement(UInt8(ascii: ","), count: column - 1 - commas)
        commas = column - 1
        width = max(width, column)
        bytes.append(quote)
        for byte in value {
            bytes.append(max(byte, 32))
            if byte == quote { bytes.append(quote) }
        }
        bytes.append(quote)
        guard bytes.count <= limitBytes else { throw DomainError.largeWorkbook(unpackingTo: Workbook.maxTextBytes) }
    }

    /// Gives all rows that have cells the same width, as a spreadsheet does.
    func csv(listing content: SheetContent = .gifts) throws -> [UInt8] {
        var csv = [UInt8]()
        var start = 0
        for row in rows where start < bytes.count {
            csv += bytes[start..<row.end]
            if row.end > start { csv += repeatElement(UInt8(ascii: ","), count: width - 1 - row.commas) }
            csv.append(10)
            start = row.end
            guard csv.count <= limitBytes else { throw DomainError.largeWorkbook(unpackingTo: Workbook.maxTextBytes) }
        }
        return try merged.fill(csv, listing: content, limitBytes: limitBytes)
    }
}

package import DomainCore

/// Collects what a person needs to choose a file's ``LegacyEncoding``: the bytes that are not Unicode, and a sample of
/// the cells that contain them. It makes no guess.
package struct EncodingSurvey {
    /// An encoding, and the sample as that encoding reads it.
    package struct Reading {
        package let encoding: LegacyEncoding
        package let sample: String
    }

    private static let maxSampleCells = 4
    private static let maxSampleBytes = 40

    private let nameColumns: Set<Int>
    /// The first line of each byte that is not ASCII.
    private var lines: [UInt8: Int] = [:]
    /// Each of these cells has a byte that the cells before it lack.
    private var names: [[UInt8]] = []
    private var otherCells: [[UInt8]] = []

    /// - Parameter nameColumns: The columns whose cells the sample prefers.
    package init(nameColumns: Set<Int>) { self.nameColumns = nameColumns }

    /// The first line that is not Unicode, or nil if there is none.
    package var firstLine: Int? { lines.values.min() }

    package mutating func note(_ row: CSVRows.Row) {
        for cell in row.legacyCells {
            for byte in cell.bytes where byte >= 0x80 { lines[byte] = min(row.line, lines[byte] ?? .max) }
            if nameColumns.contains(cell.column) {
                Self.add(cell.bytes, to: &names)
            } else {
                Self.add(cell.bytes, to: &otherCells)
            }
        }
    }

    private static func add(_ cell: [UInt8], to sample: inout [[UInt8]]) {
        guard sample.count < maxSampleCells,
            let index = cell.firstIndex(where: { byte in byte >= 0x80 && !sample.contains { $0.contains(byte) } })
        else { return }
        sample.append(Array(cell.dropFirst(max(0, index + 1 - maxSampleBytes)).prefix(maxSampleBytes)))
    }

    /// Returns the encodings that can decode the file, beginning with Windows-1252. It omits an encoding that gives the
    /// same text as an earlier one.
    package func readings() -> [Reading] {
        let bytes = lines.keys.sorted()
        let cells = (names + otherCells).prefix(Self.maxSampleCells)
        var seen: Set<[Unicode.Scalar?]> = []
        return LegacyEncoding.allCases.filter { $0.decodes(bytes) && seen.insert(bytes.map($0.character)).inserted }
            .map { encoding in
                let texts = cells.map { SpreadsheetText.cell($0[...], encoding).text }
                return Reading(encoding: encoding, sample: texts.joined(separator: ", "))
            }
    }

    /// - Throws: `invalid`, with the first line that the encoding cannot decode.
    package func requireDecodable(as encoding: LegacyEncoding) throws(DomainError) {
        let undefined = lines.filter { encoding.character($0.key) == nil }
        guard let (byte, line) = undefined.min(by: { ($0.value, $0.key) < ($1.value, $1.key) }) else { return }
        let code = String(byte, radix: 16, uppercase: true)
        throw .invalid(
            "/encoding",
            "not-decodable",
            "must be the file's encoding: line \(line) has the byte 0x\(code), which \(encoding.name) does not have"
        )
    }
}

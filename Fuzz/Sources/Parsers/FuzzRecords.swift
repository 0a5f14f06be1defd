import BackupFormat
import Domain
import FoundationEssentials
import FuzzSupport
import GalaText

/// The records of all declared tables. The first two bytes select the table.
enum FuzzRecords: FuzzTarget {
    private static let catalog = TableCatalog(Capabilities.all)

    /// `records.hex` has one value of each table in the backup of release `a32339c`. Each is tried with every table.
    static func seeds() throws -> [[UInt8]] {
        let lines = try String(contentsOfFile: "records.hex", encoding: .utf8).split(separator: "\n")
        let values = lines.compactMap { [UInt8](hexadecimal: $0) }
        return catalog.declarations.enumerated().flatMap { number, table -> [[UInt8]] in
            guard case .record(let type) = table.value else { return [] }
            let valid = values.filter { (try? type.init(encoded: $0)) != nil }
            return (valid + values.prefix(1)).map { [UInt8(number >> 8), UInt8(number & 0xFF)] + $0 }
        }
    }

    static func run(_ bytes: [UInt8]) throws {
        guard bytes.count >= 2 else { return }
        let table = catalog.declarations[(Int(bytes[0]) << 8 | Int(bytes[1])) % catalog.declarations.count]
        guard case .record(let type) = table.value, let record = try? type.init(encoded: Array(bytes[2...])) else {
            return
        }
        let written = record.encoded
        try require((try? type.init(encoded: written))?.encoded == written, "a rewritten \(type) is not read back")
    }
}

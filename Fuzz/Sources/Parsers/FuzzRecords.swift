import BackupFormat
import Domain
import FuzzSupport

@testable import galactl

/// The records of all declared tables. The first two bytes select the table.
enum FuzzRecords: FuzzTarget {
    private static let catalog = TableCatalog(Capabilities.all)

    /// The rows of a release's backup, which `run.sh` has unpacked.
    static func seeds() throws -> [[UInt8]] {
        let key = try BackupCipher.key(inFile: "var/release/backup.key")
        let chain = try BackupChain(FolderStorage("var/release/backups/incremental"), key: key) { FolderStorage($0) }
        var reader = ChainReader(chain)
        var seeds: [[UInt8]] = []
        while let row = try reader.next() {
            guard row.key.first == DomainKey.space, case .bytes(let value) = row.content,
                let table = try catalog.position(of: KeyReader(Array(row.key)))
            else { continue }
            seeds.append([UInt8(table >> 8), UInt8(table & 0xFF)] + value)
        }
        return seeds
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

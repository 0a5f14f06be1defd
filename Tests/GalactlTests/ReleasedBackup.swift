import BackupFormat
import Domain
import Foundation
import KVStore
import ModelStore

@testable import GalactlBackup
@testable import GalactlCommands

/// The backup of release `a32339c`, in a temporary folder.
struct ReleasedBackup {
    let folder = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString).path
    let chain: BackupChain

    init() throws {
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        let archive = URL(fileURLWithPath: #filePath + "/../../Releases/a32339c/backup.tar.xz").standardized.path
        try Process.run(URL(fileURLWithPath: "/bin/tar"), arguments: ["-xf", archive, "-C", folder]).waitUntilExit()
        let key = try BackupCipher.key(inFile: folder + "/backup.key")
        chain = try BackupChain(FolderStorage(folder + "/backups/incremental"), key: key) { FolderStorage($0) }
    }

    func remove() { try? FileManager.default.removeItem(atPath: folder) }
}

extension ModelBackend {
    static func restored(from chain: BackupChain) throws -> ModelBackend {
        var reader = ChainReader(chain)
        var rows: [BackupRow] = []
        while let row = try reader.next() { rows.append(row) }
        let model = ModelBackend(seed: 1, startMilliseconds: Timestamp(rows.map(\.version).max() ?? 0).milliseconds + 1)
        for row in rows where row.key.first == DomainKey.space {
            let key = Array(row.key)
            let version = Timestamp(row.version)
            switch row.content {
            case .bytes(let value): model.restore(key, StoredEntry(.bytes(Array(value)), version: version))
            case .counter(let value): model.restore(key, StoredEntry(.counter(value), version: version))
            case .deleted: break
            }
        }
        return model
    }
}

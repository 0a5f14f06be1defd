import BackupFormat
package import Crypto
import FoundationEssentials

/// The continuous backup of one line of a cluster's data. No other cluster, and no older copy of this one, writes to it.
///
///     history-ID/history.json
///                settings.enc
///                full/TIMESTAMP/     an ordinary full backup, at a checkpoint
///                log/                the checkpoints' files, each a ``SealedFile``:  feature level: 1 byte │ row …
package struct BackupHistory {
    private struct Header: Codable {
        var format = 1
        let id: String
        let cluster: String
        let encryption: BackupCipher.Parameters?
    }

    private static let prefix = "history-"
    private static let headerName = "history.json"

    package let storage: any BackupStorage
    private let header: Header

    package var id: String { header.id }
    package var cluster: String { header.cluster }
    private var log: any BackupStorage { storage.folder("log") }

    /// Returns nil if the folder holds no history.
    init?(_ storage: any BackupStorage) throws(Failure) {
        guard let bytes = try storage.read(Self.headerName, limit: 4 << 10) else { return nil }
        guard let header = try? JSONDecoder().decode(Header.self, from: Data(bytes)), header.format == 1,
            S3Storage.isPlain(header.id[...]), S3Storage.isPlain(header.cluster[...])
        else { throw .failed("\(storage.path(of: Self.headerName)) is damaged, or needs a newer galactl") }
        self.storage = storage
        self.header = header
    }

    /// Begins a history.
    init(in destination: any BackupStorage, cluster: String, key: SymmetricKey?) throws {
        header = Header(id: Self.newID(), cluster: cluster, encryption: key.flatMap { BackupCipher($0).parameters })
        storage = destination.folder(Self.prefix + header.id)
        try storage.write([UInt8](JSONEncoder().encode(header)), to: Self.headerName)
    }

    static func newID() -> String { SymmetricKey(size: .bits128).withUnsafeBytes { $0.prefix(6).hexadecimal } }

    static func find(_ id: String, in destination: any BackupStorage) throws(Failure) -> Self? {
        guard S3Storage.isPlain(id[...]) else { return nil }
        return try Self(destination.folder(prefix + id))
    }

    /// Returns the histories in a destination, or the one whose own folder it is.
    package static func all(in destination: any BackupStorage) throws -> [Self] {
        if let own = try Self(destination) { return [own] }
        return try destination.names().filter { $0.hasPrefix(prefix) }.compactMap { try Self(destination.folder($0)) }
    }

    package func checkKey(_ key: SymmetricKey?) throws(Failure) {
        _ = try BackupCipher.matching(header.encryption, key: key, of: storage.location)
    }

    func full(at timestamp: UInt64) -> any BackupStorage { storage.folder("full").folder(timestamp.padded(to: 20)) }

    package func index() throws -> HistoryIndex {
        HistoryIndex(
            fulls: try fulls().filter { try full(at: $0).has(BackupManifest.name) },
            checkpoints: try log.names().compactMap { Checkpoint(name: $0) }
        )
    }

    private func fulls() throws -> [UInt64] { try storage.folder("full").names().compactMap { UInt64($0) } }

    /// Whether the history is still there, as far as one or two reads can tell.
    func exists(with checkpoint: Checkpoint?) throws -> Bool {
        guard try storage.has(Self.headerName) else { return false }
        return try checkpoint.map { try log.has($0.name) } ?? true
    }

    // MARK: Changes

    /// - Parameter rows: Encoded, in key order.
    func write(_ rows: [UInt8], level: Int, to name: String, key: SymmetricKey?) throws {
        try SealedFile.write([UInt8(clamping: level)] + rows, label: label(name), to: name, in: log, key: key)
    }

    func read(_ name: String, key: SymmetricKey?) throws(Failure) -> (level: Int, rows: [BackupRow]) {
        guard let bytes = try SealedFile.read(name, label: label(name), in: log, key: key), let level = bytes.first
        else { throw .failed("\(log.path(of: name)) is missing") }
        var reader = BackupRowReader(bytes.dropFirst())
        var rows: [BackupRow] = []
        do throws(MalformedRows) {
            while let row = try reader.next() { rows.append(row) }
        } catch {
            throw .failed("\(log.path(of: name)) is invalid: \(error)")
        }
        return (Int(level), rows)
    }

    private func label(_ name: String) -> String { "\(cluster)/\(id)/\(name)" }

    // MARK: Retention

    /// Keeps the newest full backups, and the changes since the oldest of these.
    func prune(keeping count: Int) throws {
        let kept = try index().fulls.suffix(count)
        guard let oldest = kept.first, let newest = kept.last else { return }
        for timestamp in try fulls() where timestamp < newest && !kept.contains(timestamp) {
            try removeFull(at: timestamp)
        }
        for name in try log.names() where UInt64(name.prefix(20)).map({ $0 <= oldest }) == true {
            try log.remove(name)
        }
    }

    /// The manifest goes first, so that a part of a backup never counts as one.
    func removeFull(at timestamp: UInt64) throws {
        let folder = full(at: timestamp)
        try folder.remove(BackupManifest.name)
        for name in try folder.names() { try folder.remove(name) }
        folder.removeIfEmpty()
    }
}

import BackupFormat
package import Crypto
import FoundationEssentials
import GalaText

/// The continuous backup of one line of a cluster's data. No other cluster, and no older copy of this one, writes to it.
///
///     history-ID/history.json
///                settings/TIMESTAMP.enc
///                full/TIMESTAMP/     an ordinary full backup, at a checkpoint
///                log/                the checkpoints' files, each a ``SealedFile``:  feature level: 1 byte │ row …
///
/// The folder's name and the manifests repeat all of `history.json`, so a history does not depend on that file.
package struct BackupHistory: Sendable {
    private struct Header: Codable {
        /// 2 if names may have a clock time, and 1 in a history that was last extended below level 5.
        let format: Int
        let id: String
        let cluster: String
        let encryption: BackupCipher.Parameters?
    }

    private static let latestFormat = 2
    private static let prefix = "history-"
    static let headerName = "history.json"

    package let storage: any BackupStorage
    package let id: String
    package let cluster: String
    /// As the header and the manifests state it.
    private let encryptions: [BackupCipher.Parameters?]
    private var needsNewerRelease = false

    var log: any BackupStorage { storage.folder("log") }

    /// Returns nil if the folder holds no history.
    init?(_ storage: any BackupStorage) throws(Failure) {
        let header = try Self.header(in: storage)
        let named = storage.location.firstMatch(of: #//history-([0-9a-f]{12})$/#).map { String($0.1) }
        guard let id = named ?? header?.id else { return nil }
        var manifests: [BackupManifest] = []
        for name in try storage.folder("full").names().reversed() where UInt64(name) != nil {
            let folder = storage.folder("full").folder(name)
            guard let manifest = try Failure.unlessDamaged({ try BackupManifest.unchecked(in: folder) }) else {
                continue
            }
            manifests.append(manifest)
            if manifest.cluster == header?.cluster { break }
        }
        // The header's cluster counts unless every manifest contradicts it.
        let confirmed = manifests.first { $0.cluster == header?.cluster } ?? manifests.first
        guard let cluster = confirmed?.cluster ?? header?.cluster else { return nil }
        self.storage = storage
        self.id = id
        self.cluster = cluster
        encryptions = (header.map { [$0.encryption] } ?? []) + manifests.map(\.encryption)
        needsNewerRelease = header?.format ?? 0 > Self.latestFormat
    }

    /// Opens a history for its continuous backup. Nothing that it writes creates the history's folder again.
    init(_ id: String, in destination: any BackupStorage, cluster: String) {
        self.id = id
        self.cluster = cluster
        encryptions = []
        storage = destination.folder(Self.folderName(id)).requiringFolder()
    }

    static func begin(in destination: any BackupStorage, status: BackupStatus, key: SymmetricKey?) throws -> Self {
        let history = Self(newID(), in: destination, cluster: status.cluster)
        try history.writeHeader(to: destination.folder(folderName(history.id)), key: key)
        return history
    }

    static func newID() -> String { SymmetricKey(size: .bits128).withUnsafeBytes { $0.prefix(6).hexadecimal } }

    package static func folderName(_ id: String) -> String { prefix + id }

    static func find(_ id: String, in destination: any BackupStorage) throws(Failure) -> Self? {
        guard S3Storage.isPlain(id[...]) else { return nil }
        return try Self(destination.folder(folderName(id)))
    }

    /// Returns the histories in a destination, or the one whose own folder it is.
    package static func all(in destination: any BackupStorage) throws -> [Self] {
        if let own = try Self(destination) { return [own] }
        return try destination.names().filter { $0.hasPrefix(prefix) }.compactMap { try Self(destination.folder($0)) }
    }

    // MARK: Header

    private static func header(in storage: any BackupStorage) throws(Failure) -> Header? {
        var bytes: [UInt8]?
        switch try Failure.verdict(of: { try storage.read(headerName, limit: 4 << 10) }) {
        case .success(let content): bytes = content
        // The error is the header's only if its folder can be listed.
        case .failure: _ = try storage.names()
        }
        guard let bytes, let header = try? JSONDecoder().decode(Header.self, from: Data(bytes)), header.format >= 1,
            S3Storage.isPlain(header.id[...]), S3Storage.isPlain(header.cluster[...])
        else { return nil }
        return header
    }

    private func writeHeader(to folder: any BackupStorage, key: SymmetricKey?) throws {
        let encryption = key.flatMap { BackupCipher($0).parameters }
        let header = Header(format: Self.latestFormat, id: id, cluster: cluster, encryption: encryption)
        try folder.write([UInt8](JSONEncoder().encode(header)), to: Self.headerName)
    }

    /// Writes the header again if it is damaged, or has an earlier format. Returns whether it was damaged.
    func repairHeader(key: SymmetricKey?) throws -> Bool {
        let header = try Self.header(in: storage)
        let isIntact = header.map { $0.id == id && $0.cluster == cluster && fits(key, $0.encryption) } == true
        if !isIntact || header?.format != Self.latestFormat { try writeHeader(to: storage, key: key) }
        return !isIntact
    }

    /// Fails unless this release can read the history with the key.
    package func checkKey(_ key: SymmetricKey?) throws(Failure) {
        if needsNewerRelease {
            throw .failed(
                "\(storage.path(of: Self.headerName)) needs a newer galactl. If it is only damaged, remove it"
            )
        }
        guard let first = encryptions.first, !encryptions.contains(where: { fits(key, $0) }) else { return }
        _ = try BackupCipher.matching(first, key: key, of: storage.location)
    }

    private func fits(_ key: SymmetricKey?, _ encryption: BackupCipher.Parameters?) -> Bool {
        (try? BackupCipher.matching(encryption, key: key, of: "")) != nil
    }

    // MARK: Data

    func full(at timestamp: UInt64) -> any BackupStorage { storage.folder("full").folder(timestamp.padded(to: 20)) }

    /// Reads and checks the manifest of a full backup.
    func openFull(at timestamp: UInt64, key: SymmetricKey?) throws(Failure) -> BackupFolder {
        let storage = full(at: timestamp)
        guard let folder = try BackupFolder(storage, from: BackupManifest.name, key: key) else {
            throw .failed("\(storage.path(of: BackupManifest.name)) is missing")
        }
        guard folder.manifest.base == nil, folder.manifest.timestamp == String(timestamp),
            folder.manifest.cluster == cluster
        else { throw .failed("\(storage.location) is not the full backup of its name") }
        return folder
    }

    package func index() throws -> HistoryIndex {
        HistoryIndex(fulls: try completeFulls(), checkpoints: try log.names().compactMap { Checkpoint(name: $0) })
    }

    /// Includes the unfinished ones.
    func fulls() throws -> [UInt64] { try storage.folder("full").names().compactMap { UInt64($0) } }

    func completeFulls() throws -> [UInt64] {
        try fulls().filter { try full(at: $0).names(after: "m").contains(BackupManifest.name) }
    }

    /// Returns the names of the files of the checkpoints at and after a timestamp.
    func logNames(from timestamp: UInt64) throws(Failure) -> [String] { try log.names(after: timestamp.padded(to: 20)) }

    /// - Parameter rows: Encoded, in key order.
    func write(_ rows: [UInt8], level: Int, to name: String, key: SymmetricKey?) throws {
        try SealedFile.write([UInt8(clamping: level)] + rows, label: label(name), to: name, in: log, key: key)
    }

    func read(_ name: String, key: SymmetricKey?) throws(Failure) -> (level: Int, rows: [BackupRow], sizeBytes: Int) {
        guard let file = try SealedFile.read(name, label: label(name), in: log, key: key),
            let level = file.content.first
        else { throw .failed("\(log.path(of: name)) is missing") }
        var reader = BackupRowReader(file.content.dropFirst())
        var rows: [BackupRow] = []
        do throws(MalformedRows) {
            while let row = try reader.next() { rows.append(row) }
        } catch {
            throw .failed("\(log.path(of: name)) is invalid: \(error)")
        }
        return (Int(level), rows, file.sizeBytes)
    }

    func label(_ name: String) -> String { "\(cluster)/\(id)/\(name)" }
}

import ArgumentParser
import BackupFormat
import Crypto
import Domain
import Foundation
import GalaText
import KVStore
import Synchronization
import TestAssertions
import Testing

@testable import GalactlBackup
@testable import GalactlCommands

/// A model, and a destination in a temporary folder.
final class ContinuousBackupFixture {
    /// What a restore would load, and what it has said before.
    struct Restored {
        let timestamp: UInt64
        let rows: [BackupRow]
        let bytes: Int
        let isDamaged: Bool
        let said: String
    }

    /// In memory if possible, because a continuous backup syncs every file.
    private static let parent =
        FileManager.default.isWritableFile(atPath: "/dev/shm")
        ? "/dev/shm" : FileManager.default.temporaryDirectory.path

    let root = "\(parent)/gala-follow-\(UUID().uuidString)"
    let cluster = FollowedModel()
    let key: SymmetricKey?
    var options = {
        var options = ContinuousBackup.Options()
        options.interval = .milliseconds(1)
        options.fileBytes = 200
        return options
    }()

    var destination: FolderStorage { FolderStorage(root + "/destination").requiringFolder() }
    /// The command line's folder and key.
    var arguments: [String] { [destination.location] + (key == nil ? [] : ["--key-file", root + "/key"]) }

    init(isEncrypted: Bool = false, writes: Int = 100) throws {
        key = isEncrypted ? SymmetricKey(size: .bits256) : nil
        try FileManager.default.createDirectory(atPath: root + "/destination", withIntermediateDirectories: true)
        if let key { try FolderStorage(root).write(Array(key.withUnsafeBytes { $0.hexadecimal }.utf8), to: "key") }
        cluster.write(writes)
    }

    deinit { try? FileManager.default.removeItem(atPath: root) }

    // MARK: Following

    func makeBackup(
        of source: FollowedModel? = nil,
        to storage: (any BackupStorage)? = nil,
        host: String = "test"
    ) -> ContinuousBackup {
        let source = source ?? cluster
        let storage = storage ?? destination
        var options = options
        options.name = BackupStatus.Destination.name(location: storage.location, host: host)
        options.keyFile = key.map { _ in root + "/key" }
        options.clockMilliseconds = { source.clockMilliseconds }
        return ContinuousBackup(source, to: storage, key: key, options) { _ in }
    }

    /// Writes, takes a checkpoint, and waits for a full backup or a read-back that is due.
    ///
    /// - Returns: The latest checkpoint that the cluster has recorded.
    @discardableResult
    func step(_ backup: ContinuousBackup, writes: Int = 12) async throws -> UInt64 {
        cluster.write(writes)
        do {
            try await backup.step()
        } catch {
            await backup.awaitBackgroundWork()
            throw error
        }
        await backup.awaitBackgroundWork()
        return cluster.state.withLock { $0.records.values.map(\.checkpoint.rawValue).max() ?? 0 }
    }

    /// Has a full backup made, and returns its timestamp.
    @discardableResult
    func makeFull(_ backup: ContinuousBackup) async throws -> UInt64 {
        cluster.requestFullBackup()
        return try await step(backup)
    }

    /// Changes the settings, so that the next checkpoint of a continuous backup that is created after the first call
    /// has them.
    func changeSettings(to secret: String) throws {
        let folder = FolderStorage(root + "/settings")
        try folder.write(Array(#"{"secret": "\#(secret)"}"#.utf8), to: SettingsArchive.nodeFile)
        options.settingsFolder = folder.location
    }

    // MARK: The cluster's view

    func record(of storage: (any BackupStorage)? = nil) throws -> ContinuousBackupRecord {
        let name = BackupStatus.Destination.name(location: (storage ?? destination).location, host: "test")
        let records = cluster.state.withLock { Array($0.records.values) }
        return try require(records.first { $0.destination ?? name == name })
    }

    /// What `galactl doctor` says.
    func health(of storage: (any BackupStorage)? = nil) throws -> BackupHealth {
        try record(of: storage).health(at: Timestamp(cluster.now), continues: true)
    }

    // MARK: The destination

    func histories() throws -> [BackupHistory] { try BackupHistory.all(in: destination) }

    /// The history that the cluster names.
    func history(in storage: (any BackupStorage)? = nil) throws -> BackupHistory {
        try require(try BackupHistory.find(record(of: storage).history, in: storage ?? destination))
    }

    /// Gives the history and the cluster's record the form that they had at level 4: a header of format 1, no clock
    /// times, no checkpoint at the beginning of the log, and one file with the settings.
    func rewriteAsOfLevel4() throws {
        let history = try self.history()
        for var checkpoint in try history.log.names().compactMap({ Checkpoint(name: $0) }) {
            var bytes: [UInt8] = []
            for row in try history.read(checkpoint.name, key: key).rows { row.encode(into: &bytes) }
            try history.log.remove(checkpoint.name)
            checkpoint.clockMilliseconds = nil
            if checkpoint.after != 0 { try history.write(bytes, level: 4, to: checkpoint.name, key: key) }
        }
        if let key, let version = try history.settingsVersions().last {
            try history.settings(version: version, key: key).write(to: history.storage, key: key)
            try FileManager.default.removeItem(atPath: history.settingsFolder.location)
        }
        let older = try header(of: history).replacing(#""format":2"#, with: #""format":1"#)
        try history.storage.write(Array(older.utf8), to: BackupHistory.headerName)
        let known = try record()
        let report = ContinuousBackupRecord(
            follower: known.follower,
            history: known.history,
            checkpoint: known.checkpoint,
            restorable: known.restorable
        )
        cluster.state.withLock { $0.records[""] = report.succeeding(known) }
    }

    func header(of history: BackupHistory) throws -> String {
        String(decoding: try history.storage.read(BackupHistory.headerName, limit: .max) ?? [], as: UTF8.self)
    }

    /// Returns the paths of a folder's files and folders, ascending.
    func paths(in folder: any BackupStorage) throws -> [String] { try folder.names().map(folder.path(of:)) }

    func cut(_ path: String) throws {
        let data = try Data(contentsOf: URL(filePath: path))
        try data.prefix(data.count / 2).write(to: URL(filePath: path))
    }

    /// Returns what a restore would load, or nil if it would have another timestamp. It sorts in many small runs.
    func restored(at timestamp: UInt64, from history: BackupHistory? = nil) throws -> [BackupRow]? {
        let history = try history ?? self.history()
        guard let plan = try history.index().plan(at: timestamp), plan.timestamp == timestamp else { return nil }
        let chain = try HistoryReader(history: history, key: key, runBytes: 300).chain(for: plan).verified()
        let rows = try Self.rows(of: chain)
        return rows.count == chain.manifest.keys ? rows : nil
    }

    /// Reads the destination as `galactl backup restore` does.
    ///
    /// - Parameter answer: The answer to every question; nil for a script.
    func restore(_ options: String..., answer: Bool? = nil) throws -> Restored {
        var said = ""
        var dialogue = PlanDialogue(say: { said += $0 + "\n" }, confirm: nil)
        if let answer { dialogue.confirm = { _ in answer } }
        let result = try RestorePointOptions.parse(options).read(BackupOptions.parse(arguments), dialogue: dialogue)
        let timestamp = UInt64(result.chain.manifest.timestamp) ?? 0
        let rows = try Self.rows(of: result.chain)
        let bytes = BackupSummary(result.chain).bytes
        return Restored(timestamp: timestamp, rows: rows, bytes: bytes, isDamaged: result.isDamaged, said: said)
    }

    /// Returns the secret that `galactl backup restore-settings` would write.
    func restoreSettings(_ options: String...) throws -> String? {
        let dialogue = PlanDialogue(say: { _ in }, confirm: nil)
        let archive = try RestorePointOptions.parse(options)
            .settings(in: destination, key: require(key), dialogue: dialogue)
        return try JSONDecoder().decode([String: String].self, from: archive.files[0].content)["secret"]
    }

    /// Whether a restore has reached a checkpoint, with the cluster's rows.
    func reaches(_ timestamp: UInt64, _ restored: Restored) -> Bool {
        restored.timestamp == timestamp && restored.rows == cluster.rows(at: timestamp)
    }

    static func rows(of chain: BackupChain?) throws -> [BackupRow] {
        var reader = ChainReader(chain)
        var rows = [BackupRow]()
        while let row = try reader.next() { rows.append(row) }
        return rows
    }
}

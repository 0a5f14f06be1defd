import BackupFormat
import Crypto
import Domain
import Foundation
import KVStore
import Synchronization

@testable import GalactlBackup
@testable import GalactlKit

/// A cluster that remembers every write, with small pages and three partitions.
final class FollowedModel: FollowedCluster {
    struct State {
        var now = Timestamp(milliseconds: 1_800_000_000_000).rawValue
        var writes: [(timestamp: UInt64, row: BackupRow)] = []
        var record: BackupStatus.Follower?
        var restorable: UInt64?
        /// Cursors below it have expired.
        var safePoint: UInt64 = 0
        var latestBackup: String?
        var pagesRead = 0
        var isHeld = false
        /// The next record is stored, but its response is lost.
        var losesResponse = false
        var random: UInt64 = 1

        mutating func draw(_ count: UInt64) -> UInt64 {
            random = random &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return (random >> 33) % count
        }

        /// The last row of each key that was written in `(after, through]`.
        func rows(after: UInt64 = 0, through: UInt64) -> [BackupRow] {
            let written = writes.filter { after < $0.timestamp && $0.timestamp <= through }
            let last = Dictionary(written.map { ($0.row.key, $0.row) }) { $1 }
            return last.values.sorted { $0.key.lexicographicallyPrecedes($1.key) }
        }
    }

    let state = Mutex(State())

    func write(_ count: Int) {
        state.withLock { state in
            for _ in 0..<count {
                state.now += 1
                let key: [UInt8] = [0x10, UInt8(state.draw(90))] + "secret".utf8
                let contents: [BackupRow.Content] = [.deleted, .counter(Int64(state.draw(999))), .bytes(key[...])]
                let content = contents[Int(state.draw(3))]
                let row = BackupRow(key: key[...], version: content == .deleted ? 0 : state.now, content)
                state.writes.append((state.now, row))
            }
        }
    }

    func advance(seconds: Int) {
        state.withLock { $0.now = Timestamp($0.now).advanced(by: .seconds(seconds)).rawValue }
    }

    func rows(at timestamp: UInt64) -> [BackupRow] {
        state.withLock { $0.rows(through: timestamp) }.filter { $0.content != .deleted }
    }

    func status() -> BackupStatus {
        advance(seconds: 1)
        let (now, record, base) = state.withLock { ($0.now, $0.record, $0.latestBackup) }
        let time = BackupTime.text(of: now)
        return BackupStatus(
            cluster: "old",
            level: 4,
            timestamp: "\(now)",
            time: time,
            cuts: ["1020", "1040"],
            follower: record,
            base: base
        )
    }

    func page(at timestamp: String, from key: [UInt8], upTo end: [UInt8]) throws -> BackupPage {
        if end != key + [0] { state.withLock { $0.pagesRead += 1 } }
        let rest = rows(at: UInt64(timestamp) ?? 0).drop { $0.key.lexicographicallyPrecedes(key) }
        var bytes = BackupPage.header(next: rest.dropFirst(7).first.map { Array($0.key) })
        for row in rest.prefix(7) { row.encode(into: &bytes) }
        return try BackupPage(bytes)
    }

    func complete(_ timestamp: String, disk: String?) { state.withLock { $0.latestBackup = timestamp } }

    func changes(in range: BackupRange, after cursor: UInt64, through: UInt64) throws -> BackupChangesPage {
        let known = state.withLock { $0 }
        guard cursor >= known.safePoint else { throw SnapshotExpired() }
        let end = min(through, known.writes.filter { $0.timestamp > cursor }.dropFirst(10).first?.timestamp ?? .max)
        var bytes = BackupChangesPage.header(next: end < through ? end : nil)
        for row in known.rows(after: cursor, through: end)
        where !row.key.lexicographicallyPrecedes(range.lower) && row.key.lexicographicallyPrecedes(range.upper) {
            row.encode(into: &bytes)
        }
        return try BackupChangesPage(bytes)
    }

    func record(_ progress: FollowerProgress) throws {
        let isAcknowledged = state.withLock { state in
            if progress.behind { state.isHeld = true }
            guard state.record?.checkpoint == progress.previous else { return false }
            state.record = .init(
                follower: progress.follower,
                history: progress.history,
                checkpoint: progress.checkpoint
            )
            state.restorable = progress.restorable.flatMap { UInt64($0) }
            defer { state.losesResponse = false }
            return !state.losesResponse
        }
        guard isAcknowledged else { throw Failure.failed("not recorded") }
    }
}

/// A model, and a destination in a temporary folder.
final class FollowerFixture {
    let root = FileManager.default.temporaryDirectory.path + "/gala-follow-\(UUID().uuidString)"
    let cluster = FollowedModel()
    let key: SymmetricKey?
    var options = {
        var options = BackupFollower.Options()
        (options.interval, options.fileBytes) = (.milliseconds(1), 200)
        return options
    }()

    var destination: FolderStorage { FolderStorage(root + "/destination").requiringFolder() }

    init(isEncrypted: Bool = false) throws {
        key = isEncrypted ? SymmetricKey(size: .bits256) : nil
        try FileManager.default.createDirectory(atPath: root + "/destination", withIntermediateDirectories: true)
        cluster.write(100)
    }

    deinit { try? FileManager.default.removeItem(atPath: root) }

    func follower() -> BackupFollower { BackupFollower(cluster, to: destination, key: key, options) { _ in } }

    /// Writes, stores a checkpoint and any full backup that is due, and returns the cluster's record of it.
    @discardableResult
    func step(_ follower: BackupFollower, writes: Int = 12) async throws -> UInt64 {
        cluster.write(writes)
        try await follower.step()
        await follower.awaitFullBackup()
        return cluster.state.withLock { $0.record.flatMap { UInt64($0.checkpoint) } ?? 0 }
    }

    func histories() throws -> [BackupHistory] { try BackupHistory.all(in: destination) }

    /// The history that the cluster names.
    func history() throws -> BackupHistory {
        let id = cluster.state.withLock { $0.record?.history ?? "" }
        guard let history = try BackupHistory.find(id, in: destination) else { throw Failure.failed("no history") }
        return history
    }

    /// Returns what a restore would load, or nil if it would have another timestamp.
    func restored(at timestamp: UInt64, from history: BackupHistory? = nil) throws -> [BackupRow]? {
        let history = try history ?? self.history()
        guard let plan = try history.index().plan(at: timestamp), plan.timestamp == timestamp else { return nil }
        let chain = try HistoryReader(history: history, key: key, runBytes: 300).chain(for: plan).verified()
        var reader = ChainReader(chain)
        var rows: [BackupRow] = []
        while let row = try reader.next() { rows.append(row) }
        return rows.count == chain.manifest.keys ? rows : nil
    }
}

import BackupFormat
import Domain
import GalaText
import KVStore
import Synchronization

@testable import GalactlBackup

/// A cluster that remembers every write, with small pages and three partitions. It judges its destinations by the
/// server's rules.
final class FollowedModel: FollowedCluster {
    struct State {
        var now = Timestamp(milliseconds: 1_800_000_000_000).rawValue
        var writes: [(timestamp: UInt64, row: BackupRow)] = []
        var records: [String: ContinuousBackupRecord] = [:]
        /// Every report of damage, in order.
        var damage: [String] = []
        /// How far the machines' clocks are ahead of the cluster's time.
        var clockLeadMilliseconds: Int64 = 0
        /// Cursors below it have expired.
        var safePoint: UInt64 = 0
        var latestBackup: String?
        var pagesRead = 0
        var failsPages = false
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

    private static let idleKey: [UInt8] = [0x11]

    let state = Mutex(State())

    var now: UInt64 { state.withLock { $0.now } }

    var clockMilliseconds: UInt64 {
        state.withLock { UInt64(Int64(Timestamp($0.now).milliseconds) + $0.clockLeadMilliseconds) }
    }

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

    /// Writes what an idle cluster does.
    func renewLease() {
        state.withLock { state in
            state.now += 1
            state.writes.append((state.now, BackupRow(key: Self.idleKey[...], version: state.now, .counter(1))))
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
        let known = state.withLock { $0 }
        let destinations = known.records.values.sorted { $0.id < $1.id }.map { Self.show($0, at: known.now) }
        return BackupStatus(
            cluster: "old",
            level: Int(FeatureLevel.newest.rawValue),
            timestamp: "\(known.now)",
            time: BackupTime.text(of: known.now),
            cuts: ["1020", "1040"],
            base: known.latestBackup,
            destinations: destinations,
            holdsEffects: known.isHeld,
            idleKeys: [Self.idleKey.hexadecimal]
        )
    }

    private static func show(_ record: ContinuousBackupRecord, at now: UInt64) -> BackupStatus.Destination {
        let health = record.health(at: Timestamp(now), continues: true)
        let text = { (timestamp: Timestamp) in String(timestamp.rawValue) }
        var shown = BackupStatus.Destination(
            follower: record.follower,
            history: record.history,
            checkpoint: text(record.checkpoint)
        )
        shown.id = record.id
        shown.destination = record.destination ?? ""
        shown.held = record.isHeld
        shown.restorable = record.restorable == .zero ? nil : text(record.restorable)
        shown.full = record.full.map(text)
        shown.fullRequested = record.fullRequested.map(text)
        shown.error = record.error
        shown.state = health.state.rawValue
        shown.detail = health.detail
        return shown
    }

    func requestFullBackup() {
        advance(seconds: 1)
        state.withLock { state in
            let now = Timestamp(state.now)
            for id in Array(state.records.keys) { state.records[id]?.fullRequested = now }
        }
    }

    func page(at timestamp: String, from key: [UInt8], upTo end: [UInt8]) throws -> BackupPage {
        if state.withLock({ $0.failsPages }) { throw Failure.failed("the cluster is too busy") }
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

    func record(_ progress: ContinuousBackupProgress) throws {
        let report = Self.report(progress)
        let isAcknowledged = state.withLock { state in
            if progress.behind { state.isHeld = true }
            let known = state.records[report.id]
            let isRepeated = known?.follower == report.follower && known?.checkpoint == report.checkpoint
            guard isRepeated || known?.checkpoint == Self.timestamp(progress.previous) else { return false }
            var record = report.succeeding(known)
            record.isHeld = state.isHeld
            record.reported = Timestamp(state.now)
            record.fullRequested = known?.fullRequested
            if let damage = record.damage, damage != known?.damage { state.damage.append(damage) }
            state.records[record.id] = record
            defer { state.losesResponse = false }
            return !state.losesResponse
        }
        guard isAcknowledged else { throw Failure.failed("not recorded") }
    }

    private static func report(_ progress: ContinuousBackupProgress) -> ContinuousBackupRecord {
        var record = ContinuousBackupRecord(
            follower: progress.follower,
            history: progress.history,
            checkpoint: timestamp(progress.checkpoint) ?? .zero,
            restorable: timestamp(progress.restorable) ?? .zero
        )
        record.id = progress.id
        record.destination = progress.destination
        record.intervalSeconds = UInt64(progress.intervalSeconds)
        record.isCopying = progress.copying
        record.verified = timestamp(progress.verified)
        record.full = timestamp(progress.full)
        record.damage = progress.damage
        record.error = progress.error
        return record
    }

    private static func timestamp(_ text: String?) -> Timestamp? { text.flatMap { UInt64($0) }.map { Timestamp($0) } }
}

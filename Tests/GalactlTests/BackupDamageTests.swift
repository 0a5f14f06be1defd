import Domain
import Foundation
import KVStore
import Synchronization
import TestTier
import Testing

@testable import GalactlBackup

/// Damages each kind of file of a history in each way, while its continuous backup runs and while it is stopped.
///
/// Ten minutes after a file has gone, six hours after one has changed, and at once after a restart, `doctor` names only
/// times that a restore reaches. A few checkpoints later, it names the present. In the short tier, running and stopped
/// continuous backups take turns.
@Suite struct BackupDamageTests {
    enum Target: Int, CaseIterable {
        case header, settings, manifest, data, olderManifest, olderData, lastCheckpoint, middleCheckpoint, part
        case settingsFolder, fullFolder, allFullFolders, logFolder, historyFolder

        var needsKey: Bool { self == .settings || self == .settingsFolder }
    }

    /// A folder is cut by removing half of its files, and changed by changing them all.
    enum Way: CaseIterable { case removed, cut, changed, older }

    private static let seeds = TestTier.choose(short: UInt64(1)...1, long: 1...4)

    @Test(arguments: Target.allCases)
    func doctorNamesOnlyTimesThatARestoreReaches(target: Target) async throws {
        for seed in Self.seeds {
            for (number, way) in Way.allCases.enumerated() {
                let alternating = (target.rawValue + number).isMultiple(of: 2)
                for isRunning in TestTier.choose(short: [alternating], long: [true, false]) {
                    // Two consecutive seeds have every combination.
                    let isEncrypted = target.needsKey || (seed + UInt64(number / 2)).isMultiple(of: 2) == isRunning
                    let scene = try DamageRun(target, way, seed: seed, isEncrypted: isEncrypted)
                    do {
                        try await scene.play(isRunning: isRunning)
                    } catch {
                        Issue.record(error, "\(way), seed \(seed), running: \(isRunning), encrypted: \(isEncrypted)")
                    }
                }
            }
        }
    }
}

private struct DamageRun {
    /// One to notice, one to report and to make a full backup, and two until a later checkpoint is reported.
    private static let repairSteps = 4

    private let target: BackupDamageTests.Target
    private let way: BackupDamageTests.Way
    private let fixture: ContinuousBackupFixture
    private let files = FileManager.default

    /// Holds the history as it was one full backup earlier.
    private var older: String { fixture.root + "/older" }

    init(_ target: BackupDamageTests.Target, _ way: BackupDamageTests.Way, seed: UInt64, isEncrypted: Bool) throws {
        self.target = target
        self.way = way
        fixture = try ContinuousBackupFixture(isEncrypted: isEncrypted, writes: 0)
        let name = "\(target) \(way) \(isEncrypted)"
        fixture.cluster.state.withLock { $0.random = name.utf8.reduce(seed) { $0 &* 31 &+ UInt64($1) } }
        fixture.cluster.write(10)
    }

    func play(isRunning: Bool) async throws {
        var backup = try await makeHistory()
        try require(fixture.health().state == .verified, "the intact history is not verified")
        if !isRunning { try await stop(backup) }
        let noticeSeconds = try damage()
        if isRunning {
            for _ in 0..<3 {
                fixture.cluster.advance(seconds: noticeSeconds / 3)
                _ = try? await fixture.step(backup, writes: 2)
            }
        } else {
            backup = fixture.makeBackup()
        }
        let present = fixture.cluster.now
        var last: UInt64 = 0
        for _ in 0..<Self.repairSteps {
            last = try await fixture.step(backup, writes: 2)
            try checkDoctor()
        }
        try require(try claim() ?? 0 > present, "the present is not restorable")
        // A header that has come to name another key or a newer format makes a continuous backup begin a second
        // history.
        let history = try fixture.record().history
        let restored = try fixture.restore("--history", history)
        try require(fixture.reaches(last, restored) && !restored.isDamaged, "a restore says: \(restored.said)")
        let secret = try fixture.key == nil ? "third" : fixture.restoreSettings("--history", history)
        try require(secret == "third", "the settings are not the latest")
        try require(!fixture.cluster.state.withLock { $0.isHeld }, "effects are held")
    }

    /// Three full backups, each with settings of its own; the last has three checkpoints of several files.
    private func makeHistory() async throws -> ContinuousBackup {
        if fixture.key != nil { try fixture.changeSettings(to: "first") }
        let backup = fixture.makeBackup()
        try await fixture.step(backup, writes: 0)
        for (secret, checkpoints) in [("second", 2), ("third", 3)] {
            if secret == "third" { try files.copyItem(atPath: fixture.history().storage.location, toPath: older) }
            if fixture.key != nil { try fixture.changeSettings(to: secret) }
            try await fixture.makeFull(backup)
            for _ in 0..<checkpoints { try await fixture.step(backup, writes: 14) }
        }
        return backup
    }

    private func stop(_ backup: ContinuousBackup) async throws {
        let isKilled = draw(2) == 0
        if isKilled { fixture.cluster.advance(seconds: 33) } else { try await backup.step(isLast: true) }
        try require(fixture.health().state == .unverified, "a stopped follower's backup is not unverified")
    }

    // MARK: Judgement

    /// Returns the timestamp that `doctor` names.
    private func claim() throws -> UInt64? {
        try fixture.health().detail.firstMatch(of: #/can be restored up to .* \(timestamp (\d+)\)/#)
            .flatMap { UInt64($0.1) }
    }

    private func checkDoctor() throws {
        guard let claim = try claim() else { return }
        try require(fixture.reaches(claim, fixture.restore("--at", "\(claim)")), "a restore does not reach that time")
    }

    private func require(_ holds: Bool, _ problem: String) throws {
        if !holds { throw try Failure.failed("\(problem); doctor: \(fixture.health().detail)") }
    }

    // MARK: Damage

    private func draw(_ count: Int) -> Int { fixture.cluster.state.withLock { Int($0.draw(UInt64(count))) } }

    /// Returns the number of seconds in which a running continuous backup must notice it.
    private func damage() throws -> Int {
        let path = try path(in: fixture.history().storage)
        let contents = filesBelow(path)
        switch way {
        case .removed: try files.removeItem(atPath: path)
        case .cut where contents == [path]: try fixture.cut(path)
        case .cut: for file in contents.suffix((contents.count + 1) / 2) { try files.removeItem(atPath: file) }
        case .changed: for file in contents { try flipBit(in: file) }
        case .older:
            let source = try olderCopy()
            try files.removeItem(atPath: path)
            try files.copyItem(atPath: source, toPath: path)
        }
        let isListed = way == .removed || (way != .changed && contents != [path])
        return isListed ? 600 : 6 * 3_600
    }

    /// A header never changes, so its older copy is that of an earlier history.
    private func olderCopy() throws -> String {
        guard target == .header else { return try path(in: FolderStorage(older)) }
        let earlier = try BackupHistory.begin(in: FolderStorage(older), status: fixture.cluster.status(), key: nil)
        return try path(in: earlier.storage)
    }

    private func path(in history: any BackupStorage) throws -> String {
        func any(_ paths: [String]) throws -> String {
            try require(!paths.isEmpty, "the history has no such file")
            return paths[draw(paths.count)]
        }
        let fulls = try fixture.paths(in: history.folder("full"))
        let newest = fulls.last ?? ""
        let previous = fulls.dropLast().last ?? ""
        let log = try history.folder("log").names(after: newest.suffix(20) + "~").map(history.folder("log").path(of:))
        let checkpoints = log.filter { $0.hasSuffix(".log") }
        return switch target {
        case .header: history.path(of: BackupHistory.headerName)
        case .settings: try any(fixture.paths(in: history.folder("settings")).suffix(1))
        case .manifest: "\(newest)/\(BackupManifest.name)"
        case .data: try any(filesBelow(newest).filter { $0.contains(".lz4") })
        case .olderManifest: "\(previous)/\(BackupManifest.name)"
        case .olderData: try any(filesBelow(previous).filter { $0.contains(".lz4") })
        case .lastCheckpoint: try any(checkpoints.suffix(1))
        case .middleCheckpoint: try any(checkpoints.dropLast())
        case .part: try any(log.filter { $0.hasSuffix(".part") })
        case .settingsFolder: history.path(of: "settings")
        case .fullFolder: newest
        case .allFullFolders: history.path(of: "full")
        case .logFolder: history.path(of: "log")
        case .historyFolder: history.location
        }
    }

    /// Returns a file itself, or all files in and below a folder, ascending.
    private func filesBelow(_ path: String) -> [String] {
        (try? fixture.paths(in: FolderStorage(path)))?.flatMap(filesBelow) ?? [path]
    }

    private func flipBit(in path: String) throws {
        var data = try Data(contentsOf: URL(filePath: path))
        data[draw(data.count)] ^= 1 << draw(8)
        try data.write(to: URL(filePath: path))
    }
}

import ArgumentParser
import Domain
import Foundation
import Synchronization
import TestAssertions
import Testing

@testable import GalactlBackup
@testable import GalactlCommands

/// A backup is verified only if it can replace the machine, and nothing but damage is called damage.
@Suite struct ReplaceableBackupTests {
    /// A folder under another path, which refuses reads while a file exists.
    private struct Remote: BackupStorage {
        let inner: any BackupStorage
        let location: String
        var capFile = ""

        func write(_ bytes: [UInt8], to name: String) throws(Failure) { try inner.write(bytes, to: name) }
        func remove(_ name: String) throws(Failure) { try inner.remove(name) }
        func names() throws(Failure) -> [String] { try inner.names() }

        func folder(_ name: String) -> any BackupStorage {
            Self(inner: inner.folder(name), location: path(of: name), capFile: capFile)
        }

        func read(_ name: String, limit: Int) throws(Failure) -> [UInt8]? {
            if FileManager.default.fileExists(atPath: capFile) { throw .unreadable("status 403: cap exceeded") }
            return try inner.read(name, limit: limit)
        }
    }

    private let fixture: ContinuousBackupFixture
    private var root: FolderStorage { FolderStorage(fixture.root) }

    init() throws {
        fixture = try ContinuousBackupFixture(isEncrypted: true, writes: 10)
        try fixture.changeSettings(to: "first")
    }

    /// Takes enough checkpoints to notice a change and to report it, and returns the last.
    @discardableResult
    private func settle(_ backup: ContinuousBackup, after seconds: Int = 60) async throws -> UInt64 {
        fixture.cluster.advance(seconds: seconds)
        try await fixture.step(backup, writes: 1)
        return try await fixture.step(backup, writes: 1)
    }

    private func isUnverified(naming words: String) throws -> Bool {
        try fixture.health().state == .unverified && fixture.health().detail.contains(words)
    }

    @Test func oversizedSettingsAreReportedWhileTheDataGoesOn() async throws {
        let running = fixture.makeBackup()
        let restarted = fixture.makeBackup()
        try await settle(running)
        try root.folder("settings").write([UInt8](repeating: 0, count: 9 << 20), to: "core")
        try fixture.changeSettings(to: "second")
        for backup in [running, restarted] {
            let last = try await settle(backup)
            expect(try isUnverified(naming: "move core") && fixture.reaches(last, fixture.restore()))
        }
        for backup in [running, restarted, running] { try await settle(backup, after: 35) }
        try await expectEqual(fixture.record().follower, restarted.id)
        try root.folder("settings").remove("core")
        try await settle(restarted)
        try expectEqual(fixture.health().state, .verified)
        try expectEqual(fixture.restoreSettings(), "second")
    }

    @Test(arguments: [nil, 10, 64])
    func aRemovedCutOrReplacedKeyFileIsReported(digits: Int?) async throws {
        let backup = fixture.makeBackup()
        try await settle(backup)
        let original = try root.read("key", limit: 100) ?? []
        try root.remove("key")
        if let digits { try root.write([UInt8](repeating: UInt8(ascii: "a"), count: digits), to: "key") }
        try await settle(backup)
        expect(try isUnverified(naming: "no longer holds"))
        try root.write(original, to: "key")
        let last = try await settle(backup)
        try expectEqual(fixture.health().state, .verified)
        expect(try fixture.reaches(last, fixture.restore()))
    }

    @Test func theNextCheckpointHasChangedSettings() async throws {
        let backup = fixture.makeBackup()
        try await settle(backup)
        try fixture.changeSettings(to: "second")
        try await fixture.step(backup, writes: 1)
        try expectEqual(fixture.restoreSettings(), "second")
    }

    @Test func aReplacedKeyOpensNoLaterSettings() async throws {
        let backup = fixture.makeBackup()
        try await settle(backup)
        try root.write([UInt8](repeating: UInt8(ascii: "a"), count: 64), to: "key")
        try fixture.changeSettings(to: "second")
        try await settle(backup)
        try await backup.step(isLast: true)
        try expectEqual(fixture.restoreSettings(), "first")
    }

    @Test func verifyNamesACutFileOfSettings() async throws {
        try await settle(fixture.makeBackup())
        let verify = try BackupVerify.parse(fixture.arguments)
        try verify.point.checkSettings(verify.backup)
        let path = try fixture.paths(in: fixture.history().settingsFolder)[0]
        try fixture.cut(path)
        let failure = expectThrows(Failure.self) { try verify.run() }
        expectEqual(failure?.description.contains(path), true)
    }

    @Test func aRefusedReadIsNoDamage() async throws {
        let folder = fixture.destination
        let backup = fixture.makeBackup(
            to: Remote(inner: folder, location: folder.location, capFile: root.path(of: "cap"))
        )
        try await settle(backup)
        try root.write([], to: "cap")
        let last = try await settle(backup, after: 6 * 3_600)
        expect(try isUnverified(naming: "403") && fixture.reaches(last, fixture.restore()))
        try root.remove("cap")
        try await settle(backup, after: 600)
        try expectEqual(fixture.health().state, .verified)
        try expectEqual(fixture.history().fulls().count, 1)
        expect(fixture.cluster.state.withLock { $0.damage.isEmpty })
    }

    @Test func aDrillThatCannotReportStillReadsTheBackup() async throws {
        let drill = try BackupDrill.parse([
            root.path(of: "lost-backup"), "--report", "--token-file", root.path(of: "no-token"),
        ])
        let failure = await expectThrows(Failure.self) { try await drill.run() }
        expectEqual(failure?.description.contains("lost-backup"), true)
    }

    @Test func aReportedDrillTakesTheClustersOwnHistory() async throws {
        try await settle(fixture.makeBackup())
        let other = FollowedModel()
        other.write(10)
        other.advance(seconds: 3_600)
        try await fixture.step(fixture.makeBackup(of: other))
        let drill = try BackupDrill.parse(fixture.arguments)
        let own = try fixture.history()
        try expectComparison(drill.point.choose(in: fixture.destination, prefersNewest: true)?.0.id, !=, own.id)
        expectEqual(drill.ownHistory(fixture.cluster.status()), own.id)
        try FileManager.default.removeItem(atPath: own.storage.location)
        expectEqual(drill.ownHistory(fixture.cluster.status()), own.id)
    }

    @Test(arguments: [false, true])
    func aCopyUnderTheSamePathBecomesASecondDestination(isStale: Bool) async throws {
        let original = fixture.makeBackup()
        try await settle(original)
        let path = fixture.destination.location
        try FileManager.default.copyItem(atPath: path, toPath: root.path(of: "copy"))
        if isStale { try await settle(original) }
        let second = fixture.makeBackup(to: Remote(inner: root.folder("copy"), location: path), host: "other")
        for _ in 0..<3 {
            for backup in [second, original] { try await settle(backup, after: 10) }
        }
        let state = fixture.cluster.state.withLock { $0 }
        expectEqual(state.records.count, 2)
        expectAll(state.records.values) { $0.verified != nil }
        expect(state.damage.isEmpty && !state.isHeld)
    }

    @Test func twoMachinesWithOneSharedFolderHaveOneHistory() async throws {
        let first = fixture.makeBackup()
        let second = fixture.makeBackup(host: "other")
        for _ in 0..<3 {
            for backup in [first, second] { try await settle(backup, after: 20) }
        }
        try expectEqual(fixture.histories().count, 1)
    }

    @Test func aNightlyBaseGetsAWarning() {
        expect(BackupCreate.warning(aboutBase: "/var/backups/gala/2026-11-21T030000Z/") != nil)
        expectNil(BackupCreate.warning(aboutBase: "/var/backups/gala/monday"))
    }

    @Test func anObjectStoreIsReadBackDaily() throws {
        try expectEqual(["s3://backups/gala", "/mnt/nas"].map { try BackupFollow.parse([$0]).verifyHours }, [24, 6])
    }
}

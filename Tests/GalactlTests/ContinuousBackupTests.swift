import ArgumentParser
import BackupFormat
import Crypto
import Domain
import Foundation
import KVStore
import Synchronization
import TestAssertions
import Testing

@testable import GalactlBackup
@testable import GalactlCommands

@Suite struct ContinuousBackupTests {
    @Test(arguments: [false, true], [false, true])
    func everyCheckpointEqualsTheClusterAcrossRestarts(isEncrypted: Bool, isOfLevel4: Bool) async throws {
        let fixture = try ContinuousBackupFixture(isEncrypted: isEncrypted)
        var backup = fixture.makeBackup()
        var checkpoints: [UInt64] = []
        for (number, writes) in [0, 5, 0, 80, 3, 40, 12, 60, 1].enumerated() {
            if number % 4 == 3 { backup = fixture.makeBackup() }
            if writes == 0 { fixture.cluster.advance(seconds: 60) }
            checkpoints.append(try await fixture.step(backup, writes: writes))
        }
        if isOfLevel4 { try fixture.rewriteAsOfLevel4() }
        for checkpoint in checkpoints {
            try expectEqual(fixture.restored(at: checkpoint), fixture.cluster.rows(at: checkpoint))
        }
        let index = try fixture.history().index()
        try expectEqual(fixture.histories().count, 1)
        expectEqual(index.fulls, [checkpoints[0]])
        expectEqual(index.windows, [checkpoints[0]...checkpoints[8]])
        expectEqual(index.plan(at: checkpoints[4] - 1)?.timestamp, checkpoints[3])
        expectNil(index.plan(at: checkpoints[0] - 1))
        try expectEqual(fixture.record().restorable.rawValue, checkpoints[7])
        expect(!fixture.cluster.state.withLock { $0.isHeld })
    }

    @Test func anIdleClusterStoresOneCheckpointAMinuteAndStaysVerified() async throws {
        let fixture = try ContinuousBackupFixture()
        fixture.options.fileBytes = BackupFolder.fileBytes
        let backup = fixture.makeBackup()
        try await fixture.step(backup)
        for _ in 0..<30 {
            fixture.cluster.advance(seconds: 4)
            fixture.cluster.renewLease()
            try await fixture.step(backup, writes: 0)
            try expectEqual(fixture.health().state, .verified)
        }
        try expectEqual(fixture.history().log.names().count, 3)
        let last = try await fixture.step(backup, writes: 1)
        expect(try fixture.reaches(last, fixture.restore()))
    }

    @Test func aRequestedFullBackupIsMadeOnceAndReported() async throws {
        let fixture = try ContinuousBackupFixture()
        let backup = fixture.makeBackup()
        let first = try await fixture.step(backup)
        fixture.cluster.requestFullBackup()
        let requested = try await fixture.step(backup, writes: 0)
        try await fixture.step(backup, writes: 0)
        try expectEqual(fixture.record().full?.rawValue, requested)
        try await fixture.step(fixture.makeBackup())
        try expectEqual(fixture.history().index().fulls, [first, requested])
    }

    @Test func aHistoryOfLevel4IsContinued() async throws {
        let fixture = try ContinuousBackupFixture(isEncrypted: true)
        try fixture.changeSettings(to: "released")
        let released = fixture.makeBackup()
        let first = try await fixture.step(released)
        let second = try await fixture.step(released, writes: 1)
        try fixture.rewriteAsOfLevel4()
        let history = try fixture.history()
        try expectContains(fixture.header(of: history), #""format":1"#)
        try expectEqual(history.storage.names(), ["full", "history.json", "log", "settings.enc"])
        try expectEqual(history.log.names(), ["\(second.padded(to: 20))-\(first.padded(to: 20))-1.log"])

        try fixture.changeSettings(to: "new")
        let backup = fixture.makeBackup()
        try await fixture.step(backup)
        try expectContains(fixture.header(of: history), #""format":2"#)
        let last = try await fixture.step(backup)
        try expectEqual(history.index().fulls, [first])
        try expectEqual(fixture.health().state, .verified)
        expect(try fixture.reaches(last, fixture.restore()))
        expect(try fixture.reaches(second, fixture.restore("--at", BackupTime.text(of: second))))
        try expectEqual(fixture.restoreSettings("--at", "\(second)"), "released")
        try expectEqual(fixture.restoreSettings(), "new")
    }

    @Test func aHistoryOfANewerFormatIsRefused() async throws {
        let fixture = try ContinuousBackupFixture()
        try await fixture.step(fixture.makeBackup())
        let history = try fixture.history()
        let newer = #"{"format": 3, "id": "\#(history.id)", "cluster": "old"}"#
        try history.storage.write(Array(newer.utf8), to: BackupHistory.headerName)
        let refusal = expectThrows(Failure.self) { try fixture.restore() }
        expectEqual(refusal?.description.contains("newer galactl"), true)
    }

    @Test func aLostResponseDoesNotEndTheHistory() async throws {
        let fixture = try ContinuousBackupFixture()
        let backup = fixture.makeBackup()
        try await fixture.step(backup)
        fixture.cluster.state.withLock { $0.losesResponse = true }
        await expectThrows(Failure.self) { try await fixture.step(backup, writes: 50) }
        let last = try await fixture.step(backup)
        try expectEqual(fixture.restored(at: last), fixture.cluster.rows(at: last))
        try expectEqual(fixture.histories().count, 1)
    }

    @Test func anOutageBeyondTheRetentionEndsWithANewFullBackup() async throws {
        let fixture = try ContinuousBackupFixture()
        let backup = fixture.makeBackup()
        let first = try await fixture.step(backup)
        let before = try await fixture.step(backup)
        try FileManager.default.moveItem(atPath: fixture.destination.location, toPath: fixture.root + "/unmounted")
        for _ in 0..<2 { await expectThrows(Failure.self) { try await fixture.step(backup) } }
        expect(!FileManager.default.fileExists(atPath: fixture.destination.location))
        fixture.cluster.state.withLock { $0.safePoint = $0.now }
        try FileManager.default.moveItem(atPath: fixture.root + "/unmounted", toPath: fixture.destination.location)

        // Until the full backup is complete, the later checkpoints do not count.
        fixture.cluster.advance(seconds: 3_600)
        let inGap = BackupTime.text(of: fixture.cluster.now)
        fixture.cluster.state.withLock { $0.failsPages = true }
        for _ in 0..<2 { try await fixture.step(backup) }
        let history = try fixture.history()
        try expectEqual(fixture.record().restorable.rawValue, before)
        try expectEqual(fixture.health().state, .late)
        expectThrows(Failure.self) { try fixture.restore() }

        fixture.cluster.state.withLock { $0.failsPages = false }
        fixture.cluster.advance(seconds: 600)
        let healed = try await fixture.step(backup)
        let last = try await fixture.step(backup)
        try expectEqual(history.index().windows, [first...before, healed...last])
        try expectEqual(fixture.restored(at: last), fixture.cluster.rows(at: last))
        try expectEqual(fixture.record().restorable.rawValue, healed)
        try expectEqual(fixture.health().state, .verified)
        let restored = try fixture.restore("--at", inGap)
        expect(fixture.reaches(before, restored))
        expectContains(restored.said, "1 h 0 min before --at")
    }

    @Test(arguments: [false, true])
    func anOlderCopyHoldsItsEffectsAndLeavesTheHistoryAlone(isBackupRestarted: Bool) async throws {
        let fixture = try ContinuousBackupFixture()
        var backup = fixture.makeBackup()
        try await fixture.step(backup)
        var image = fixture.cluster.state.withLock { $0 }
        let last = try await fixture.step(backup)
        let original = try fixture.history()
        let expected = fixture.cluster.rows(at: last)
        image.now = last
        image.random = 77
        fixture.cluster.state.withLock { [image] in $0 = image }
        if isBackupRestarted { backup = fixture.makeBackup() }
        let diverged = try await fixture.step(backup)
        expect(fixture.cluster.state.withLock { $0.isHeld })
        try expectEqual(original.index().end, last)
        try expectEqual(fixture.restored(at: last, from: original), expected)
        try expectComparison(fixture.history().id, !=, original.id)
        try expectEqual(fixture.restored(at: diverged), fixture.cluster.rows(at: diverged))

        func choose(_ arguments: String...) throws -> String? {
            try RestorePointOptions.parse(arguments).choose(in: fixture.destination, prefersNewest: false)?.0.id
        }
        expectThrows(Failure.self) { try choose() }
        try expectEqual(choose("--history", original.id), original.id)
        try expectEqual(choose("--at", "\(last)"), original.id)
    }

    @Test func theLatestContinuousBackupTakesOverAndTheOtherStandsBy() async throws {
        let fixture = try ContinuousBackupFixture()
        let first = fixture.makeBackup()
        let second = fixture.makeBackup()
        try await fixture.step(first)
        let taken = try await fixture.step(second)
        try await expectEqual(fixture.step(first), taken)
        fixture.cluster.advance(seconds: 61)
        let last = try await fixture.step(first)
        expectComparison(last, >, taken)
        try expectEqual(fixture.restored(at: last), fixture.cluster.rows(at: last))
        try expectEqual(fixture.histories().count, 1)
        expect(!fixture.cluster.state.withLock { $0.isHeld })
    }

    @Test func retentionKeepsTheNewestFullBackupsAndOtherHistories() async throws {
        let fixture = try ContinuousBackupFixture()
        fixture.options.keep = 2
        let backup = fixture.makeBackup()
        let early = try await fixture.step(backup)
        let other = try fixture.history()
        fixture.cluster.state.withLock { $0.records = [:] }
        var checkpoints: [UInt64] = []
        for _ in 0..<4 {
            fixture.cluster.advance(seconds: 86_400)
            checkpoints += [try await fixture.step(backup), try await fixture.step(backup)]
        }
        let history = try fixture.history()
        try expectEqual(history.index().windows, [checkpoints[4]...checkpoints[7]])
        try expectEqual(history.storage.folder("full").names().count, 2)
        expect(try history.storage.folder("log").names().allSatisfy { UInt64($0.prefix(20)) ?? 0 >= checkpoints[4] })
        for checkpoint in checkpoints[4...] {
            try expectEqual(fixture.restored(at: checkpoint), fixture.cluster.rows(at: checkpoint))
        }
        try expectEqual(fixture.restored(at: early, from: other), fixture.cluster.rows(at: early))
    }

    @Test(arguments: [false, true])
    func aChangedOrSubstitutedFileIsNeverRestored(isEncrypted: Bool) async throws {
        let fixture = try ContinuousBackupFixture(isEncrypted: isEncrypted)
        let backup = fixture.makeBackup()
        let full = try await fixture.step(backup)
        let last = try await fixture.step(backup, writes: 20)
        let log = try fixture.history().storage.folder("log")
        let names = try log.names(after: "\(full.padded(to: 20))~")
        let original = try require(try log.read(names[0], limit: .max))
        expectComparison(String(decoding: original, as: UTF8.self).contains("secret"), !=, isEncrypted)
        let expected = fixture.cluster.rows(at: last)
        for index in stride(from: 0, to: original.count, by: 7) {
            var changed = original
            changed[index] ^= 1 << (index % 8)
            try Data(changed).write(to: URL(filePath: log.path(of: names[0])))
            do { try expectEqual(fixture.restored(at: last), expected) } catch {
                expectContains("\(error)", names[0])
            }
        }
        try log.write(try require(try log.read(names[1], limit: .max)), to: names[0])
        expectThrows(Failure.self) { try fixture.restored(at: last) }
    }

    @Test func aParallelIncrementalBackupAtAnEarlierTimeHasThatTimesKeys() async throws {
        let fixture = try ContinuousBackupFixture()
        var base: BackupChain?
        for name in ["a", "b"] {
            let timestamp = fixture.cluster.state.withLock { $0.now }
            fixture.cluster.write(30)
            let storage = fixture.destination.folder(name)
            var writer = BackupWriter(source: fixture.cluster, storage: storage, base: base, key: nil)
            writer.timestamp = timestamp
            writer.limits = FileCutter.Limits(bytes: 100, keys: 9)
            _ = try await writer.run()
            base = try BackupChain(storage, key: nil) { FolderStorage($0) }.verified()
            try expectEqual(ContinuousBackupFixture.rows(of: base), fixture.cluster.rows(at: timestamp))
        }
        try expectEqual(BackupList.entries(in: fixture.destination).map(\.history), [nil, nil])
    }

    @Test func settingsComeBackForANewClusterOfOneNode() async throws {
        let fixture = try ContinuousBackupFixture(isEncrypted: true)
        let old = FolderStorage(fixture.root + "/old")
        let new = FolderStorage(fixture.root + "/new")
        try old.write(
            Array(#"{"cluster": {"id": "old", "peers": {"2": "b:1"}}, "node": {"id": 1}}"#.utf8),
            to: "node.json"
        )
        try old.write(Array("FIRST_START=--bootstrap".utf8), to: "first-start")
        fixture.options.settingsFolder = old.location
        let backup = fixture.makeBackup()
        try await fixture.step(backup)
        try old.folder("backup").write([0, 255], to: "key")
        fixture.cluster.advance(seconds: 60)
        try await fixture.step(backup)

        let archive = try RestorePointOptions.parse([])
            .settings(
                in: fixture.destination,
                key: require(fixture.key),
                dialogue: PlanDialogue(say: { _ in }, confirm: nil)
            )
        let restored = try RestoredCluster(archive)
        try restored.writeSingleNode(to: new.location)
        let cluster = restored.id
        let settings = try JSONDecoder().decode(SettingsFile.self, from: Data(new.read("node.json", limit: .max) ?? []))
        expectComparison(cluster, !=, "old")
        expectComparison(cluster.count, <=, 16)
        expectEqual(settings.sections["cluster"], ["id": .text(cluster)])
        try expectEqual(new.read("backup/key", limit: .max), [0, 255])
        try expectEqual(new.read("first-start", limit: .max), Array("FIRST_START=--bootstrap --restore\n".utf8))
        expectThrows(Failure.self) { try restored.writeSingleNode(to: new.location) }
        expectThrows(Failure.self) { try WritingOptions.parse(["--settings", old.location]).check(nil) }
    }

    @Test(
        arguments: [(9_999_950, 0), (9_000_000, 0), (6_400_500, 6_400_000), (6_000_000, 6_400_000)]
            as [(UInt64, UInt64)]
    )
    func theLastPassingMomentIsFoundWithinTheRetention(broken: UInt64, safePoint: UInt64) async throws {
        let found = try await Verify.lastPassing(before: 10_000_000) { time in
            time < safePoint ? .expired : time < broken ? .passes : .fails
        }
        expect(found.map { broken - 100..<broken ~= $0 } ?? (broken < safePoint))
    }
}

import ArgumentParser
import BackupFormat
import Crypto
import Foundation
import Synchronization
import Testing

@testable import GalactlBackup
@testable import GalactlKit

@Suite struct BackupFollowerTests {
    @Test(arguments: [false, true])
    func everyCheckpointEqualsTheClusterAcrossRestarts(isEncrypted: Bool) async throws {
        let fixture = try FollowerFixture(isEncrypted: isEncrypted)
        var follower = fixture.follower()
        var checkpoints: [UInt64] = []
        for (number, writes) in [0, 5, 0, 80, 3, 40, 12, 60, 1].enumerated() {
            if number % 4 == 3 { follower = fixture.follower() }
            checkpoints.append(try await fixture.step(follower, writes: writes))
        }
        for checkpoint in checkpoints {
            #expect(try fixture.restored(at: checkpoint) == fixture.cluster.rows(at: checkpoint))
        }
        let index = try fixture.history().index()
        #expect(try fixture.histories().count == 1 && index.fulls == [checkpoints[0]])
        #expect(index.windows == [checkpoints[0]...checkpoints[8]])
        #expect(
            index.plan(at: checkpoints[4] - 1)?.timestamp == checkpoints[3] && index.plan(at: checkpoints[0] - 1) == nil
        )
        #expect(fixture.cluster.state.withLock { $0.restorable == checkpoints[7] && !$0.isHeld })
    }

    @Test func aLostResponseDoesNotEndTheHistory() async throws {
        let fixture = try FollowerFixture()
        let follower = fixture.follower()
        try await fixture.step(follower)
        fixture.cluster.state.withLock { $0.losesResponse = true }
        await #expect(throws: Failure.self) { try await fixture.step(follower, writes: 50) }
        let last = try await fixture.step(follower)
        #expect(try fixture.restored(at: last) == fixture.cluster.rows(at: last))
        #expect(try fixture.histories().count == 1)
    }

    @Test func anOutageBeyondTheRetentionEndsWithANewFullBackup() async throws {
        let fixture = try FollowerFixture()
        let follower = fixture.follower()
        let (first, before) = (try await fixture.step(follower), try await fixture.step(follower))
        try FileManager.default.moveItem(atPath: fixture.destination.location, toPath: fixture.root + "/unmounted")
        for _ in 0..<2 { await #expect(throws: Failure.self) { try await fixture.step(follower) } }
        #expect(!FileManager.default.fileExists(atPath: fixture.destination.location))
        fixture.cluster.state.withLock { $0.safePoint = $0.now }
        try FileManager.default.moveItem(atPath: fixture.root + "/unmounted", toPath: fixture.destination.location)

        // Until the full backup is complete, the later checkpoints do not count.
        for _ in 0..<2 { try await follower.step(beginsFull: false) }
        let history = try fixture.history()
        #expect(fixture.cluster.state.withLock { $0.restorable } == before)
        #expect(throws: Failure.self) { try RestorePointOptions.parse([]).plan(history, history.index()) }

        let (healed, last) = (try await fixture.step(follower), try await fixture.step(follower))
        #expect(try history.index().windows == [first...before, healed...last])
        #expect(try fixture.restored(at: last) == fixture.cluster.rows(at: last))
        #expect(fixture.cluster.state.withLock { $0.restorable } == healed)
    }

    @Test(arguments: [false, true])
    func anOlderCopyHoldsItsEffectsAndLeavesTheHistoryAlone(isFollowerRestarted: Bool) async throws {
        let fixture = try FollowerFixture()
        var follower = fixture.follower()
        try await fixture.step(follower)
        var image = fixture.cluster.state.withLock { $0 }
        let last = try await fixture.step(follower)
        let (original, expected) = (try fixture.history(), fixture.cluster.rows(at: last))
        (image.now, image.random) = (last, 77)
        fixture.cluster.state.withLock { [image] in $0 = image }
        if isFollowerRestarted { follower = fixture.follower() }
        let diverged = try await fixture.step(follower)
        #expect(fixture.cluster.state.withLock { $0.isHeld })
        #expect(try original.index().end == last && fixture.restored(at: last, from: original) == expected)
        #expect(
            try fixture.history().id != original.id
                && fixture.restored(at: diverged) == fixture.cluster.rows(at: diverged)
        )

        func choose(_ arguments: String...) throws -> String? {
            try RestorePointOptions.parse(arguments).choose(in: fixture.destination, prefersNewest: false)?.0.id
        }
        #expect(throws: Failure.self) { try choose() }
        #expect(try choose("--history", original.id) == original.id && choose("--at", "\(last)") == original.id)
    }

    @Test func theLatestFollowerTakesOverAndTheOtherStandsBy() async throws {
        let fixture = try FollowerFixture()
        let (first, second) = (fixture.follower(), fixture.follower())
        try await fixture.step(first)
        let taken = try await fixture.step(second)
        #expect(try await fixture.step(first) == taken)
        fixture.cluster.advance(seconds: 61)
        let last = try await fixture.step(first)
        #expect(try last > taken && fixture.restored(at: last) == fixture.cluster.rows(at: last))
        #expect(try fixture.histories().count == 1 && !fixture.cluster.state.withLock { $0.isHeld })
    }

    @Test func retentionKeepsTheNewestFullBackupsAndOtherHistories() async throws {
        let fixture = try FollowerFixture()
        fixture.options.keep = 2
        let follower = fixture.follower()
        let early = try await fixture.step(follower)
        let other = try fixture.history()
        fixture.cluster.state.withLock { $0.record = nil }
        var checkpoints: [UInt64] = []
        for _ in 0..<4 {
            fixture.cluster.advance(seconds: 86_400)
            checkpoints += [try await fixture.step(follower), try await fixture.step(follower)]
        }
        let history = try fixture.history()
        #expect(try history.index().windows == [checkpoints[4]...checkpoints[7]])
        #expect(try history.storage.folder("full").names().count == 2)
        #expect(try history.storage.folder("log").names().allSatisfy { UInt64($0.prefix(20)) ?? 0 > checkpoints[4] })
        for checkpoint in checkpoints[4...] {
            #expect(try fixture.restored(at: checkpoint) == fixture.cluster.rows(at: checkpoint))
        }
        #expect(try fixture.restored(at: early, from: other) == fixture.cluster.rows(at: early))
    }

    @Test(arguments: [false, true])
    func aChangedOrSubstitutedFileIsNeverRestored(isEncrypted: Bool) async throws {
        let fixture = try FollowerFixture(isEncrypted: isEncrypted)
        let follower = fixture.follower()
        try await fixture.step(follower)
        let last = try await fixture.step(follower, writes: 20)
        let log = try fixture.history().storage.folder("log")
        let names = try log.names()
        let original = try #require(try log.read(names[0], limit: .max))
        #expect(String(decoding: original, as: UTF8.self).contains("secret") != isEncrypted)
        let expected = fixture.cluster.rows(at: last)
        for index in stride(from: 0, to: original.count, by: 7) {
            var changed = original
            changed[index] ^= 1 << (index % 8)
            try Data(changed).write(to: URL(filePath: log.path(of: names[0])))
            do { #expect(try fixture.restored(at: last) == expected) } catch { #expect("\(error)".contains(names[0])) }
        }
        try log.write(try #require(try log.read(names[1], limit: .max)), to: names[0])
        #expect(throws: Failure.self) { try fixture.restored(at: last) }
    }

    @Test func aParallelIncrementalBackupAtAnEarlierTimeHasThatTimesKeys() async throws {
        let fixture = try FollowerFixture()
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
            var (reader, rows) = (ChainReader(base), [BackupRow]())
            while let row = try reader.next() { rows.append(row) }
            #expect(rows == fixture.cluster.rows(at: timestamp))
        }
        #expect(try BackupList.entries(in: fixture.destination).map(\.history) == [nil, nil])
    }

    @Test func settingsComeBackForANewClusterOfOneNode() async throws {
        let fixture = try FollowerFixture(isEncrypted: true)
        let (old, new) = (FolderStorage(fixture.root + "/old"), FolderStorage(fixture.root + "/new"))
        try old.write(
            Array(#"{"cluster": {"id": "old", "peers": {"2": "b:1"}}, "node": {"id": 1}}"#.utf8),
            to: "node.json"
        )
        try old.write(Array("FIRST_START=--bootstrap".utf8), to: "first-start")
        fixture.options.settingsFolder = old.location
        let follower = fixture.follower()
        try await fixture.step(follower)
        try old.folder("backup").write([0, 255], to: "key")
        fixture.cluster.advance(seconds: 60)
        try await fixture.step(follower)

        let archive = try SettingsArchive(from: fixture.history().storage, key: #require(fixture.key))
        let cluster = try archive.unpack(into: new.location)
        let settings = try JSONDecoder().decode(SettingsFile.self, from: Data(new.read("node.json", limit: .max) ?? []))
        #expect(cluster != "old" && cluster.count <= 16 && settings.sections["cluster"] == ["id": .text(cluster)])
        #expect(try new.read("backup/key", limit: .max) == [0, 255])
        #expect(try new.read("first-start", limit: .max) == Array("FIRST_START=--bootstrap --restore\n".utf8))
        #expect(throws: Failure.self) { try archive.unpack(into: new.location) }
        #expect(throws: Failure.self) { try WritingOptions.parse(["--settings", old.location]).archive(nil) }
    }

    @Test(
        arguments: [(9_999_950, 0), (9_000_000, 0), (6_400_500, 6_400_000), (6_000_000, 6_400_000)]
            as [(UInt64, UInt64)]
    )
    func theLastPassingMomentIsFoundWithinTheRetention(broken: UInt64, safePoint: UInt64) async throws {
        let found = try await Verify.lastPassing(before: 10_000_000) { time in
            time < safePoint ? .expired : time < broken ? .passes : .fails
        }
        #expect(found.map { broken - 100..<broken ~= $0 } ?? (broken < safePoint))
    }
}

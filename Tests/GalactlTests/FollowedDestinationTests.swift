import Domain
import Foundation
import KVStore
import Synchronization
import TestAssertions
import Testing

@testable import GalactlBackup

@Suite struct FollowedDestinationTests {
    /// A folder on a disk that holds a limited number of files.
    private struct SmallDisk: BackupStorage {
        let inner: any BackupStorage
        let root: String
        let capacity: Int

        var location: String { inner.location }
        var used: Int { (try? FileManager.default.subpathsOfDirectory(atPath: root).count) ?? 0 }

        func read(_ name: String, limit: Int) throws(Failure) -> [UInt8]? { try inner.read(name, limit: limit) }
        func remove(_ name: String) throws(Failure) { try inner.remove(name) }
        func removeIfEmpty() { inner.removeIfEmpty() }
        func names() throws(Failure) -> [String] { try inner.names() }

        func folder(_ name: String) -> any BackupStorage {
            Self(inner: inner.folder(name), root: root, capacity: capacity)
        }

        func write(_ bytes: [UInt8], to name: String) throws(Failure) {
            guard used < capacity else { throw .failed("No space left on device") }
            try inner.write(bytes, to: name)
        }
    }

    private func secondDestination(_ fixture: ContinuousBackupFixture) throws -> FolderStorage {
        try FileManager.default.createDirectory(atPath: fixture.root + "/offsite", withIntermediateDirectories: true)
        return FolderStorage(fixture.root + "/offsite").requiringFolder()
    }

    // MARK: A destination that fails

    @Test func nothingIsWrittenUnderAnEmptyMountPoint() async throws {
        let fixture = try ContinuousBackupFixture()
        let backup = fixture.makeBackup()
        let first = try await fixture.step(backup)
        let folder = try fixture.history().storage.location
        let away = fixture.root + "/unmounted"
        try FileManager.default.moveItem(atPath: folder, toPath: away)
        for writes in [50, 1, 0] {
            await expectThrows(Failure.self) { try await fixture.step(backup, writes: writes) }
            expect(try fixture.destination.names().isEmpty)
            try expectEqual(fixture.health().state, .unverified)
        }
        try FileManager.default.moveItem(atPath: away, toPath: folder)
        try await fixture.step(backup)
        let last = try await fixture.step(backup)
        try expectEqual(fixture.history().index().windows, [first...last])
        try expectEqual(fixture.health().state, .verified)
        expect(try fixture.reaches(last, fixture.restore()) && fixture.cluster.state.withLock { $0.damage.isEmpty })
    }

    @Test func theLossOfTheLastCheckpointIsReportedWithTheNextOne() async throws {
        let fixture = try ContinuousBackupFixture()
        let backup = fixture.makeBackup()
        for _ in 0..<2 { try await fixture.step(backup) }
        let history = try fixture.history()
        try history.log.remove(require(history.log.names().last { $0.hasSuffix(".log") }))
        let repaired = try await fixture.step(backup)
        try expectEqual(fixture.health().state, .damaged)
        try expectEqual(history.index().fulls.last, repaired)
        try await fixture.step(backup)
        try expectEqual(fixture.health().state, .verified)
        expectEqual(fixture.cluster.state.withLock { $0.damage.count }, 1)
    }

    @Test(arguments: [false, true])
    func aRestartWithFewerBackupsFreesAFullDisk(isFullRequested: Bool) async throws {
        let fixture = try ContinuousBackupFixture()
        let before = fixture.makeBackup()
        for _ in 0..<3 { try await fixture.step(before) }
        try await fixture.makeFull(before)
        let root = fixture.destination.location
        let oldest = try fixture.history().fulls()[0]
        let used = SmallDisk(inner: fixture.destination, root: root, capacity: 0).used
        // With a request, the checkpoints fit and the full backup does not.
        let disk = SmallDisk(inner: fixture.destination, root: root, capacity: used + (isFullRequested ? 4 : 0))
        if isFullRequested { fixture.cluster.requestFullBackup() }

        fixture.options.keep = 1
        let backup = fixture.makeBackup(to: disk)
        for _ in 0..<2 { _ = try? await fixture.step(backup, writes: 1) }
        expect(try !fixture.history().fulls().contains(oldest))
        let last = try await fixture.step(backup, writes: 1)
        expect(try fixture.reaches(last, fixture.restore()))
    }

    // MARK: Several destinations

    @Test func twoDestinationsAreFollowedAndJudgedSideBySide() async throws {
        let fixture = try ContinuousBackupFixture()
        let storages = [fixture.destination, try secondDestination(fixture)]
        var backups = storages.map { fixture.makeBackup(to: $0) }
        for round in 0..<4 {
            if round == 2 { backups = storages.map { fixture.makeBackup(to: $0) } }
            for (backup, storage) in zip(backups, storages) {
                let last = try await fixture.step(backup)
                try expectEqual(
                    fixture.restored(at: last, from: fixture.history(in: storage)),
                    fixture.cluster.rows(at: last)
                )
            }
        }
        expect(try storages.allSatisfy { try $0.names().count == 1 && fixture.health(of: $0).state == .verified })

        fixture.cluster.advance(seconds: 700)
        for _ in 0..<2 { try await fixture.step(backups[1]) }
        try expectEqual(storages.map { try fixture.health(of: $0).state }, [.late, .verified])
    }

    // MARK: Copies of the cluster

    @Test func aSnapshotWithMemoryHoldsItsEffectsAndLeavesTheHistoryAlone() async throws {
        let fixture = try ContinuousBackupFixture()
        let paused = fixture.makeBackup()
        try await fixture.step(paused)
        var snapshot = fixture.cluster.state.withLock { $0 }
        let last = try await fixture.step(fixture.makeBackup())
        let original = try fixture.history()
        snapshot.now = last
        snapshot.random = 77
        fixture.cluster.state.withLock { [snapshot] in $0 = snapshot }

        let diverged = try await fixture.step(paused)
        expect(fixture.cluster.state.withLock { $0.isHeld })
        try expectEqual(original.index().end, last)
        expect(try fixture.reaches(diverged, fixture.restore("--history", fixture.history().id)))
    }

    @Test func aCloneThatHoldsItsEffectsBeginsAHistoryOfItsOwn() async throws {
        let fixture = try ContinuousBackupFixture()
        let first = try await fixture.step(fixture.makeBackup())
        let original = try fixture.history()
        let clone = FollowedModel()
        var image = fixture.cluster.state.withLock { $0 }
        image.isHeld = true
        image.random = 77
        clone.state.withLock { [image] in $0 = image }
        for backup in [fixture.makeBackup(of: clone), fixture.makeBackup(of: clone)] {
            clone.write(12)
            try await fixture.step(backup, writes: 0)
        }
        try expectEqual(original.index().end, first)
        try expectEqual(fixture.histories().count, 2)

        let last = try await fixture.step(fixture.makeBackup())
        try expectEqual(fixture.history().id, original.id)
        expect(!fixture.cluster.state.withLock { $0.isHeld })
        try expectEqual(fixture.restored(at: last), fixture.cluster.rows(at: last))
    }
}

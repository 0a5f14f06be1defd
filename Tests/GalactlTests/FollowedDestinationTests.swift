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

    private func secondDestination(_ fixture: FollowerFixture) throws -> FolderStorage {
        try FileManager.default.createDirectory(atPath: fixture.root + "/offsite", withIntermediateDirectories: true)
        return FolderStorage(fixture.root + "/offsite").requiringFolder()
    }

    // MARK: A destination that fails

    @Test func nothingIsWrittenUnderAnEmptyMountPoint() async throws {
        let fixture = try FollowerFixture()
        let follower = fixture.follower()
        let first = try await fixture.step(follower)
        let (folder, away) = (try fixture.history().storage.location, fixture.root + "/unmounted")
        try FileManager.default.moveItem(atPath: folder, toPath: away)
        for writes in [50, 1, 0] {
            await expectThrows(Failure.self) { try await fixture.step(follower, writes: writes) }
            expect(try fixture.destination.names().isEmpty)
            try expectEqual(fixture.health().state, .unverified)
        }
        try FileManager.default.moveItem(atPath: away, toPath: folder)
        try await fixture.step(follower)
        let last = try await fixture.step(follower)
        try expectEqual(fixture.history().index().windows, [first...last])
        try expectEqual(fixture.health().state, .verified)
        expect(try fixture.reaches(last, fixture.restore()) && fixture.cluster.state.withLock { $0.damage.isEmpty })
    }

    @Test func theLossOfTheLastCheckpointIsReportedWithTheNextOne() async throws {
        let fixture = try FollowerFixture()
        let follower = fixture.follower()
        for _ in 0..<2 { try await fixture.step(follower) }
        let history = try fixture.history()
        try history.log.remove(require(history.log.names().last { $0.hasSuffix(".log") }))
        let repaired = try await fixture.step(follower)
        try expectEqual(fixture.health().state, .damaged)
        try expectEqual(history.index().fulls.last, repaired)
        try await fixture.step(follower)
        try expectEqual(fixture.health().state, .verified)
        expectEqual(fixture.cluster.state.withLock { $0.damage.count }, 1)
    }

    @Test(arguments: [false, true])
    func aRestartWithFewerBackupsFreesAFullDisk(isFullRequested: Bool) async throws {
        let fixture = try FollowerFixture()
        let before = fixture.follower()
        for _ in 0..<3 { try await fixture.step(before) }
        try await fixture.makeFull(before)
        let (root, oldest) = (fixture.destination.location, try fixture.history().fulls()[0])
        let used = SmallDisk(inner: fixture.destination, root: root, capacity: 0).used
        // With a request, the checkpoints fit and the full backup does not.
        let disk = SmallDisk(inner: fixture.destination, root: root, capacity: used + (isFullRequested ? 4 : 0))
        if isFullRequested { fixture.cluster.requestFullBackup() }

        fixture.options.keep = 1
        let follower = fixture.follower(to: disk)
        for _ in 0..<2 { _ = try? await fixture.step(follower, writes: 1) }
        expect(try !fixture.history().fulls().contains(oldest))
        let last = try await fixture.step(follower, writes: 1)
        expect(try fixture.reaches(last, fixture.restore()))
    }

    // MARK: Several destinations

    @Test func twoDestinationsAreFollowedAndJudgedSideBySide() async throws {
        let fixture = try FollowerFixture()
        let storages = [fixture.destination, try secondDestination(fixture)]
        var followers = storages.map { fixture.follower(to: $0) }
        for round in 0..<4 {
            if round == 2 { followers = storages.map { fixture.follower(to: $0) } }
            for (follower, storage) in zip(followers, storages) {
                let last = try await fixture.step(follower)
                try expectEqual(
                    fixture.restored(at: last, from: fixture.history(in: storage)),
                    fixture.cluster.rows(at: last)
                )
            }
        }
        expect(try storages.allSatisfy { try $0.names().count == 1 && fixture.health(of: $0).state == .verified })

        fixture.cluster.advance(seconds: 700)
        for _ in 0..<2 { try await fixture.step(followers[1]) }
        try expectEqual(storages.map { try fixture.health(of: $0).state }, [.late, .verified])
    }

    @Test func aSecondDestinationWaitsForTheUpgrade() async throws {
        let fixture = try FollowerFixture(level: 4)
        let offsite = try secondDestination(fixture)
        let (first, second) = (fixture.follower(), fixture.follower(to: offsite))
        for _ in 0..<2 {
            let last = try await fixture.step(first)
            try await expectEqual(fixture.step(second), last)
            expect(try offsite.names().isEmpty)
        }
        fixture.cluster.state.withLock { $0.level = BackupStatus.destinationsLevel }
        for _ in 0..<2 {
            for follower in [first, second] { try await fixture.step(follower) }
        }
        try expectEqual(fixture.health().state, .verified)
        try expectEqual(fixture.health(of: offsite).state, .verified)
    }

    // MARK: Copies of the cluster

    @Test(arguments: [4, 5])
    func aSnapshotWithMemoryHoldsItsEffectsAndLeavesTheHistoryAlone(level: Int) async throws {
        let fixture = try FollowerFixture(level: level)
        let paused = fixture.follower()
        try await fixture.step(paused)
        var snapshot = fixture.cluster.state.withLock { $0 }
        let (last, original) = (try await fixture.step(fixture.follower()), try fixture.history())
        (snapshot.now, snapshot.random) = (last, 77)
        fixture.cluster.state.withLock { [snapshot] in $0 = snapshot }

        let diverged = try await fixture.step(paused)
        expect(fixture.cluster.state.withLock { $0.isHeld })
        try expectEqual(original.index().end, last)
        expect(try fixture.reaches(diverged, fixture.restore("--history", fixture.history().id)))
    }

    @Test func aCloneThatHoldsItsEffectsBeginsAHistoryOfItsOwn() async throws {
        let fixture = try FollowerFixture()
        let first = try await fixture.step(fixture.follower())
        let (original, clone) = (try fixture.history(), FollowedModel())
        var image = fixture.cluster.state.withLock { $0 }
        (image.isHeld, image.random) = (true, 77)
        clone.state.withLock { [image] in $0 = image }
        for follower in [fixture.follower(of: clone), fixture.follower(of: clone)] {
            clone.write(12)
            try await fixture.step(follower, writes: 0)
        }
        try expectEqual(original.index().end, first)
        try expectEqual(fixture.histories().count, 2)

        let last = try await fixture.step(fixture.follower())
        try expectEqual(fixture.history().id, original.id)
        expect(!fixture.cluster.state.withLock { $0.isHeld })
        try expectEqual(fixture.restored(at: last), fixture.cluster.rows(at: last))
    }
}

import ArgumentParser
import Foundation
import Synchronization
import TestAssertions
import Testing

@testable import GalactlBackup
@testable import GalactlCommands

@Suite struct RestorePlanTests {
    /// Returns the text of the failure that some work must end with.
    private func refusal(_ work: () throws -> Any?) -> String {
        expectThrows(Failure.self) { try work() }?.description ?? ""
    }

    private func clock(_ fixture: ContinuousBackupFixture) -> String {
        BackupTime.text(milliseconds: fixture.cluster.clockMilliseconds)
    }

    // MARK: Time

    @Test func atMeansTheTimeOnTheClockAfterAnOutage() async throws {
        let fixture = try ContinuousBackupFixture()
        let backup = fixture.makeBackup()
        try await fixture.step(backup)
        fixture.cluster.state.withLock { $0.clockLeadMilliseconds = 40_000 }
        let before = try await fixture.step(backup)
        let noted = clock(fixture)
        fixture.cluster.advance(seconds: 10)
        let mistake = try await fixture.step(backup)

        let restored = try fixture.restore("--at", noted)
        expect(fixture.reaches(before, restored))
        expectContains(restored.said, "as of \(noted)")
        expect(try fixture.reaches(mistake, fixture.restore("--at", "\(mistake)")))
    }

    @Test func aClockThatWasOnceFarBehindDoesNotPassOffLaterData() async throws {
        let fixture = try ContinuousBackupFixture()
        let backup = fixture.makeBackup()
        try await fixture.step(backup)
        let before = try await fixture.step(backup)
        let noted = clock(fixture)
        for lead: Int64 in [0, -86_400_000, 0] {
            fixture.cluster.state.withLock { $0.clockLeadMilliseconds = lead }
            try await fixture.step(backup)
        }
        expect(try fixture.reaches(before, fixture.restore("--at", noted)))
    }

    @Test func aTimeAfterTheEndIsAnnouncedAndConfirmed() async throws {
        let fixture = try ContinuousBackupFixture()
        let backup = fixture.makeBackup()
        try await fixture.step(backup)
        let last = try await fixture.step(backup)
        expect(try fixture.reaches(last, fixture.restore("--at", clock(fixture), answer: false)))

        fixture.cluster.advance(seconds: 86_400)
        let script = try fixture.restore("--at", clock(fixture))
        expect(fixture.reaches(last, script))
        expectContains(script.said, "Warning: that is 1 d 0 h before --at")
        expectEqual(refusal { try fixture.restore("--at", clock(fixture), answer: false) }, "nothing was changed")
        expect(try fixture.reaches(last, fixture.restore("--at", clock(fixture), answer: true)))
    }

    @Test func eachListedEndChoosesItsHistoryAndCheckpoint() async throws {
        let fixture = try ContinuousBackupFixture()
        var ends: [UInt64] = []
        for _ in 0..<2 {
            fixture.cluster.state.withLock { $0.records = [:] }
            let backup = fixture.makeBackup()
            try await fixture.step(backup)
            ends.append(try await fixture.step(backup))
        }
        let listed = try BackupList.entries(in: fixture.destination)
        try expectEqual(listed.map { try fixture.restore("--at", $0.to).timestamp }, ends)
    }

    @Test func theSizeIncludesTheChanges() async throws {
        let fixture = try ContinuousBackupFixture()
        let backup = fixture.makeBackup()
        let full = try await fixture.step(backup)
        try await fixture.step(backup, writes: 50)
        let log = try fixture.history().log
        let sizes = try log.names(after: "\(full.padded(to: 20))~").map { try log.read($0, limit: .max)?.count ?? 0 }
        try expectEqual(fixture.restore().bytes, fixture.restore("--at", "\(full)").bytes + sizes.reduce(0, +))
    }

    // MARK: Bad files

    @Test func aBadFullBackupIsAvoidedWithoutAQuestion() async throws {
        let fixture = try ContinuousBackupFixture()
        let backup = fixture.makeBackup()
        try await fixture.step(backup)
        let full = try await fixture.makeFull(backup)
        let last = try await fixture.step(backup)
        let file = try fixture.paths(in: fixture.history().full(at: full))[0]
        try fixture.cut(file)
        let restored = try fixture.restore(answer: false)
        expect(fixture.reaches(last, restored))
        expect(restored.isDamaged)
        expectContains(restored.said, "\(file) was cut")
    }

    @Test func anEarlierCheckpointNeedsAConfirmationOrAFlag() async throws {
        let fixture = try ContinuousBackupFixture()
        let backup = fixture.makeBackup()
        try await fixture.step(backup)
        let intact = try await fixture.step(backup)
        try await fixture.step(backup)
        try fixture.cut(require(fixture.paths(in: fixture.history().log).last { $0.hasSuffix(".log") }))

        expectSuffix(refusal { try fixture.restore() }, "add --allow-earlier, or --at \(intact)")
        expectEqual(refusal { try fixture.restore(answer: false) }, "nothing was changed")
        expect(try fixture.reaches(intact, fixture.restore(answer: true)))
        expect(try fixture.reaches(intact, fixture.restore("--allow-earlier")))
        expect(try !fixture.restore("--at", "\(intact)").isDamaged)
    }

    @Test func aBadHeaderHidesNoHistory() async throws {
        let fixture = try ContinuousBackupFixture(isEncrypted: true)
        let early = try await fixture.step(fixture.makeBackup())
        let damaged = try fixture.history()
        fixture.cluster.state.withLock { $0.records = [:] }
        let late = try await fixture.step(fixture.makeBackup())
        let intact = try fixture.history()
        try fixture.cut(damaged.storage.path(of: BackupHistory.headerName))

        try expectEqual(BackupList.entries(in: fixture.destination).map(\.history), [damaged.id, intact.id])
        expect(try fixture.reaches(late, fixture.restore("--history", intact.id)))
        expect(try fixture.reaches(early, fixture.restore("--history", damaged.id)))
    }

    @Test func pruneRemovesNothingWhileTheOlderBackupsAreNeeded() async throws {
        let fixture = try ContinuousBackupFixture()
        let backup = fixture.makeBackup()
        let first = try await fixture.step(backup)
        let second = try await fixture.makeFull(backup)
        let history = try fixture.history()
        let file = try fixture.paths(in: history.full(at: second))[0]
        try fixture.cut(file)
        let prune = try BackupPrune.parse(fixture.arguments + ["--keep", "1", "--yes"])
        expectContains(refusal { try prune.run() }, file)
        try expectEqual(history.index().fulls, [first, second])

        let third = try await fixture.makeFull(backup)
        let last = try await fixture.step(backup)
        try prune.run()
        try expectEqual(history.index().windows, [third...last])
        try expectEqual(history.fulls(), [third])
        expect(try fixture.reaches(last, fixture.restore()))
    }

    // MARK: Settings

    @Test func settingsAreKeptAsLongAsTheDataOfTheirTime() async throws {
        let fixture = try ContinuousBackupFixture(isEncrypted: true)
        fixture.options.keep = 2
        try fixture.changeSettings(to: "first")
        let backup = fixture.makeBackup()
        try await fixture.step(backup)
        var checkpoints: [UInt64] = []
        for secret in ["second", "third", "deleted"] {
            fixture.cluster.advance(seconds: 86_400)
            checkpoints.append(try await fixture.step(backup))
            try fixture.changeSettings(to: secret)
            checkpoints.append(try await fixture.step(backup))
        }
        let history = try fixture.history()
        let secrets = try checkpoints[2...].map { try fixture.restoreSettings("--at", "\($0)") }
        expectEqual(secrets, ["second", "third", "third", "deleted"])
        try expectEqual(history.settingsVersions().count, 3)

        try fixture.cut(require(fixture.paths(in: history.settingsFolder).last))
        expectSuffix(refusal { try fixture.restoreSettings() }, "add --allow-earlier")
        try expectEqual(fixture.restoreSettings("--allow-earlier"), "third")
    }
}

import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import KVService

/// Deleting a range in batches.
@Suite(.timeLimit(.minutes(1)))
struct RangeDeletionTests {
    enum Failure: CaseIterable { case noLeader, lostResponse, lostCommit, lateCommit }

    @Test(arguments: Failure.allCases)
    func itSparesLaterWritesAndCountsEachKeyOnce(failure: Failure) async throws {
        let (world, shop) = try await World.make()
        try await shop.put(count: 600, prefix: "a/")
        try await shop.put("outside")
        let began = try await world.now
        var deletion = try RangeDeletion(of: KeySelection(), unchangedSince: began, in: shop.limited(to: b("a/")))
        switch failure {
        case .noLeader: world.model.failures.noLeader = 1_000
        case .lostResponse: world.model.failures.unknownWithEffect = 1_000
        case .lostCommit: world.model.failures.unknownWithoutEffect = 1_000
        case .lateCommit: world.model.failures.unknownWithLateEffect = 1_000
        }
        let failed = try? await deletion.deleteBatch()
        expectNil(failed)
        expectEqual(deletion.mayHaveDeleted, failure != .noLeader)
        world.model.failures = .none
        for key in ["a/0", "a/99", "a/new"] { try await shop.put(key, "2") }
        world.model.settle()
        world.model.forget(before: try await world.now)
        var count = 0
        while !deletion.isFinished { count += try await deletion.deleteBatch().count }
        try await expectEqual(shop.contents, ["a/0": "2", "a/99": "2", "a/new": "2", "outside": "1"])
        expectEqual(count, 598)
    }

    @Test func eachDeletionIsConditionalAndBatchesShrinkOnAFullDisk() async throws {
        let (world, shop) = try await World.make()
        try await shop.put(count: 40, prefix: "a/")
        var deletion = try RangeDeletion(of: KeySelection(), unchangedSince: await world.now, in: shop)
        world.model.fillDisk { $0.changes.count <= 10 && $0.checks.map(\.key) == $0.changes.map(\.key) }
        while !deletion.isFinished { _ = try await deletion.deleteBatch() }
        try await expectEqual(shop.contents, [:])
    }
}

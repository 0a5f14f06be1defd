import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainSupport

@Suite struct NumberSeriesTests {
    private func loseData(_ model: ModelBackend) async throws {
        model.advance(by: .seconds(60))
        _ = try await Database(model).transact { try await $0.recordGap(since: nil) }
    }

    @Test(arguments: [0, 1]) func invoicesBeginANewSeriesAfterAGap(earlier: Int) async throws {
        try await BillingFixture.run { world in
            for _ in 0..<earlier { try await world.maker.confirmCash(world.unpaid().id) }
            try await loseData(world.model)
            for _ in 0..<2 {
                try await world.maker.confirmCash(world.unpaid().id)
                world.model.advance(by: .seconds(60))
            }
            let numbers = try await world.invoices().map(\.number.description)
            expectEqual(numbers, Array(repeating: "2026-000001", count: earlier) + ["2026-100001", "2026-100002"])
        }
    }

    @Test func goingLiveFromARehearsalLeavesNoGap() async throws {
        let rehearsal = try await PaymentFixture.make()
        let backup = try await rehearsal.backUp()
        var carryOver = CarryOver(Capabilities.all)
        for row in backup.entries { try carryOver.read(row) }
        let carried = try carryOver.finish { ([], []) }
        for (entries, gaps) in [(backup.entries, 1), (carried, 0)] {
            let restored = try await rehearsal.restore(.init(entries: entries, timestamp: backup.timestamp))
            let snapshot = try await restored.services.database.snapshot()
            try await expectEqual(snapshot.dataGaps().recent.count, gaps)
            try await expectNil(snapshot.get(CarryOver.marker.bytes))
        }
    }

    @Test func supportCasesSkipTheNumbersOfAGap() async throws {
        let world = try await SupportFixture()
        try await expectEqual(world.open("Before").number, 1_001)
        _ = try await world.database.transact { try await $0.recordGap(since: nil) }
        try await expectEqual(world.open("After").number, 101_002)
    }

    @Test(arguments: [(0, 1, 100_000), (49_999, 1, 100_000), (99_990, 1, 200_000), (7, 2, 200_000), (7, 0, 7)])
    func eachGapSkipsAtLeastHalfASeries(last: Int, gaps: Int, expected: Int) async throws {
        let model = ModelBackend()
        let storedAt = model.estimatedNow.instant
        for _ in 0..<gaps { try await loseData(model) }
        model.advance(by: .seconds(60))
        let resumed = try await Database(model).transact {
            try await NumberSeries.resume(after: UInt64(last), storedAt: storedAt, in: $0)
        }
        expectEqual(resumed.value, UInt64(expected))
    }
}

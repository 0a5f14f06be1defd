import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// The log reclaims space that no group needs.
@Suite struct LogSpaceTests {
    private func command(_ index: UInt64, _ random: inout SeededGenerator) -> Entry {
        let bytes = (0..<400).map { _ in UInt8.random(in: 0...255, using: &random) }
        return Entry(index: LogIndex(index), term: Term(1), payload: .command(bytes))
    }

    @Test func aGroupThatLagsForEverPinsNoSpace() throws {
        let harness = LogHarness(seed: 1)
        var random = SeededGenerator(seed: 1)
        let idle = PartitionID(1)
        let busy = PartitionID(2)
        try harness.start()
        try harness.append(.create(idle))
        try harness.append(.create(busy))
        try harness.append(.entries(idle, (1...3 as ClosedRange<UInt64>).map { command($0, &random) }))
        try harness.sync()
        var largest = 0
        for index in 1...600 as ClosedRange<UInt64> {
            try harness.append(.entries(busy, [command(index, &random)]))
            if index > 10 { try harness.append(.compact(busy, through: LogIndex(index - 10))) }
            try harness.sync()
            if index % 10 == 0 { try harness.reclaim() }
            largest = max(largest, harness.log?.segmentCount ?? 0)
        }
        expectComparison(largest, <=, 4)
        expectComparison(harness.disk.fileNames(LogHarness.path).count, <=, 2 * 4 + 1)
        try expectEqual(harness.log?.read(idle, from: LogIndex(1), maxBytes: 10_000).count, 3)
        harness.losePower(.nothing)
        try harness.start()
    }

    /// A log whose first segment has entries of ten idle groups. All other entries are compacted.
    private func mostlyDead() throws -> LogHarness {
        let harness = LogHarness(seed: 1)
        var random = SeededGenerator(seed: 1)
        try harness.start()
        for id in 1...10 as ClosedRange<UInt64> {
            try harness.append(.create(PartitionID(id)))
            try harness.append(.entries(PartitionID(id), [command(1, &random)]))
        }
        try harness.append(.create(PartitionID(99)))
        for index in 1...60 as ClosedRange<UInt64> {
            try harness.append(.entries(PartitionID(99), [command(index, &random)]))
            try harness.sync()
        }
        try harness.append(.compact(PartitionID(99), through: LogIndex(60)))
        try harness.sync()
        return harness
    }

    @Test func aLogOfToleratedLengthIsNotCopied() throws {
        let harness = try mostlyDead()
        let log = try require(harness.log)
        let idle = try log.reclaim(maxBytes: 1000, toleratedBytes: log.usedBytes)
        expectEqual(idle.copiedBytes, 0)
        expect(!idle.hasMore)
        let busy = try log.reclaim(maxBytes: 1000, toleratedBytes: log.usedBytes - 1)
        expectComparison(busy.copiedBytes, >, 0)
        expect(busy.hasMore)
    }

    @Test func oneCallStaysWithinItsCopyBudget() throws {
        let harness = try mostlyDead()
        var calls = 0
        var hasMore = true
        while hasMore, let progress = try harness.log?.reclaim(maxBytes: 1000) {
            expectComparison(progress.copiedBytes, <=, 1000)
            hasMore = progress.hasMore
            calls += 1
        }
        expectComparison(calls, >=, 5)
        expect(harness.log?.segmentCount == 1 || harness.log?.segmentCount == 2)
        harness.losePower(.nothing)
        try harness.start()
    }

    /// A log on a disk with `freeBytes` left. If `dead`, all segments but the last are dead.
    private func full(freeBytes: Int, dead: Bool) throws -> (harness: LogHarness, refusal: LogError?) {
        let harness = LogHarness(seed: 3)
        harness.options = .tiny
        var random = SeededGenerator(seed: 1)
        let group = PartitionID(1)
        try harness.start()
        try harness.append(.create(group))
        var index: UInt64 = 1
        func appendOne() throws {
            try harness.append(.entries(group, [command(index, &random)]))
            index += 1
            try harness.sync()
        }
        while harness.log?.segmentCount ?? 0 < 5 { try appendOne() }
        if dead {
            try harness.append(.compact(group, through: LogIndex(index - 1)))
            try harness.sync()
        }
        harness.disk.capacityBytes = harness.disk.usedBytes + freeBytes
        do {
            for _ in 0..<100 { try appendOne() }
        } catch let error as LogError {
            return (harness, error)
        }
        return (harness, nil)
    }

    @Test func reclaimingDeadSegmentsFreesAFullDisk() throws {
        let (harness, refusal) = try full(freeBytes: 100, dead: true)
        expectEqual(refusal, .noSpace)
        let progress = try harness.log?.reclaim(maxBytes: 4096)
        expectComparison(progress?.segments ?? 0, >=, 4)
        try harness.sync()
        harness.losePower(.nothing)
        try harness.start()
    }

    @Test func deadSegmentsAreReclaimedWithoutCopying() throws {
        let (harness, refusal) = try full(freeBytes: 100, dead: true)
        expectEqual(refusal, .noSpace)
        try expectComparison(require(harness.log).giveUpDead(), >=, 4)
        try harness.sync()
        harness.losePower(.nothing)
        try harness.start()
    }

    @Test func smallerSegmentsUseTheLastFreeSpace() throws {
        let (harness, refusal) = try full(freeBytes: 7 << 10, dead: false)
        expectEqual(refusal, .noSpace)
        // A full-size segment did not fit, but two with one commit each did.
        expectComparison(harness.log?.segmentCount ?? 0, >=, 7)
        harness.disk.capacityBytes = nil
        try harness.sync()
        harness.losePower(.nothing)
        try harness.start()
    }

    @Test func aNewSegmentTakesOnlyAPartOfTheFreeSpace() throws {
        let harness = LogHarness(seed: 1)
        var random = SeededGenerator(seed: 1)
        try harness.start()
        try harness.append(.create(PartitionID(1)))
        let usedBytes = harness.disk.usedBytes
        let freeBytes = 2 * harness.options.segmentBytes
        harness.disk.capacityBytes = usedBytes + freeBytes
        var index = UInt64(0)
        while harness.log?.segmentCount == 1 {
            index += 1
            try harness.append(.entries(PartitionID(1), [command(index, &random)]))
            try harness.sync()
        }
        expectComparison(harness.disk.usedBytes - usedBytes, <, freeBytes / 4)
    }

    @Test func aManifestThatRanOutOfSpaceIsNotSettled() throws {
        let harness = LogHarness(seed: 3)
        try harness.start()
        try harness.append(.create(PartitionID(1)))
        try harness.sync()
        try harness.log?.settle()
        expectEqual(harness.log?.head?.isManifestSynced, true)
        harness.disk.capacityBytes = harness.disk.usedBytes
        try harness.append(.create(PartitionID(2)))
        try harness.sync()
        expectEqual(harness.log?.head?.isManifestSynced, false)
        try harness.log?.settle()
        harness.losePower(.nothing)
        try harness.start()
    }

    @Test func copiesNeverResurrectEntriesThatAPendingRecordReplaces() throws {
        let harness = LogHarness(seed: 1)
        var random = SeededGenerator(seed: 1)
        let group = PartitionID(1)
        try harness.start()
        try harness.append(.create(group))
        try harness.append(.create(PartitionID(2)))
        try harness.append(.entries(group, (1...5 as ClosedRange<UInt64>).map { command($0, &random) }))
        try harness.sync()
        for index in 1...80 as ClosedRange<UInt64> {
            try harness.append(.entries(PartitionID(2), [command(index, &random)]))
            try harness.sync()
        }
        try harness.append(.compact(PartitionID(2), through: LogIndex(80)))
        try harness.append(.entries(group, [Entry(index: LogIndex(3), term: Term(2), payload: .noop)]))
        try harness.reclaim()
        try expectEqual(harness.log?.read(group, from: LogIndex(1), maxBytes: 10_000).count, 3)
        harness.losePower(.nothing)
        try harness.start()
    }
}

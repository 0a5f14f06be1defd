import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// A log's feature level locks out programs that may not understand its contents.
struct LogLevelTests {
    /// A log as the first release leaves it, with an entry in it.
    private func oldLog(seed: UInt64 = 1) throws -> LogHarness {
        let harness = LogHarness(seed: seed)
        harness.options.newestLevel = .first
        try harness.start()
        try harness.append(.create(PartitionID(1)))
        try harness.append(.entries(PartitionID(1), [entry(1)]))
        try harness.sync()
        return harness
    }

    private func entry(_ index: UInt64) -> Entry {
        Entry(index: LogIndex(index), term: Term(1), payload: .command([UInt8(index)]))
    }

    private func open(_ harness: LogHarness, knowing newest: FeatureLevel) throws -> WriteAheadLog {
        var options = harness.options
        options.newestLevel = newest
        return try WriteAheadLog.open(in: harness.disk.directory(LogHarness.path), options: options).log
    }

    /// Whether a program can open the log. Closes it again.
    private func opens(_ harness: LogHarness, knowing newest: FeatureLevel) throws -> Bool {
        do throws(LogError) {
            var options = harness.options
            options.newestLevel = newest
            _ = try WriteAheadLog.open(in: harness.disk.directory(LogHarness.path), options: options)
            return true
        } catch {
            guard error == .unknownLevel(.newest, known: newest) else { throw error }
            return false
        }
    }

    @Test func aNewLogHasTheNewestLevelOfItsProgram() throws {
        let harness = LogHarness(seed: 1)
        try harness.start()
        expectEqual(harness.log?.level, .newest)
        harness.kill()
        expectThrows(LogError.unknownLevel(.newest, known: .first)) { try open(harness, knowing: .first) }
        try expectEqual(open(harness, knowing: .newest).level, .newest)
    }

    @Test func aNewerProgramKeepsTheLevelToAllowRollback() throws {
        let harness = try oldLog()
        harness.kill()
        harness.options.newestLevel = .newest
        try harness.start()
        expectEqual(harness.log?.level, .first)
        // Enough for several new segments.
        for index in 2...200 {
            try harness.append(.entries(PartitionID(1), [entry(UInt64(index))]))
            try harness.sync()
        }
        harness.kill()
        harness.options.newestLevel = .first
        try harness.start()
        expectEqual(harness.log?.level, .first)
    }

    @Test func anUpgradedLogRejectsOlderProgramsAndKeepsItsEntries() throws {
        let harness = try oldLog()
        harness.kill()
        harness.options.newestLevel = .newest
        try harness.start()
        try harness.append(.entries(PartitionID(1), [entry(2)]))
        try harness.log?.raise(to: .newest)
        try harness.sync()
        try harness.append(.entries(PartitionID(1), [entry(3)]))
        try harness.sync()
        harness.losePower(.nothing)
        expectThrows(LogError.unknownLevel(.newest, known: .first)) { try open(harness, knowing: .first) }
        try harness.start()
        expectEqual(harness.log?.level, .newest)
    }

    @Test func theLevelSurvivesLossOfTheCatalog() throws {
        let harness = try oldLog()
        harness.kill()
        harness.options.newestLevel = .newest
        try harness.start()
        try harness.log?.raise(to: .newest)
        try harness.sync()
        harness.kill()
        harness.disk.overwrite(LogHarness.path, "catalog", at: 0, with: [UInt8](repeating: 7, count: Catalog.bytes))
        expectThrows(LogError.unknownLevel(.newest, known: .first)) { try open(harness, knowing: .first) }
        try expectEqual(open(harness, knowing: .newest).level, .newest)
    }

    /// The power fails at each operation of the disk in turn.
    @Test func raisingTheLevelIsCrashAtomic() throws {
        var levels: Set<FeatureLevel> = []
        for operation in 1...60 {
            let harness = try oldLog(seed: UInt64(operation))
            harness.kill()
            harness.options.newestLevel = .newest
            try harness.start()
            harness.disk.powerFails(atOperation: harness.disk.operations + operation)
            let isRaised = (try? harness.log?.raise(to: .newest)) != nil
            harness.losePower()
            // An acknowledged upgrade is durable. Otherwise the older program either opens the log or is rejected.
            let isOpenToOld = try opens(harness, knowing: .first)
            if isRaised { expect(!isOpenToOld) }
            try harness.start()
            let level = try require(harness.log?.level)
            expectEqual(level, isOpenToOld ? .first : .newest, "operation \(operation)")
            levels.insert(level)
        }
        expectEqual(levels, [.first, .newest])
    }
}

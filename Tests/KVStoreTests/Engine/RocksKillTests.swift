import FoundationEssentials
import Glibc
import Synchronization
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// The RocksDB engine in a process that is killed.
@Suite struct RocksKillTests {
    /// Each seed is killed at a different flush stage, at a different time, or at the end.
    @Test(arguments: 1...12 as ClosedRange<UInt64>)
    func aPrefixOfTheHistorySurvivesThatIncludesEveryDurableStep(seed: UInt64) async throws {
        let directory = try TemporaryDirectory.make()
        await #expect(processExitsWith: .signal(SIGKILL)) { [seed = seed as UInt64, directory = directory as String] in
            try Victim(seed: seed, directory: directory).run()
        }
        let guaranteed = try Data(contentsOf: URL(filePath: "\(directory)/guaranteed")).count
        let engine = try RocksEngine(Victim.options(directory))
        let survived = RandomHistory.number(in: try engine.value(of: RandomHistory.indexKey))
        expect((guaranteed...Victim.stepCount).contains(survived), "\(survived)")

        var history = Victim.history(seed: seed)
        var model = EngineModel()
        for _ in 0..<survived { history.nextStep().apply(to: &model) }
        try expectEqual(engine.contents(), model.contents())
        try expectEqual(engine.reversedContents(), model.contents().reversed())
    }
}

/// Writes a history until it kills itself. A file's length reports how much of the history is durable.
private struct Victim {
    static let stepCount = 1500

    let seed: UInt64
    let directory: String

    static func options(_ directory: String) -> RocksOptions {
        var options = RocksOptions(directory: "\(directory)/data")
        options.writeBufferBytes = 8 << 10
        return options
    }

    static func history(seed: UInt64) -> RandomHistory {
        RandomHistory(seed: seed, valueBytes: 600, stepsPerIngestion: 300)
    }

    func run() throws {
        let steps = FlushThread.Step.allCases
        let deadly = Int(seed) % (steps.count + 1)
        let rest = Atomic(Int(seed) * 7)
        let engine = try RocksEngine(Self.options(directory)) { step in
            guard deadly < steps.count, step == steps[deadly] else { return }
            if rest.subtract(1, ordering: .relaxed).newValue == 0 { Glibc.kill(getpid(), SIGKILL) }
        }
        let guaranteed = open("\(directory)/guaranteed", O_CREAT | O_WRONLY, 0o644)
        var history = Self.history(seed: seed)
        for number in 1...Self.stepCount {
            let step = history.nextStep()
            try step.apply(to: engine)
            if number % 400 == 0 { try engine.flush() }
            let persisted = try engine.persistedValue(of: RandomHistory.indexKey)
            ftruncate(guaranteed, off_t(RandomHistory.number(in: persisted)))
        }
        Glibc.kill(getpid(), SIGKILL)
    }
}

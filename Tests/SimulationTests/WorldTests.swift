import Simulation
import TestTier
import Testing

/// Clusters of simulated machines under faults. `galasim run` runs more seeds.
@Suite("Simulated clusters")
struct WorldTests {
    private static func run(_ seed: UInt64) -> SimulationRun {
        let run = SimulationRun(seed: seed)
        if let violation = run.violation {
            Issue.record("seed \(seed): \(violation); again: galasim run --seed \(seed)")
        }
        return run
    }

    /// ``coverage()`` checks the seeds before these.
    @Test(
        "No acknowledged result is lost or contradicted, and the cluster recovers",
        arguments: 41...TestTier.choose(short: 44, long: 60)
    )
    func randomRuns(seed: UInt64) { _ = Self.run(seed) }

    /// In the first two, a flush that began on a slow disk delays the creation or removal of a replica. In the next
    /// two, tiny batches or replica comparisons keep garbage collection busy. In the last, splits copy in tiny pages.
    @Test(arguments: [3023, 2768, 4325, 593, 8333] as [UInt64])
    func convergenceAllowsForBackgroundWork(seed: UInt64) {
        #expect(SimulationRun(seed: seed).violation == nil)
    }

    @Test("The same seed leaves the same trace", arguments: 0..<TestTier.choose(short: 1, long: 5))
    func repeats(block: UInt64) {
        for seed in block * 10 + 1001...block * 10 + 1010 {
            let first = SimulationRun(seed: seed, faultSeconds: 3)
            let second = SimulationRun(seed: seed, faultSeconds: 3, timelineLength: 100)
            #expect(first.traceHash == second.traceHash, "seed \(seed)")
            #expect(first.history == second.history, "seed \(seed)")
        }
    }

    @Test("Other seeds leave other traces")
    func differ() {
        let hashes = (1...20).map { SimulationRun(seed: $0, faultSeconds: 1).traceHash }
        #expect(Set(hashes).count == 20)
    }

    @Test("Every kind of fault occurs, and clients still make progress")
    func coverage() {
        var coverage = SimulationCoverage()
        for seed: UInt64 in 1...40 { coverage.add(Self.run(seed).coverage) }
        for kind in coverage.kinds where kind.name != "phase" {
            #expect(kind.count > 0, "\(kind.name) never happened")
        }
        for count in coverage.transactions { #expect(count.count > 0, "\(count.name): none") }
        #expect(coverage.answered > 20_000)
        #expect(coverage.unknown > 100)
        #expect(coverage.refused > 10)
    }
}

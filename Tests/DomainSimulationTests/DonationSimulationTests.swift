import DomainSimulation
import Simulation
import TestTier
import Testing

/// `galasim run --workload donations` runs more seeds.
@Suite("Donations in simulated clusters")
struct DonationSimulationTests {
    private static func simulate(_ seed: UInt64, seconds: Int, timelineLength: Int? = nil) -> SimulationRun {
        SimulationRun(seed: seed, faultSeconds: seconds, timelineLength: timelineLength) { DonationWorkload(seed: $0) }
    }

    @Test(
        "The store matches the acknowledged requests despite crashes",
        arguments: 0..<TestTier.choose(short: 2, long: 6)
    )
    func invariantsHold(block: UInt64) {
        for seed in block * 3 + 1...block * 3 + 3 {
            let run = Self.simulate(seed, seconds: 6)
            if let violation = run.violation {
                Issue.record(
                    "seed \(seed): \(violation); again: galasim run --workload donations --seconds 6 --seed \(seed)"
                )
            }
        }
    }

    @Test("The timeout of a slow opening starts after the faults")
    func slowOpening() {
        #expect(Self.simulate(1456, seconds: 10).violation == nil)
    }

    @Test("The same seed produces the same trace", arguments: [101, 102, 103, 104] as [UInt64])
    func isDeterministic(seed: UInt64) {
        #expect(
            Self.simulate(seed, seconds: 2).traceHash == Self.simulate(seed, seconds: 2, timelineLength: 100).traceHash
        )
    }

    @Test func giftsReachSlices() {
        let isReached = stride(from: 3 as UInt64, through: 30, by: 3).contains { seed in
            Self.simulate(seed, seconds: 6).coverage.figures.contains { $0.name == "gifts in slices" && $0.count > 0 }
        }
        #expect(isReached)
    }

    @Test("Every operation and check is covered")
    func coverage() {
        var coverage = SimulationCoverage()
        for seed: UInt64 in 201...210 { coverage.add(Self.simulate(seed, seconds: 4).coverage) }
        let names = [
            "donations", "top-ups", "refusals", "verifications", "looks at wallets", "ids", "commits delayed",
            "commits refused", "outcomes lost",
        ]
        for name in names {
            #expect(coverage.figures.contains { $0.name == name && $0.count > 0 }, "\(name): none")
        }
        #expect(coverage.unknown > 0)
    }
}

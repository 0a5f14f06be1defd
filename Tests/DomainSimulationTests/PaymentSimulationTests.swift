import DomainSimulation
import Simulation
import TestTier
import Testing

/// `galasim run --workload payments` runs more seeds.
@Suite("Payments in simulated clusters")
struct PaymentSimulationTests {
    private static func simulate(_ seed: UInt64, seconds: Int, timelineLength: Int? = nil) -> SimulationRun {
        SimulationRun(seed: seed, faultSeconds: seconds, timelineLength: timelineLength) { PaymentWorkload(seed: $0) }
    }

    @Test("The gateway and the accounts agree, despite crashes", arguments: 0..<TestTier.choose(short: 2, long: 6))
    func invariantsHold(block: UInt64) {
        // `galasim` gives this workload the odd seeds.
        for seed in stride(from: block * 6 + 1, to: block * 6 + 7, by: 2) {
            let run = Self.simulate(seed, seconds: 6)
            if let violation = run.violation {
                Issue.record(
                    "seed \(seed): \(violation); again: galasim run --workload payments --seconds 6 --seed \(seed)"
                )
            }
        }
    }

    @Test("The same seed produces the same trace", arguments: [101, 102] as [UInt64])
    func isDeterministic(seed: UInt64) {
        #expect(
            Self.simulate(seed, seconds: 2).traceHash == Self.simulate(seed, seconds: 2, timelineLength: 100).traceHash
        )
    }

    @Test func aRushSharesCommitsAndYields() {
        var missing: Set = ["shared commits of fees", "pauses of background work"]
        for seed in stride(from: 7 as UInt64, to: 400, by: 8) where !missing.isEmpty {
            let run = Self.simulate(seed, seconds: 10)
            #expect(run.violation == nil, "seed \(seed)")
            missing.subtract(run.coverage.figures.filter { $0.count > 0 }.map(\.name))
        }
        #expect(missing == [])
    }

    @Test("Every operation is covered")
    func coverage() {
        let names = [
            "gifts", "top-ups", "refunds", "refusals", "verifications", "callbacks", "recurring gifts",
            "changes of recurring gifts", "gifts in slices",
        ]
        var coverage = SimulationCoverage()
        func has(_ name: String) -> Bool { coverage.figures.contains { $0.name == name && $0.count > 0 } }
        // Some of these are rare.
        for seed: UInt64 in 201...400 where !names.allSatisfy(has) {
            coverage.add(Self.simulate(seed, seconds: 6).coverage)
        }
        for name in names { #expect(has(name), "\(name): none") }
    }
}

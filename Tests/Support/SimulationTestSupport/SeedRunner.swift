package import Simulation
package import Testing

/// Runs seeds of one of `galasim`'s workloads. A violation in any run fails the current test.
///
/// `Tests/Lint/judged-seeds.sh` keeps tests from starting a simulation in another way.
package struct SeedRunner: Sendable {
    package typealias Simulate = @Sendable (_ seed: UInt64, _ seconds: Int, _ timelineLength: Int?) -> SimulationRun

    private let workload: String
    private let simulate: Simulate

    /// - Parameter workload: The value of `galasim run --workload` that repeats a run.
    package init(_ workload: String, simulate: @escaping Simulate) {
        self.workload = workload
        self.simulate = simulate
    }

    package init(_ workload: String, services: ServiceWorkloadMaker?) {
        self.init(
            workload,
            simulate: { SimulationRun(seed: $0, faultSeconds: $1, timelineLength: $2, services: services) }
        )
    }

    @discardableResult
    package func run(
        _ seed: UInt64,
        seconds: Int = 10,
        timelineLength: Int? = nil,
        sourceLocation: SourceLocation = #_sourceLocation
    ) -> SimulationRun {
        let run = simulate(seed, seconds, timelineLength)
        if let violation = run.violation {
            let command = "galasim run --workload \(workload) --seconds \(seconds) --seed \(seed)"
            Issue.record("\(violation); to repeat: \(command)", sourceLocation: sourceLocation)
        }
        return run
    }

    /// Runs each seed once, and expects every counter in `required` to be positive in some run.
    ///
    /// - Parameter minimum: After this many seeds, the runs end as soon as all counters are positive. A fixed list
    ///   would lose its rare events whenever a change of the code shifts the schedule.
    @discardableResult
    package func run(
        seeds: some Sequence<UInt64>,
        atLeast minimum: Int = .max,
        seconds: Int = 10,
        covering required: Set<String> = [],
        sourceLocation: SourceLocation = #_sourceLocation
    ) -> SimulationCoverage {
        var coverage = SimulationCoverage()
        var missing = required
        var used: Set<UInt64> = []
        for seed in seeds where used.count < minimum || !missing.isEmpty {
            guard used.insert(seed).inserted else { continue }
            coverage.add(run(seed, seconds: seconds, sourceLocation: sourceLocation).coverage)
            missing.subtract((coverage.figures + coverage.transactions).filter { $0.count > 0 }.map(\.name))
        }
        if !missing.isEmpty { Issue.record("no seed covers \(missing.sorted())", sourceLocation: sourceLocation) }
        return coverage
    }

    /// Expects the same events and history with and without a timeline, and returns the first run.
    @discardableResult
    package func expectDeterminism(
        _ seed: UInt64,
        seconds: Int = 2,
        sourceLocation: SourceLocation = #_sourceLocation
    ) -> SimulationRun {
        let first = run(seed, seconds: seconds, sourceLocation: sourceLocation)
        let second = run(seed, seconds: seconds, timelineLength: 100, sourceLocation: sourceLocation)
        if first.traceHash != second.traceHash || first.history != second.history {
            Issue.record("two runs of seed \(seed) differ", sourceLocation: sourceLocation)
        }
        return first
    }
}

import NamespaceSimulation
import Simulation
import SimulationTestSupport
import TestAssertions
import TestTier
import Testing

/// The first seeds of `galasim run --workload namespaces`.
@Suite struct NamespaceSimulationTests {
    private let runner = SeedRunner("namespaces", services: { NamespaceWorkload(seed: $0) })

    @Test func watchesLeasesAndLocksKeepTheirGuaranteesUnderFaults() {
        let required: Set = [
            "events", "cursors expired", "large transactions", "reverse listings", "transactions repeated", "renewals",
            "fenced writes", "released tokens refused", "tokens of ended leases refused", "clocks confirmed",
            "reads without a timestamp", "reads with a timestamp", "shared reads", "repeated reads",
            "declined reads", "waits for a revision",
            "partitions: split", "partitions: merge", "partitions: abandoned split", "compactions", "progress reports",
            "usages compared", "shared puts", "puts over the quota",
            "locks guessed", "locks guessed wrongly", "releases guessed", "mutexes guessed", "mutexes guessed wrongly",
            "deletes guessed", "deletes guessed wrongly",
        ]
        runner.run(seeds: 1...200, atLeast: TestTier.choose(short: 12, long: 200), covering: required)
    }

    @Test func leasesLocksAndWatchesMeetTheirDeadlinesUnderBusyWriters() {
        SeedRunner("progress", services: { _ in ProgressWorkload() }).run(
            seeds: 1...TestTier.choose(short: 6, long: 100),
            covering: ["busy leases ended", "large leases ended", "free locks", "events", "partitions: split"]
        )
    }

    @Test func aMeasurementDoesNotEndWithOutdatedExpiriesCounted() {
        let run = runner.run(1_000_119, seconds: 10)
        expect(run.coverage.figures.contains { $0.name == "usages compared" && $0.count > 0 })
    }

    /// The snapshot of a transaction that checks for an empty range expires. The caller has named no time of their own.
    @Test func aSlowCheckOfAnEmptyRangeIsNoExpiredCursor() { runner.run(281) }

    @Test func isDeterministic() { runner.expectDeterminism(1, seconds: 4) }
}

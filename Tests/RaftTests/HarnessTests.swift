import FoundationEssentials
import RaftHarness
import TestAssertions
import TestTier
import Testing

/// The randomised cluster harness, as part of every test run. `GALA_RAFT_SEEDS=A..B` runs other seeds.
@Suite struct HarnessTests {
    /// Seed 1,006 is the last that a mutation needs to be caught.
    private static let defaultSeeds: ClosedRange<UInt64> = 1...TestTier.choose(short: 1_100, long: 5_000)

    private static var seeds: ClosedRange<UInt64> {
        let text = ProcessInfo.processInfo.environment["GALA_RAFT_SEEDS"] ?? ""
        let bounds = text.split(separator: ".", omittingEmptySubsequences: true).compactMap { UInt64($0) }
        guard bounds.count == 2, bounds[0] <= bounds[1] else { return defaultSeeds }
        return bounds[0]...bounds[1]
    }

    @Test func clustersKeepEveryInvariantUnderFaultsAndRecoverWhenFaultsStop() async {
        let campaign = await RaftCampaign(seeds: Self.seeds, steps: 2_000, workers: 2) { $0.violation == nil }
        for run in campaign.failures {
            let again = RaftRun(seed: run.seed, steps: 2_000, isRecording: true)
            Issue.record(
                """
                seed \(run.seed): \(run.violation?.description ?? "")
                \(again.timeline.suffix(60).joined(separator: "\n"))
                again: swift run -c release raft-harness --seed \(run.seed)
                """
            )
        }
        expectEqual(campaign.coverage.missing, [], "a campaign proves nothing about events that never occurred in it")
        print("\(campaign.runs) seeds: \(campaign.coverage)")
    }

    @Test(arguments: UInt64(1)...20)
    func aSeedDeterminesTheRun(seed: UInt64) {
        let first = RaftRun(seed: seed, steps: 2_000, isRecording: true)
        let second = RaftRun(seed: seed, steps: 2_000, isRecording: true)
        expectNil(first.violation)
        expectEqual(first.timeline, second.timeline)
        expect(!first.timeline.isEmpty)
    }
}

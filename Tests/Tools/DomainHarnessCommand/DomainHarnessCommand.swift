import ArgumentParser
import DomainHarness

/// Runs one donor campaign per seed on a faulty store, until one finds a violation.
@main
struct DomainHarnessCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "domain-harness",
        abstract: "Tests the domain's money operations against a store with injected faults.",
        discussion: "Exits with 1 at the first failing seed. Runs are deterministic, so the seed reproduces it."
    )

    @Option(help: "The seeds to run: one number, or a range such as 1..500.")
    var seeds = "1..100"

    @Option(help: "Number of requests per user.")
    var steps = 16

    @Option(help: "Accepted for compatibility with the other harnesses; seeds always run sequentially.")
    var workers = 1

    @Flag(help: "Print each seed before it runs.")
    var announce = false

    mutating func run() async throws {
        for seed in try range() {
            if announce { print("seed \(seed) begins") }
            if let failure = await MoneyCampaign(seed: seed, steps: steps).run() {
                print("seed \(seed) failed: \(failure)")
                throw ExitCode(1)
            }
        }
        print("seeds \(seeds) pass")
    }

    private func range() throws -> ClosedRange<UInt64> {
        let parts = seeds.split(separator: ".", omittingEmptySubsequences: true).compactMap { UInt64($0) }
        guard let first = parts.first, let last = parts.last, parts.count <= 2, first <= last else {
            throw ValidationError("--seeds must be a number or a range such as 1..500")
        }
        return first...last
    }
}

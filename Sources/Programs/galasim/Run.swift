import ArgumentParser
import DomainSimulation
import Glibc
import HistoryFiles
import NamespaceSimulation
import Simulation

/// Runs the simulation for one or more seeds.
struct Run: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Run simulated clusters under faults and check the results.",
        discussion: """
            Each seed simulates a cluster with clients: some virtual seconds with faults, then recovery until \
            the cluster converges, then a check of the clients' histories. Runs are deterministic: the same \
            seed gives the same trace hash. With --seed, the last events of a failing run are printed. \
            A third of the seeds, and all from 1000000 on, have rows that must be read from a slow disk.

            Examples:
              galasim run --seed 4711
              galasim run --seeds 1..2000
              galasim run --seeds 1..2000 --workload donations
            """
    )

    @Option(help: ArgumentHelp("One seed to run; ends with a line `trace <hash>`.", valueName: "n"))
    var seed: UInt64?

    @Option(help: ArgumentHelp("The seeds to run.", valueName: "a..b"))
    var seeds: SeedRange?

    @Option(
        help: """
            The workload: store (registers, ledgers, lists), repartitioning (a ledger while splits and merges are \
            interrupted), backup (a slow backup and its restore), \
            donations (services and donors), payments (cards and a \
            payment gateway that loses responses), tickets (buyers competing for few places, and check-in), mixed \
            (card money together with meetings, support, reports and settings), \
            promises (paddles and part payments), dispatch (requests, offers, \
            orders and their money), people (a dishonest organizer, guests and moderation), \
            indexes (backfills during a rolling upgrade), namespaces (watches, leases and locks), \
            or progress (their deadlines, with 30 ms between nodes and busy writers).
            """
    )
    var workload = WorkloadName.store

    @Option(help: ArgumentHelp("Approximate length of the fault phase, in virtual seconds.", valueName: "n"))
    var seconds = 10

    @Option(help: ArgumentHelp("Number of concurrent runs.", valueName: "n"))
    var workers = 2

    @Option(help: ArgumentHelp("Number of events to print for a failing run.", valueName: "n"))
    var timeline = 200

    @Flag(help: "Print the last events of a single seed even if it passes.")
    var tell = false

    @Option(help: ArgumentHelp("Where to write the history of a single seed.", valueName: "file"))
    var history: String?

    @Flag(help: "Run every seed twice: the trace hashes must match.")
    var twice = false

    @Flag(help: "Continue after a failure.")
    var keepGoing = false

    @Flag(help: "Print each seed before it runs, to identify a run that crashes the process.")
    var announce = false

    func validate() throws {
        guard (seed == nil) != (seeds == nil) else { throw ValidationError("give either --seed or --seeds") }
        guard (1...3600).contains(seconds) else { throw ValidationError("--seconds must be from 1 to 3600") }
        guard (1...64).contains(workers) else { throw ValidationError("--workers must be from 1 to 64") }
        guard timeline >= 0 else { throw ValidationError("--timeline must not be negative") }
        guard history == nil || seed != nil else { throw ValidationError("--history needs --seed") }
        guard !tell || seed != nil else { throw ValidationError("--tell needs --seed") }
    }

    func run() async throws {
        if let seed { try runOne(seed) } else if let seeds { try await runMany(seeds.bounds) }
    }

    private func simulate(_ seed: UInt64, timelineLength: Int? = nil) -> SimulationRun {
        if workload == .backup {
            return BackupSimulation.run(seed: seed, faultSeconds: seconds, timelineLength: timelineLength)
        }
        if workload == .repartitioning {
            return .repartitioning(seed: seed, faultSeconds: seconds, timelineLength: timelineLength)
        }
        return SimulationRun(
            seed: seed,
            faultSeconds: seconds,
            timelineLength: timelineLength,
            services: workload.services
        )
    }

    // MARK: Single seed

    private func runOne(_ seed: UInt64) throws {
        let run = simulate(seed, timelineLength: timeline)
        if let history { try write(run.history, to: history) }
        if tell || run.violation != nil { print(run.timeline.joined(separator: "\n"), "\n") }
        if let violation = run.violation { print("seed \(seed) failed: \(violation)") }
        var isRepeatable = true
        if twice {
            isRepeatable = simulate(seed).traceHash == run.traceHash
            if !isRepeatable { print("seed \(seed) does not repeat itself: its second run left another trace") }
        }
        print(summary(run.coverage))
        print(transactions(run.coverage))
        printFigures(run.coverage)
        print("trace \(hexadecimal(run.traceHash))")
        if run.violation != nil || !isRepeatable { throw ExitCode.failure }
    }

    private func write(_ history: RegisterHistory, to path: String) throws {
        let bytes = try history.jsonLines
        guard let file = fopen(path, "w") else { throw ValidationError("\(path) cannot be written (errno \(errno))") }
        let written = fwrite(bytes, 1, bytes.count, file)
        guard fclose(file) == 0, written == bytes.count else { throw ValidationError("\(path) cannot be written") }
    }

    // MARK: Seed ranges

    private func runMany(_ seeds: ClosedRange<UInt64>) async throws {
        let start = ContinuousClock.now
        var failed: [UInt64] = []
        var coverage = SimulationCoverage()
        var finished = 0
        await withTaskGroup(of: Outcome.self) { group in
            var next = seeds.lowerBound
            var isOver = false
            func begin() {
                guard !isOver, next <= seeds.upperBound else { return }
                let seed = next
                next += 1
                if announce { printNow("seed \(seed) begins") }
                group.addTask { outcome(of: seed) }
            }
            for _ in 0..<workers { begin() }
            for await outcome in group {
                finished += 1
                coverage.add(outcome.coverage)
                if let failure = outcome.failure {
                    failed.append(outcome.seed)
                    printNow("seed \(outcome.seed) failed: \(failure)")
                    isOver = !keepGoing
                }
                if finished % 100 == 0 { printNow("\(finished) of \(seeds.count) runs, \(failed.count) failed") }
                begin()
            }
        }
        report(coverage, finished, failed, ContinuousClock.now - start)
        if !failed.isEmpty { throw ExitCode.failure }
    }

    /// Prints a progress line and flushes it, even if the output is a file.
    private func printNow(_ line: String) {
        print(line)
        fflush(nil)
    }

    private struct Outcome: Sendable {
        let seed: UInt64
        let failure: String?
        let coverage: SimulationCoverage
    }

    private func outcome(of seed: UInt64) -> Outcome {
        let run = simulate(seed)
        var failure = run.violation
        if failure == nil, twice, simulate(seed).traceHash != run.traceHash {
            failure = "its second run left another trace"
        }
        return Outcome(seed: seed, failure: failure, coverage: run.coverage)
    }

    private func report(_ coverage: SimulationCoverage, _ runs: Int, _ failed: [UInt64], _ took: Duration) {
        let seconds = Double(took.components.seconds) + Double(took.components.attoseconds) / 1e18
        print("\(runs) runs, \(failed.count) failed, in \(Int(seconds)) s")
        print(summary(coverage))
        let speed = coverage.virtualSeconds / seconds * (twice ? 2 : 1)
        print("\(Int(speed)) virtual seconds a second with \(workers) workers")
        print(coverage.kinds.map { "\($0.name) \($0.count)" }.joined(separator: ", "))
        print(transactions(coverage))
        printFigures(coverage)
        if let first = failed.first {
            print("failing seeds: \(failed.prefix(20).map(String.init).joined(separator: " "))")
            let workload = workload == .store ? "" : " --workload \(workload.rawValue)"
            print("again: galasim run --seed \(first) --seconds \(self.seconds)\(workload)")
        }
    }

    private func summary(_ coverage: SimulationCoverage) -> String {
        "\(Int(coverage.virtualSeconds)) virtual seconds, \(coverage.events) events, \(coverage.answered) operations "
            + "answered, \(coverage.unknown) unknown, \(coverage.refused) refused, slowest after the last fault "
            + "\(Int(coverage.slowestRecoverySeconds * 1000)) ms"
    }

    private func transactions(_ coverage: SimulationCoverage) -> String {
        "transactions: " + coverage.transactions.map { "\($0.name) \($0.count)" }.joined(separator: ", ")
            + ", all let go at most \(Int(coverage.slowestCleanupSeconds * 1000)) ms after their end"
    }

    /// Prints the counters of services and their clients, if any.
    private func printFigures(_ coverage: SimulationCoverage) {
        guard !coverage.figures.isEmpty else { return }
        print("\(workload.rawValue): " + coverage.figures.map { "\($0.name) \($0.count)" }.joined(separator: ", "))
    }

    private func hexadecimal(_ number: UInt64) -> String {
        let digits = String(number, radix: 16)
        return String(repeating: "0", count: 16 - digits.count) + digits
    }
}

/// The workloads that can be simulated.
enum WorkloadName: String, ExpressibleByArgument, CaseIterable {
    case store, repartitioning, donations, payments, tickets, mixed, dispatch, indexes, people, namespaces, promises
    case progress
    /// Two clusters, one after the other.
    case backup

    /// Creates a seed's services; nil for the store's own workloads.
    var services: ServiceWorkloadMaker? {
        switch self {
        case .store, .repartitioning, .backup: nil
        case .donations: { DonationWorkload(seed: $0) }
        case .payments: { PaymentSimulation.workload(seed: $0) }
        case .tickets: { TicketWorkload(seed: $0) }
        case .mixed: { MixedSimulation.workload(seed: $0) }
        case .promises: { MixedSimulation.promises(seed: $0) }
        case .indexes: { IndexWorkload(seed: $0) }
        case .people: { PeopleWorkload(seed: $0) }
        case .namespaces: { NamespaceWorkload(seed: $0) }
        case .progress: { _ in ProgressWorkload() }
        case .dispatch: { DispatchWorkload(seed: $0) }
        }
    }
}

/// A range of seeds, written `A..B`.
struct SeedRange: ExpressibleByArgument {
    let bounds: ClosedRange<UInt64>

    init?(argument: String) {
        let parts = argument.split(separator: ".", omittingEmptySubsequences: true).map { UInt64($0) }
        guard parts.count == 2, let low = parts[0], let high = parts[1], low <= high else { return nil }
        bounds = low...high
    }
}

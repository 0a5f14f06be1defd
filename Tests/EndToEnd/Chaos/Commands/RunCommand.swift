import ArgumentParser
import HistoryFiles
import Simulation

/// Runs clients under random faults, then heals the cluster and checks their history.
struct RunCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "run",
        abstract: "Injects seeded faults and partition changes under client load, and checks the histories."
    )

    @OptionGroup var options: StageOptions
    @Option(help: "Duration of fault injection.")
    var seconds = 60
    @Option(help: "Number of nodes. Those beyond three join the cluster, and replicas move among all.")
    var nodes = 4
    @Option(help: "Number of clients of registers.")
    var clients = 12
    @Option(help: "Approximate operations per second, over all clients.")
    var rate = 600
    @Option(help: ArgumentHelp("File to write the history to.", valueName: "file"))
    var history: String?
    @Flag(help: "Give the nodes tiny caches and slow disks, so that they read rows from tables.")
    var coldRows = false

    /// A run that has seen fewer is void.
    private static let fewestOperations = 1_000
    private static let keySlots = 10
    private static let usesOfKey = 1_500
    private static let accounts = 100

    func validate() throws {
        guard (5...86_400).contains(seconds) else { throw ValidationError("--seconds must be from 5 to 86400") }
        guard (3...9).contains(nodes) else { throw ValidationError("--nodes must be from 3 to 9") }
        guard (1...1_000).contains(clients) else { throw ValidationError("--clients must be from 1 to 1000") }
        guard (1...100_000).contains(rate) else { throw ValidationError("--rate must be from 1 to 100000") }
    }

    func run() async throws {
        try await options.play { stage in
            say("seed \(stage.seed)")
            let hasFakeClock = FakeClock.isAvailable
            if !hasFakeClock { say("libfaketime is not installed: clocks are left alone") }
            let coldDisk = coldRows ? try ColdDisk(directory: stage.directory) : nil
            let cluster = try await stage.cluster(nodeCount: nodes, hasFakeClock: hasFakeClock, coldDisk: coldDisk)
            let eviction = Task { await coldDisk?.keepEvicting(nodes: cluster.nodes) }
            defer { eviction.cancel() }
            do {
                let code = try await run(on: cluster, stage, hasFakeClock)
                await cluster.end()
                return code
            } catch {
                await cluster.end()
                throw error
            }
        }
    }

    private func run(on cluster: Cluster, _ stage: StageOptions.Stage, _ hasFakeClock: Bool) async throws -> ExitCode {
        let kinds = FaultKind.possible(in: cluster.files, hasFakeClock: hasFakeClock)
        let bank = Bank(cluster, accounts: Self.accounts)
        try await bank.open()
        let trial = Trial(
            cluster: cluster,
            ledger: Ledger(),
            book: FaultLog(),
            ring: KeyRing(slots: Self.keySlots, usesLimit: Self.usesOfKey),
            bank: bank
        )
        var dice = Dice(seed: stage.seed)
        let meanPause = Duration.microseconds(1_000_000 * clients / rate)
        let healing = try await trial.play(
            kinds,
            clients: clients,
            slots: Self.keySlots,
            meanPause: meanPause,
            time: .seconds(seconds),
            &dice
        )
        let report = await Report(trial, kinds, healing, fewestOperations: Self.fewestOperations)
        let lines = try trial.ledger.history.jsonLines
        try Files.write(lines, to: "\(stage.directory)/history.jsonl")
        if let history { try Files.write(lines, to: history) }
        try Files.write(bank.history, to: "\(stage.directory)/transfers.jsonl")
        try Files.write(trial.book.timeline, to: "\(stage.directory)/timeline.txt")
        say(report.text)
        return report.code
    }
}

import ArgumentParser
import FoundationEssentials
import NIOHTTP1

/// Donors give while nodes are killed. Every total, history and wallet is verified afterwards.
struct GiftsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "gifts",
        abstract: "Donates to one cause while nodes are killed and checks that each donation counts once.",
        discussion: """
            Each round sends many concurrent donations through all nodes, each with its own Idempotency-Key and \
            retried until its outcome is known. Meanwhile nodes are killed and restarted: each in turn, then all at \
            once. At the end, the cause's total, each history, each wallet and every replay must match the responses \
            that donors received, and POST /v1/verify must pass.

            Then it races 100 donations from a wallet that can pay for 40, and 100 sign-ups with the same name.

            EXAMPLES
              chaos gifts
              chaos gifts --gifts 2000 --rounds 8 --seed 7
              chaos gifts --part overdraft --part sign-ups
            """
    )

    /// The parts that can run separately.
    enum Part: String, ExpressibleByArgument, CaseIterable {
        case gifts
        case overdraft
        case signUps = "sign-ups"
    }

    @OptionGroup var options: StageOptions
    @Option(help: "Number of concurrent donations.")
    var gifts = 1_000
    @Option(help: "Number of rounds; a node is killed in each.")
    var rounds = 4
    @Option(help: "Number of donors.")
    var donors = 100
    @Option(help: "Run only this part: gifts, overdraft or sign-ups. May be repeated.")
    var part: [Part] = []

    private static let opening: Int64 = 1_000_000_000

    func validate() throws {
        guard (1...10_000).contains(gifts) else { throw ValidationError("--gifts must be from 1 to 10000") }
        guard (1...1_000).contains(rounds) else { throw ValidationError("--rounds must be from 1 to 1000") }
        guard (1...1_000).contains(donors) else { throw ValidationError("--donors must be from 1 to 1000") }
    }

    func run() async throws {
        try await options.playOnCluster { cluster, stage in try await run(on: cluster, stage) }
    }

    private func run(on cluster: Cluster, _ stage: StageOptions.Stage) async throws -> ExitCode {
        let parts = part.isEmpty ? Part.allCases : part
        let client = PersistentClient(cluster)
        let book = FaultLog()
        var dice = Dice(seed: stage.seed)
        var strikes = Strikes(cluster, book, dice.fork())
        let crowd = parts.contains(.gifts) ? donors : 1
        let began = ContinuousClock.now
        let made = try await Donor.make(crowd, opening: Self.opening, client, &dice)
        say("donors       \(made.count), made in \(Int((ContinuousClock.now - began) / .seconds(1))) s")
        let cause = try await made[0].makeCause(client, &dice)

        var violations: [String] = []
        var isVoid = false
        let races = Races(client: client)
        for part in parts where !Interruption.isRequested {
            switch part {
            case .gifts:
                let giving = Giving(client, donors: made, cause: cause)
                let hasMet = try await give(giving, &strikes, book, &dice)
                isVoid = isVoid || !hasMet
                violations += giving.violations
                try Files.write(giving.history, to: "\(stage.directory)/gifts.jsonl")
            case .overdraft:
                let (text, wrong) = try await races.overdraw(cause, &strikes, &dice)
                say("one wallet   \(text)")
                violations += wrong
            case .signUps:
                let (text, wrong) = try await races.signUp(&strikes, &dice)
                say("one name     \(text)")
                violations += wrong
            }
        }
        violations += await verify(client, &dice)
        for process in cluster.processes { violations += await process.crashes }
        violations += LogScan(cluster.files).findings
        try Files.write(book.timeline, to: "\(stage.directory)/timeline.txt")
        say("faults       \(book.count(.kill)) times one node killed, \(book.count(.killAll)) times all")
        say("violations   \(violations.count)")
        for violation in violations.prefix(100) { say("VIOLATION: \(violation)") }
        guard violations.isEmpty else { return Exit.violation }
        guard !isVoid || Interruption.isRequested else {
            say("VOID: no gift was under way when a node was killed")
            return Exit.void
        }
        return .success
    }

    /// Gives in rounds; true if faults hit gifts in flight.
    private func give(
        _ giving: Giving,
        _ strikes: inout Strikes,
        _ book: FaultLog,
        _ dice: inout Dice
    ) async throws -> Bool {
        let isOver = Latch()
        let watching = dice.fork()
        async let watch: Void = giving.watch(watching) { isOver.isSet }
        defer { isOver.set() }
        for _ in 0..<rounds where !Interruption.isRequested {
            let giver = dice.fork()
            try await strikes.during(answered: giving.answered, of: gifts) { [gifts] in
                await giving.give(gifts, giver)
            }
        }
        isOver.set()
        await watch
        try await giving.sendAgain(dice.fork())
        try await giving.verifyState(dice.fork())
        let given = giving.gifts
        let latencies = giving.latencies
        let kills = book.all.map(\.beganNs)
        let met = given.count { gift in kills.contains { gift.callNs < $0 && $0 < gift.returnNs ?? .max } }
        func milliseconds(_ index: Int) -> Int { latencies.isEmpty ? 0 : Int(latencies[index]) }
        say(
            """
            gifts        \(given.count) of \(giving.donors.count) donors, \(gifts) at a time, \(met) under way at a kill
            sent again   \(given.map { $0.sends - 1 }.reduce(0, +)), and each once more at the end
            totals       \(giving.looks) looks meanwhile
            latency      p50 \(milliseconds(latencies.count / 2)) ms, p99 \(milliseconds(latencies.count * 99 / 100)) ms, \
            longest until decided \(milliseconds(latencies.count - 1)) ms
            """
        )
        return met > 0
    }

    /// Runs the cluster's own verification of all money.
    private func verify(_ client: PersistentClient, _ dice: inout Dice) async -> [String] {
        struct Verdict: Decodable {
            let holds: Bool
        }
        let retryResult = await client.sendRequest(.POST, "/v1/verify", "{}", timeout: .seconds(50), &dice)
        guard retryResult.status == 200, let reply = retryResult.reply,
            let verdict = try? JSONDecoder().decode(Verdict.self, from: Data(reply.body))
        else { return ["the ledger cannot be verified: \(retryResult.summary)"] }
        say("verify       \(verdict.holds ? "everything holds" : "something does not hold")")
        return verdict.holds ? [] : ["verify: \(reply.text.prefix(1_000))"]
    }
}

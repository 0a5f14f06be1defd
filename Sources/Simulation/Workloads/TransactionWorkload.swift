import KVStore

/// Generates client transactions and checks their results.
protocol TransactionWorkload: AnyObject {
    /// The name shown in timelines.
    var name: String { get }

    /// Returns the setup transactions, which run sequentially before all others.
    func opening() -> [TransactionJob]

    /// Returns a client's next transaction.
    func next(_ chance: inout Chance) -> TransactionJob

    /// Returns the next transaction of the client with this index, if clients differ in what they do.
    func next(_ chance: inout Chance, for client: Int) -> TransactionJob

    /// Returns the final transactions, which run sequentially after all clients have finished.
    func closing(_ chance: inout Chance) -> [TransactionJob]

    /// Returns descriptions of all violations.
    func findings() -> [String]
}

extension TransactionWorkload {
    func next(_ chance: inout Chance, for client: Int) -> TransactionJob { next(&chance) }
}

/// A client transaction and the callbacks that record it.
struct TransactionJob {
    let plan: TransactionPlan
    /// Records the call.
    let invoked: (_ client: Int, _ nowNs: Int64) -> Void
    /// Records the outcome. For a marked transaction with unknown outcome, it is called again at the end of the run.
    let completed: (_ verdict: TransactionVerdict, _ nowNs: Int64) -> Void
}

/// Clients that each run one transaction at a time.
final class TransactionClients: Workload {
    private let workload: any TransactionWorkload
    private var clients: [Client] = []
    private var chance: Chance
    private var clientNumbers = 0
    private var markers = 0
    private var runners: [TransactionRunner] = []
    /// Transactions whose outcome is unknown until their marker is checked.
    private var doubts: [InDoubtTransaction] = []
    private var isEnding = false
    /// The time at which the fault phase ended.
    private var ended: MonotonicTime?
    private var isClosing = false
    private var isClosed = false
    private(set) var tally = WorkloadTally()

    private struct InDoubtTransaction {
        let job: TransactionJob
        let marker: [UInt8]
        let tries: [TransactionView]
    }

    private final class Client {
        var chance: Chance
        var number: Int
        var isFinished = false

        init(_ chance: Chance, number: Int) {
            self.chance = chance
            self.number = number
        }
    }

    init(_ workload: any TransactionWorkload, clients count: Int, _ chance: Chance) {
        self.workload = workload
        self.chance = chance
        clients = (0..<count).map { _ in Client(self.chance.fork(), number: newClientNumber()) }
    }

    var isFinished: Bool { isClosed }

    private func newClientNumber() -> Int {
        clientNumbers += 1
        return clientNumbers - 1
    }

    // MARK: Fault phase

    func begin(_ world: World) {
        let opener = Client(chance.fork(), number: newClientNumber())
        perform(workload.opening()[...], opener, world) { [self, unowned world] in
            for index in clients.indices { runNext(index, world) }
        }
    }

    private func runNext(_ index: Int, _ world: World) {
        let client = clients[index]
        let pause =
            client.chance.percent(20) ? client.chance.milliseconds(1...60) : client.chance.microseconds(0...3000)
        world.scheduler.after(pause) { [self, unowned world] in
            guard !isEnding else {
                client.isFinished = true
                return closeIfDone(world)
            }
            let job = workload.next(&client.chance, for: index)
            perform(job, client, world) { [self, unowned world] in runNext(index, world) }
        }
    }

    private func perform(_ job: TransactionJob, _ client: Client, _ world: World, then next: @escaping () -> Void) {
        let began = world.scheduler.now
        let marker = job.plan.isMarked ? newMarker() : nil
        job.invoked(client.number, Int64(began.nanoseconds))
        let runner = TransactionRunner(
            job.plan,
            marker: marker,
            name: "\(workload.name) \(client.number)",
            world,
            client.chance.fork()
        ) { [self, unowned world] verdict in
            let now = world.scheduler.now
            count(verdict, took: now - max(began, ended ?? began), world)
            world.trace.note(
                .answered,
                UInt64(client.number),
                text: "\(workload.name) \(client.number): \(verdict.brief)"
            )
            job.completed(verdict, Int64(now.nanoseconds))
            // Unless it committed, the operation may stay open forever, so continue under a new client number.
            if !verdict.isCommitted { client.number = newClientNumber() }
            if case .unknown(let marker?, let tries) = verdict {
                doubts.append(InDoubtTransaction(job: job, marker: marker, tries: tries))
            }
            next()
        }
        begin(runner, world)
    }

    private func perform(
        _ jobs: ArraySlice<TransactionJob>,
        _ client: Client,
        _ world: World,
        then next: @escaping () -> Void
    ) {
        guard let job = jobs.first else { return next() }
        perform(job, client, world) { [self, unowned world] in perform(jobs.dropFirst(), client, world, then: next) }
    }

    private func begin(_ runner: TransactionRunner, _ world: World) {
        runners.removeAll { $0.isOver }
        runners.append(runner)
        runner.start()
    }

    private func newMarker() -> [UInt8] {
        markers += 1
        return TransactionKeys.key("marker", workload.name, markers)
    }

    private func count(_ verdict: TransactionVerdict, took: Duration, _ world: World) {
        switch verdict {
        case .committed:
            tally.answered += 1
            world.counts.committed += 1
        case .refused:
            tally.answered += 1
            world.counts.refused += 1
        case .failed: tally.refused += 1
        case .unknown:
            tally.unknown += 1
            world.counts.unknown += 1
        }
        if isEnding { tally.slowestRecovery = max(tally.slowestRecovery, took) }
    }

    func lost(_ process: SimulatedProcess, _ world: World) {
        for runner in runners { runner.connectionBroke(to: process) }
    }

    // MARK: Final checks

    func finish(_ world: World) {
        isEnding = true
        ended = world.scheduler.now
        closeIfDone(world)
    }

    /// Once all clients have finished, resolves unknown outcomes and runs the closing transactions.
    private func closeIfDone(_ world: World) {
        guard isEnding, clients.allSatisfy({ $0.isFinished }), !isClosing else { return }
        isClosing = true
        resolve(doubts[...], world) { [self, unowned world] in
            let closer = Client(chance.fork(), number: newClientNumber())
            perform(workload.closing(&chance)[...], closer, world) { [self] in isClosed = true }
        }
    }

    /// Determines for each in-doubt transaction whether it committed, and fences those that have not.
    private func resolve(_ doubts: ArraySlice<InDoubtTransaction>, _ world: World, then next: @escaping () -> Void) {
        guard let doubt = doubts.first else { return next() }
        let fenced = Array("\(Self.fenced)".utf8)
        let plan = TransactionPlan(mode: .change, timeout: .seconds(30)) { _ in
            TransactionDraft(changes: [.init(key: doubt.marker, .insert(fenced))])
        }
        let fence = TransactionRunner(plan, marker: nil, name: "\(workload.name)'s fence", world, chance.fork()) {
            [self, unowned world] verdict in
            switch verdict {
            case .committed:
                record(doubt, .failed, world)
                resolve(doubts.dropFirst(), world, then: next)
            case .refused(.checkFailed, _, _):
                readMarker(for: doubt, world) { [self, unowned world] in resolve(doubts.dropFirst(), world, then: next)
                }
            case .unknown:
                // The fence's own outcome is unknown, so try again.
                resolve(doubts, world, then: next)
            case .failed, .refused: world.fail("a marker could not be fenced: \(verdict.brief)")
            }
        }
        begin(fence, world)
    }

    /// The marker value of a fenced transaction.
    private static let fenced: Int64 = -1

    private func readMarker(for doubt: InDoubtTransaction, _ world: World, then next: @escaping () -> Void) {
        let plan = TransactionPlan(mode: .latest, reads: [doubt.marker], timeout: .seconds(30))
        let reader = TransactionRunner(plan, marker: nil, name: "\(workload.name)'s marker", world, chance.fork()) {
            [self, unowned world] verdict in
            guard case .committed(_, let view) = verdict, let entry = view.entries[0], let index = entry.number else {
                return world.fail("an existing marker cannot be read: \(verdict.brief)")
            }
            if doubt.tries.indices.contains(Int(index)) {
                record(doubt, .committed(entry.version, doubt.tries[Int(index)]), world)
            } else if index == Self.fenced {
                record(doubt, .failed, world)
            } else {
                return world.fail("a marker holds \(index), which was never written")
            }
            next()
        }
        begin(reader, world)
    }

    private func record(_ doubt: InDoubtTransaction, _ verdict: TransactionVerdict, _ world: World) {
        world.counts.resolvedDoubts += 1
        doubt.job.completed(verdict, Int64(world.scheduler.now.nanoseconds))
    }

    func end() {
        for runner in runners { runner.forget() }
        runners = []
    }

    func check(_ world: World) {
        for finding in workload.findings() { world.fail("\(workload.name): \(finding)") }
    }
}

/// Keys of the simulated domain, spread over its buckets and therefore over partitions.
enum TransactionKeys {
    /// Returns the deterministic key for a name.
    static func key(_ parts: Any...) -> [UInt8] {
        let name = Array(parts.map { "\($0)" }.joined(separator: "/").utf8)
        var hash: UInt64 = 0xCBF2_9CE4_8422_2325
        for byte in name { hash = (hash ^ UInt64(byte)) &* 0x0000_0100_0000_01B3 }
        hash ^= hash >> 29
        hash = hash &* 0xBF58_476D_1CE4_E5B9
        hash ^= hash >> 32
        return [KeySpace.domain, UInt8(hash >> 8 & 0xFF), UInt8(hash & 0xFF)] + name
    }

    /// Returns the range of keys with this prefix.
    static func range(under prefix: [UInt8]) -> KeyRange { KeyRange(prefix, prefix + [0xFF]) }

    /// All keys of the simulated domain.
    static let everything = KeyRange([KeySpace.domain], [KeySpace.domain + 1])
}

extension TransactionVerdict {
    var isCommitted: Bool { if case .committed = self { true } else { false } }

    /// A short description.
    var brief: String {
        switch self {
        case .committed(let timestamp, _): "committed at \(timestamp)"
        case .refused(let refusal, let key, _):
            "refused: \(refusal.rawValue) at \(String(decoding: key, as: UTF8.self))"
        case .failed: "not committed"
        case .unknown: "unknown"
        }
    }
}

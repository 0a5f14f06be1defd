import KVStore
import Raft

/// Clients that get, put, compare-and-swap and delete registers through any node, and the history that they record.
final class RegisterWorkload: Workload {
    private(set) var recorder = HistoryRecorder<RegisterOperation>()
    /// Operations that every node refused. They had no effect and are removed from the history.
    private var withdrawn: [HistoryRecorder<RegisterOperation>.Handle] = []
    private var clients: [RegisterClient] = []
    private let partitions: [PartitionID]
    let keys: Int
    private var clientNumbers = 0
    private var isEnding = false
    private(set) var tally = WorkloadTally()

    init(_ options: WorldOptions, _ partitions: [PartitionID], _ chance: Chance) {
        var chance = chance
        self.partitions = partitions
        keys = options.keys
        clients = (0..<options.clients).map { _ in RegisterClient(chance.fork()) }
    }

    func partition(ofKey key: Int) -> PartitionID { partitions[key % partitions.count] }

    func begin(_ world: World) {
        for client in clients { client.begin(self, world) }
    }

    /// Stops the clients and reads every key once more.
    func finish(_ world: World) {
        isEnding = true
        let reader = RegisterClient(world.chance.fork())
        clients.append(reader)
        reader.readAll(self, world)
    }

    var isFinished: Bool { clients.allSatisfy { $0.isFinished } }
    var wantsMore: Bool { !isEnding }

    /// Breaks the connections of the clients that are waiting for a dead process.
    func lost(_ process: SimulatedProcess, _ world: World) {
        for client in clients where client.waits(for: process) {
            world.scheduler.after(world.chance.microseconds(50...500)) {
                [unowned client, unowned self, unowned world] in
                client.connectionBroke(to: process, self, world)
            }
        }
    }

    // MARK: Recording

    func newClientNumber() -> Int {
        clientNumbers += 1
        return clientNumbers - 1
    }

    func recordCall(
        _ client: Int,
        _ operation: RegisterOperation,
        at time: MonotonicTime
    ) -> HistoryRecorder<RegisterOperation>.Handle {
        recorder.begin(client: client, operation: operation, at: Int64(time.nanoseconds))
    }

    func recordReturn(
        _ handle: HistoryRecorder<RegisterOperation>.Handle,
        _ response: RegisterOperation.Response,
        at time: MonotonicTime,
        took: Duration
    ) {
        tally.answered += 1
        if isEnding { tally.slowestRecovery = max(tally.slowestRecovery, took) }
        recorder.finish(handle, response: response, at: Int64(time.nanoseconds))
    }

    func recordUnknown() { tally.unknown += 1 }

    func recordRefused(_ handle: HistoryRecorder<RegisterOperation>.Handle) {
        tally.refused += 1
        withdrawn.append(handle)
    }

    /// The history as clients observed it.
    var history: RegisterHistory {
        let gone = Set(withdrawn.map(\.index))
        return RegisterHistory(
            entries: recorder.history.entries.enumerated().filter { !gone.contains($0.offset) }.map(\.element)
        )
    }

    func end() { clients = [] }

    func check(_ world: World) {
        let result = RegisterLinearizability(of: history)
        for failure in result.failures { world.fail(failure.description) }
        for undecided in result.undecided { world.fail(undecided.description) }
    }
}

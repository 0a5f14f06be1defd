import KVStore

/// A set of clients and the checks on their observations.
protocol Workload: AnyObject {
    /// Starts the clients.
    func begin(_ world: World)

    /// True during setup, before faults may begin.
    var isOpening: Bool { get }

    /// Called when faults have ended. Stops the clients and starts the final reads.
    func finish(_ world: World)

    /// True once nothing is in progress after ``finish(_:)``.
    var isFinished: Bool { get }

    /// The time allowed to finish after the last fault.
    var settlingTime: Duration { get }

    /// Breaks the connections of the clients that are waiting for a dead process.
    func lost(_ process: SimulatedProcess, _ world: World)

    /// Checks the clients' observations and reports violations to the world.
    func check(_ world: World)

    var tally: WorkloadTally { get }

    /// Additional counters, by name.
    var figures: [String: Int] { get }

    /// Abandons all pending operations.
    func end()
}

extension Workload {
    var isOpening: Bool { false }
    var settlingTime: Duration { .seconds(60) }
    var figures: [String: Int] { [:] }
}

/// The number of operations by outcome.
struct WorkloadTally {
    var answered = 0
    var unknown = 0
    var refused = 0
    /// The longest latency since faults ended.
    var slowestRecovery = Duration.zero

    mutating func add(_ other: WorkloadTally) {
        answered += other.answered
        unknown += other.unknown
        refused += other.refused
        slowestRecovery = max(slowestRecovery, other.slowestRecovery)
    }
}

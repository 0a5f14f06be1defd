/// Periodic work that concerns the whole cluster. It must be safe to repeat, to interrupt and to run on two nodes.
package protocol MaintenanceTask: Sendable {
    /// Does a bounded amount of work, and keeps its cursor for the next round.
    mutating func run(in round: inout MaintenanceRound) async throws

    /// Called instead while another node holds the lease.
    mutating func standBy(_ counts: inout MaintenanceCounts)
}

extension MaintenanceTask {
    package func standBy(_ counts: inout MaintenanceCounts) {}
}

/// Runs the maintenance tasks on the node that holds the ``MaintenanceLease``. A task that fails is retried in the next
/// round.
package struct Maintenance: Sendable {
    /// The pause between rounds.
    package static let interval = Duration.seconds(5)

    private let services: Services
    private let lease: MaintenanceLease
    private var tasks: [any MaintenanceTask]
    package private(set) var counts = MaintenanceCounts()

    /// - Parameter holder: A number unique to this process.
    package init(_ services: Services, holder: UInt64, tasks: [any MaintenanceTask]) {
        self.services = services
        self.tasks = tasks
        lease = MaintenanceLease(services.database, holder: holder)
    }

    /// Runs each task once if this node holds the lease.
    ///
    /// - Returns: The errors of the tasks, for the log.
    @discardableResult
    package mutating func round() async -> [any Error] {
        guard let isHolder = try? await lease.hold() else {
            if !Task.isCancelled { counts.failures += 1 }
            return []
        }
        guard isHolder else {
            for number in tasks.indices { tasks[number].standBy(&counts) }
            return []
        }
        var errors: [any Error] = []
        for number in tasks.indices where !Task.isCancelled {
            var round = MaintenanceRound(counts: counts, services: services, lease: lease, start: services.now)
            do { try await tasks[number].run(in: &round) } catch { if !Task.isCancelled { errors.append(error) } }
            counts = round.counts
        }
        counts.failures += errors.count
        counts.rounds += 1
        return errors
    }
}

/// One task's turn in a round.
package struct MaintenanceRound: Sendable {
    private static let maxSteps = 500
    /// The longest turn of one task. The other tasks wait meanwhile.
    private static let maxDuration = Duration.seconds(10)

    package var counts: MaintenanceCounts
    fileprivate let services: Services
    fileprivate let lease: MaintenanceLease
    fileprivate let start: Instant
    fileprivate var steps = 0

    /// Returns whether a task with more work may take another step, and renews the lease.
    package mutating func allowsStep() async throws -> Bool {
        steps += 1
        guard steps < Self.maxSteps, services.now.duration(since: start) < Self.maxDuration else { return false }
        return try await lease.hold()
    }
}

/// The maintenance statistics of one node.
package struct MaintenanceCounts: Hashable, Sendable {
    package var rounds = 0
    package var failures = 0
    package var topUpsProcessing = 0
    package var topUpsSettled = 0
    package var recordsRemoved = 0

    package init() {}
}

extension Backfills: MaintenanceTask {
    /// A backfill that fails waits for the next round, while the others continue.
    package mutating func run(in round: inout MaintenanceRound) async throws {
        var failures: [BackfillError] = []
        repeat {
            do {
                if try await step(skipping: failures.map(\.name)) { break }
            } catch let failure as BackfillError {
                failures.append(failure)
            }
            await round.services.pacer?.pause()
        } while try await round.allowsStep()
        if let first = failures.first { throw first }
    }
}

import API
import Domain
import KVStore
import Logging
import ServiceLifecycle

/// Brings a starting node to the point at which its ``RestoreGate`` opens, and reports what it waits for.
///
/// The store first waits until an operator confirms the migration of an earlier release's data. A restore then fills it,
/// if there is one. Finally one node runs the migrations, and the others follow its progress. Most starts skip all three.
struct GateWatcher: Service {
    private static let startupInterval = Duration.milliseconds(50)
    private static let waitingInterval = Duration.milliseconds(500)
    /// How long the migrations run between two reads of their progress.
    private static let roundTime = Duration.seconds(1)
    private static let progressLogInterval = Duration.seconds(5)
    private static let warningInterval = Duration.seconds(60)

    let gate: RestoreGate
    let migrationObstacle: @Sendable () async -> MigrationObstacle?
    let logger: Logger

    func run() async throws {
        do {
            try await cancelWhenGracefulShutdown {
                try await awaitStore()
                if gate.isMigrating { try await migrate() }
            }
            try await gracefulShutdown()
        } catch is CancellationError {}
    }

    /// Waits until the store can be read, and no restore is pending.
    private func awaitStore() async throws {
        var isRestoreLogged = false
        var warningTime = ContinuousClock.now + Self.warningInterval
        while !gate.isOpen, !gate.isMigrating {
            try await awaitConfirmation()
            do { try await gate.refresh() } catch let error as RestoreGate.ClusterInUse { throw error } catch {
                if ContinuousClock.now >= warningTime {
                    warningTime = .now + Self.warningInterval
                    let metadata: Logger.Metadata = ["error": "\(error)"]
                    logger.warning("Not serving users yet, because the store cannot be read.", metadata: metadata)
                }
            }
            if gate.isOpen || gate.isMigrating { break }
            if gate.isRestoring, !isRestoreLogged {
                logger.notice("Serving only operators until `galactl backup restore` has completed.")
                isRestoreLogged = true
            }
            try await Task.sleep(for: gate.isRestoring ? Self.waitingInterval : Self.startupInterval)
        }
        if isRestoreLogged { logger.notice("The restore is complete.") }
    }

    private func awaitConfirmation() async throws {
        var logged: MigrationObstacle?
        while let obstacle = await migrationObstacle() {
            gate.report(migration: obstacle.description)
            if obstacle != logged { logger.warning("Not serving users: \(obstacle).") }
            logged = obstacle
            try await Task.sleep(for: Self.startupInterval)
        }
        if logged != nil { gate.report(migration: RestoreGate.migrationBegins) }
    }

    private func migrate() async throws {
        let start = ContinuousClock.now
        var logTime = start + Self.roundTime
        var backfills = gate.backfills
        while !gate.isOpen {
            var failure: (any Error)?
            do { try await advance(&backfills) } catch { failure = error }
            try Task.checkCancellation()
            do { try await gate.refresh() } catch { failure = failure ?? error }
            if gate.isOpen { break }
            await reportProgress(failure)
            if ContinuousClock.now >= logTime {
                logTime = .now + Self.progressLogInterval
                let message: Logger.Message = "Migrating the data of an earlier release: \(gate.migration ?? "")."
                logger.log(level: failure == nil ? .notice : .error, message)
            }
            if failure != nil { try await Task.sleep(for: Self.waitingInterval) }
        }
        let seconds = (ContinuousClock.now - start).components.seconds
        logger.notice("All migrations are complete.", metadata: ["seconds": "\(seconds)"])
    }

    /// Runs the migrations for one round if that is this node's task, and otherwise waits for the node that does.
    private func advance(_ backfills: inout Backfills) async throws {
        guard backfills.isLeader else { return try await Task.sleep(for: Self.startupInterval * 2) }
        let end = ContinuousClock.now + Self.roundTime
        while try await !backfills.step(), ContinuousClock.now < end {}
    }

    /// A scan stores its own errors with its progress, where every node finds them. Other errors are known only here.
    private func reportProgress(_ failure: (any Error)?) async {
        let statuses = try? await gate.backfills.statuses()
        var parts = statuses.map { [MigrationProgress($0).description] } ?? []
        if let failure, statuses?.contains(where: { $0.lastError != nil }) != true {
            parts.append("the last step failed and is retried: \(failure)")
        }
        if !parts.isEmpty { gate.report(migration: parts.joined(separator: "; ")) }
    }
}

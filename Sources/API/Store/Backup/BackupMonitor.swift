import APIRequestHandling
package import APISharedServices
import BackupFormat
import DomainBackup
package import KVStore
import NIOConcurrencyHelpers
import ServiceLifecycle

/// Follows the records of the cluster's backups, so that every node can report their age from memory.
package final class BackupMonitor: Service {
    /// The records at a new timestamp.
    struct Reading: Sendable {
        let now: Timestamp
        let latest: LatestBackup?
        /// The timestamp of the backup that the cluster was restored from.
        let origin: Timestamp?
        let destinations: [BackupDestination]
        /// Whether outbound calls, such as emails and webhook requests, are paused.
        let holdsEffects: Bool
        /// Nil unless a verification has failed and no later one has passed.
        let failure: FailedVerification?
        /// The time of a recovery after which payouts are still held.
        let unverifiedSince: Instant?
        /// The time of the latest recovery from the loss of a majority, or zero if there was none.
        let recoveredAt: Timestamp

        /// The timestamp of the latest backup, if the cluster still has all of its writes.
        var base: Timestamp? { latest.flatMap { $0.timestamp >= recoveredAt ? $0.timestamp : nil } }

        /// The record of the destination with the empty id, unless a restore or a recovery has ended its history.
        var follower: ContinuousBackupRecord? { destinations.first { $0.record.id.isEmpty && $0.continues }?.record }

        /// How far the worst destination is behind; nil if none is expected.
        var lag: Duration? { destinations.map { $0.record.lag(at: now) }.max() }
    }

    private static let interval = Duration.seconds(30)

    let backups: Backups
    let continuousBackups: ContinuousBackups
    private let services: Services
    private let effects: Effects
    private let jobs: JobService
    private let last = NIOLockedValueBox<Reading?>(nil)
    private let dataDisk = NIOLockedValueBox<String?>(nil)

    package init(_ services: Services, cluster: String, jobs: JobService) {
        self.services = services
        self.jobs = jobs
        effects = Effects(services, cluster: cluster)
        backups = Backups(services.database)
        continuousBackups = ContinuousBackups(services.database, cluster: cluster)
    }

    /// Lets the node recognize a backup on its own disk.
    package func setDataDirectory(_ path: String) { dataDisk.withLockedValue { $0 = DiskIdentity.of(path) } }

    func isDataDisk(_ disk: String?) -> Bool { disk != nil && dataDisk.withLockedValue { $0 } == disk }

    package func run() async throws {
        try? await cancelWhenGracefulShutdown {
            while true {
                let isRead = (try? await self.refresh()) != nil
                try await Task.sleep(for: isRead ? Self.interval : .seconds(1))
            }
        }
    }

    /// Reads the records. It first stores any recovery that this node took part in, because the request that began the
    /// recovery may not have seen it end.
    func refresh() async throws {
        let recovery = services.database.recoveredAt
        if recovery > .zero {
            _ = try await services.database.transact { try await RecoveryHold.begin(at: recovery, in: $0) }
            try await continuousBackups.endHistoriesAfterRecovery()
        }
        _ = try await read()
    }

    /// Why effects are held.
    package enum Hold: Sendable {
        /// An admin or an operator has set `effects`.
        case requested
        /// The data was restored, recovered or copied, or a node was started with `--hold-effects`.
        case copy
    }

    func holdsEffects() async throws(TransactionError) -> Bool { try await hold() != nil }

    /// Returns nil if effects run. Includes the holds that this node has yet to store.
    package func hold() async throws(TransactionError) -> Hold? {
        if await jobs.workers.isHoldPending { return .copy }
        let setting = try await effects.setting(in: services.database.snapshot())
        if effects.isCopy(setting.record) || setting.version < services.database.recoveredAt { return .copy }
        return setting.record.mode == .hold ? .requested : nil
    }

    func now() async throws(TransactionError) -> Timestamp { try await services.database.snapshot().timestamp }

    func read() async throws(TransactionError) -> Reading {
        let snapshot = try await services.database.snapshot()
        let reading = Reading(
            now: snapshot.timestamp,
            latest: try await backups.latest(in: snapshot),
            origin: try await backups.origin(in: snapshot),
            destinations: try await continuousBackups.destinations(in: snapshot),
            holdsEffects: try await holdsEffects(),
            failure: try await FailedVerification.read(in: snapshot),
            unverifiedSince: try await RecoveryHold.since(in: snapshot, of: services.database),
            recoveredAt: try await RecoveryHold.latestRecovery(in: snapshot, of: services.database)
        )
        last.withLockedValue { if $0?.now ?? .zero < reading.now { $0 = reading } }
        return reading
    }

    /// - Parameter isLive: Whether the site takes real money.
    func checks(isLive: Bool) async -> [SetupCheck] {
        do throws(TransactionError) {
            return try await read().checks(isLive: isLive)
        } catch {
            return [SetupCheck("backup", .warning, "the time of the latest backup cannot be read: \(error)")]
        }
    }

    var metrics: [MetricFamily] {
        let reading = last.withLockedValue { $0 }
        let age = reading?.latest.map { max(.zero, services.now.duration(since: $0.timestamp.instant)) }
        let states = reading.map { reading in reading.destinations.map { $0.health(at: reading.now).state } } ?? []
        return [
            MetricFamily(
                "gala_backup_age_seconds",
                .gauge,
                help: "The age of the data in the cluster's latest complete backup. Absent if there is none.",
                samples: Self.samples(age)
            ),
            MetricFamily(
                "gala_backup_lag_seconds",
                .gauge,
                help: "How far the worst continuous backup was behind in the last 30 seconds. Absent if there is none.",
                samples: Self.samples(reading?.lag)
            ),
            MetricFamily(
                "gala_backup_destinations",
                .gauge,
                help: "The continuous backup's expected destinations, by state: verified, unverified, late or damaged.",
                samples: BackupHealth.State.allCases.map { state in
                    MetricFamily.Sample(
                        labels: [.init("state", state.rawValue)],
                        value: Double(states.count { $0 == state })
                    )
                }
            ),
        ]
    }

    private static func samples(_ duration: Duration?) -> [MetricFamily.Sample] {
        duration.map { [MetricFamily.Sample(value: Double($0.components.seconds))] } ?? []
    }
}

internal import APIKit
package import APIPlatform
internal import BackupFormat
internal import DomainBackup
internal import KVStore
internal import NIOConcurrencyHelpers
internal import ServiceLifecycle

/// Follows the records of the cluster's backups, so that every node can report their age from memory.
package final class BackupMonitor: Service {
    /// The records at a new timestamp.
    struct Reading: Sendable {
        let now: Timestamp
        let latest: LatestBackup?
        let follower: FollowerRecord?
        let failure: FailedVerification?
        /// The time of a recovery after which payouts are still held.
        let unverifiedSince: Instant?
        let recoveredAt: Timestamp

        /// The timestamp of the latest backup, if the cluster still has all of its writes.
        var base: Timestamp? { latest.flatMap { $0.timestamp >= recoveredAt ? $0.timestamp : nil } }

        /// How far the continuous backup is behind; nil if there is none.
        var lag: Duration? { follower.map { max(.zero, now.instant.duration(since: $0.safeUntil.instant)) } }
    }

    private static let interval = Duration.seconds(30)

    let backups: Backups
    let followers: BackupFollowers
    private let services: Services
    private let last = NIOLockedValueBox<Reading?>(nil)
    private let dataDisk = NIOLockedValueBox<String?>(nil)

    package init(_ services: Services, cluster: String) {
        self.services = services
        backups = Backups(services.database)
        followers = BackupFollowers(services.database, cluster: cluster)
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

    /// Also stores a recovery that this node took part in: the request that began it may not have seen it end.
    func refresh() async throws {
        let recovery = services.database.recoveredAt
        if recovery > .zero {
            _ = try await services.database.transact { try await RecoveryHold.begin(at: recovery, in: $0) }
        }
        _ = try await read()
    }

    func now() async throws(TransactionError) -> Timestamp { try await services.database.snapshot().timestamp }

    func read() async throws(TransactionError) -> Reading {
        let snapshot = try await services.database.snapshot()
        let reading = Reading(
            now: snapshot.timestamp,
            latest: try await backups.latest(in: snapshot),
            follower: try await followers.current(in: snapshot),
            failure: try await FailedVerification.read(in: snapshot),
            unverifiedSince: try await RecoveryHold.since(in: snapshot, of: services.database),
            recoveredAt: try await RecoveryHold.latestRecovery(in: snapshot, of: services.database)
        )
        last.withLockedValue { if $0?.now ?? .zero < reading.now { $0 = reading } }
        return reading
    }

    func checks() async -> [SetupCheck] {
        do throws(TransactionError) {
            return try await read().checks
        } catch {
            return [SetupCheck("backup", .warning, "the time of the latest backup cannot be read: \(error)")]
        }
    }

    var metrics: [MetricFamily] {
        let reading = last.withLockedValue { $0 }
        let age = reading?.latest.map { max(.zero, services.now.duration(since: $0.timestamp.instant)) }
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
                help: "How far the continuous backup was behind within the last 30 seconds. Absent if there is none.",
                samples: Self.samples(reading?.lag)
            ),
        ]
    }

    private static func samples(_ duration: Duration?) -> [MetricFamily.Sample] {
        duration.map { [MetricFamily.Sample(value: Double($0.components.seconds))] } ?? []
    }
}

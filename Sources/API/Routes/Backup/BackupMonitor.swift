internal import APIKit
package import Domain
package import KVStore
internal import NIOConcurrencyHelpers
internal import ServiceLifecycle

/// Follows the timestamp of the cluster's latest backup, so that every node can report its age from memory.
package final class BackupMonitor: Service {
    private static let interval = Duration.seconds(30)
    /// One nightly backup may fail.
    private static let maxAgeHours: Int64 = 48

    let backups: Backups
    private let services: Services
    private let latest = NIOLockedValueBox<Timestamp?>(nil)

    package init(_ services: Services) {
        self.services = services
        backups = Backups(services.database)
    }

    package func run() async throws {
        try? await cancelWhenGracefulShutdown {
            while true {
                let isRead = (try? await self.read()) != nil
                try await Task.sleep(for: isRead ? Self.interval : .seconds(1))
            }
        }
    }

    /// Returns a new timestamp, and that of the latest backup.
    package func read() async throws(TransactionError) -> (now: Timestamp, latest: Timestamp?) {
        let snapshot = try await services.database.snapshot()
        let found = try await backups.latest(in: snapshot)
        if let found { latest.withLockedValue { $0 = max($0 ?? found, found) } }
        return (snapshot.timestamp, found)
    }

    /// A missing or old backup is a warning, because the cluster itself works: its repairs wait for `doctor` to pass.
    func check() async -> SetupCheck {
        let remedy = "run galactl backup create, and check gala-backup.timer"
        let found: (now: Timestamp, latest: Timestamp?)
        do throws(TransactionError) {
            found = try await read()
        } catch {
            return SetupCheck("backup", .warning, "the time of the latest backup cannot be read: \(error)")
        }
        guard let time = found.latest?.instant else {
            return SetupCheck("backup", .warning, "there is no backup: \(remedy)")
        }
        guard found.now.instant.duration(since: time) > .seconds(Self.maxAgeHours * 3_600) else {
            return SetupCheck("backup", .ok, "the latest backup is of \(time)")
        }
        let detail = "the latest backup is of \(time), more than \(Self.maxAgeHours) hours ago: \(remedy)"
        return SetupCheck("backup", .warning, detail)
    }

    var age: MetricFamily {
        let age = latest.withLockedValue { $0 }.map { max(.zero, services.now.duration(since: $0.instant)) }
        return MetricFamily(
            "gala_backup_age_seconds",
            .gauge,
            help: "The age of the data in the cluster's latest complete backup. Absent if there is none.",
            samples: age.map { [MetricFamily.Sample(value: Double($0.components.seconds))] } ?? []
        )
    }
}

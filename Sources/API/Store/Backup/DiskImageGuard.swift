package import APISharedServices
import DomainBackup
import KVStore
import ServiceLifecycle

/// Runs this node's jobs. If the cluster has a continuous backup and the node starts after a long stop, the guard
/// delays the jobs' outbound calls until the backup has reported, for about a minute at most.
///
/// A cluster that was started from an old disk image would send its emails again. Only a continuous backup can tell
/// such an image from a machine that was off: its history is ahead of the image, and its first report then holds all
/// outbound calls until an admin or an operator releases them (see `Effects`). The delay is limited, because a failed
/// backup must not stop the site's mail.
///
/// A lost payment can also reveal an old image, but it holds no calls, because the hold would silence the incident that
/// reports it.
package struct DiskImageGuard: Service {
    /// If the newest checkpoint is older than this at startup, the data may be an image. An ordinary restart takes
    /// less.
    private static let minSilence = Duration.minutes(2)
    private static let maxDelaySeconds = 60

    private let continuousBackups: ContinuousBackups
    private let database: Database
    private let jobs: JobService
    private let startedAt: Instant

    /// - Parameter startedAt: By the machine's clock, because cluster time may have stood still in the image.
    package init(_ platform: any CorePlatform, startedAt: Instant) {
        continuousBackups = platform.backupMonitor.continuousBackups
        database = platform.services.database
        jobs = platform.work
        self.startedAt = startedAt
    }

    package func run() async throws {
        // If the checkpoints cannot be read, the calls are paused too.
        let first = try? await checkpoints()
        if let first, !mayBeImage(first) { return try await jobs.run() }
        await jobs.workers.setCallsPaused(true)
        async let _ = resumeCalls(after: first)
        try await jobs.run()
    }

    private func resumeCalls(after first: [Timestamp]?) async throws {
        var first = first
        for _ in 0..<Self.maxDelaySeconds {
            try await Task.sleep(for: .seconds(1))
            guard let latest = try? await checkpoints() else { continue }
            first = first ?? latest
            if latest != first || !mayBeImage(latest) { break }
        }
        await jobs.workers.setCallsPaused(false)
    }

    func mayBeImage(_ checkpoints: [Timestamp]) -> Bool {
        checkpoints.max().map { $0.instant.advanced(by: Self.minSilence) < startedAt } ?? false
    }

    /// Returns the checkpoint that each continuous backup has last recorded.
    func checkpoints() async throws -> [Timestamp] {
        try await continuousBackups.destinations(in: database.snapshot()).filter(\.continues).map(\.record.checkpoint)
    }
}

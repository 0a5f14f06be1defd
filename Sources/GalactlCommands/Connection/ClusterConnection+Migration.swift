import NIOHTTP1

extension ClusterConnection {
    private static let migrationPollInterval = Duration.milliseconds(200)
    private static let migrationReportInterval = Duration.seconds(2)

    /// Waits until no reachable node is closed for a migration, however long that takes while it advances.
    ///
    /// - Parameters:
    ///   - stallTimeout: The time after which a migration that reports the same progress or error has failed.
    ///   - report: Gets the progress when it has changed, at most every two seconds.
    func awaitMigration(stallTimeout: Duration = .seconds(120), report: (String) -> Void) async throws {
        var last: String?
        var reported: String?
        var changedAt = ContinuousClock.now
        var reportedAt = changedAt - Self.migrationReportInterval
        while let status = await migrationStatus() {
            if status != last { changedAt = .now }
            last = status
            if status != reported, reportedAt.duration(to: .now) >= Self.migrationReportInterval {
                report("migrating: \(status)")
                reported = status
                reportedAt = .now
            }
            guard changedAt.duration(to: .now) < stallTimeout else {
                throw Failure.failed("the migration does not advance: \(status); see `galactl upgrade status`")
            }
            try await Task.sleep(for: Self.migrationPollInterval)
        }
    }

    /// Returns the progress that the first closed node reports, or nil if all nodes that respond are past the migration.
    private func migrationStatus() async -> String? {
        var status: String? = "no node can be reached"
        for endpoint in endpoints {
            guard let view = try? ClusterView(await request(endpoint, .GET, "/v1/cluster")) else { continue }
            if let migration = view.migration { return migration }
            status = nil
        }
        return status
    }
}

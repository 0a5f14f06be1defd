package import DomainCore
import DomainDonors
import DomainEvents
package import KVStore

extension Queries {
    /// The migrations whose rows a query reads.
    private static let migrations: [Backfill] = [Event.indexBackfill, .donorRecords]

    /// Returns whether a snapshot is older than the migrated rows that queries rely on. A query at such a snapshot
    /// would miss events and donors, so a report that an earlier release has begun must not continue there.
    package static func predatesMigrations(_ snapshot: Timestamp, in view: some RecordView) async throws -> Bool {
        for migration in migrations {
            if let state = try await view.get(migration.stateKey.bytes), state.version > snapshot { return true }
        }
        return false
    }
}

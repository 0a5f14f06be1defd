import Domain
import IDGen
import KVStore
import Simulation

/// Restores a backup into a cluster whose clocks are behind those of the lost one, by up to 55 seconds.
///
/// Afterwards the keys must have their values and versions, and each new id must be later than all of the old cluster's.
final class RestoreWorkload: ConditionedWorkload {
    private static let batchEntries = 7

    let conditions: WorkloadConditions
    let settlingTime = Duration.seconds(180)
    private let backup: SimulatedBackup

    init(_ backup: SimulatedBackup) {
        self.backup = backup
        conditions = WorkloadConditions(
            retention: BackupSimulation.retention,
            wallClock: max(backup.timestamp.milliseconds + 1, backup.lastID.millisecondsSince1970 - 55_000)
        )
    }

    func start(on node: SimulatedNode) -> BackupNode { BackupNode(node) }

    func work(_ cluster: SimulatedCluster<BackupNode>) async throws {
        cluster.opened()
        try await restore(cluster)
        let id = try await cluster.retry { try await $0.ids.mint(1)[0] }
        if id >> 22 <= backup.lastID.milliseconds {
            cluster.fail("id \(id) has a time at which the old cluster gave out ids, up to \(backup.lastID)")
        }
        let found = try await cluster.retry { try await $0.everything(at: nil) }
        if found.filter(Self.isWorkloadEntry) != backup.entries.filter(Self.isWorkloadEntry) {
            cluster.fail("the restored keys differ from those of the backup")
        }
        let effects = try await cluster.retry { node in
            try await Effects(Services(database: node.database, ids: node.ids), cluster: "new").setting()
        }
        if effects.record.mode != .hold { cluster.fail("the restored cluster does not hold its effects") }
        cluster.count("restored keys", by: backup.entries.count)
    }

    private func restore(_ cluster: SimulatedCluster<BackupNode>) async throws {
        let timestamp = backup.timestamp
        let entries = backup.entries
        let source = RestoreState.Source(cluster: "old", timestamp: timestamp, keys: UInt64(entries.count))
        _ = try await cluster.retry { try await $0.restore.join(expectsRestore: true) }
        _ = try await cluster.retry { try await $0.restore.begin(source, level: FeatureLevel.newest.rawValue) }
        for offset in stride(from: 0, to: entries.count, by: Self.batchEntries) {
            let batch = Array(entries[offset...].prefix(Self.batchEntries))
            do {
                try await cluster.retry(unless: Self.isRefusal) { node in
                    try await node.restore.load(batch, at: UInt64(offset), of: timestamp)
                }
            } catch let refusal as DomainError {
                cluster.fail("the restore was refused: \(refusal.detail)")
            }
        }
        while try await !cluster.retry({ try await $0.restore.finish() }).isOpen {
            try await cluster.sleep(.seconds(2))
        }
    }

    private static func isRefusal(_ error: any Error) -> Bool { error is DomainError }

    private static func isWorkloadEntry(_ entry: EntryPage.Entry) -> Bool {
        entry.key[0] != DomainKey.space || (try? KeyReader(entry.key))?.table == BackupNode.table
    }
}

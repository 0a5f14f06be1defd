import Domain
import KVStore
import Simulation

/// Keeps a copy of all keys as `galactl backup follow` does, with each request at any node. At every checkpoint the copy
/// must equal a scan at that timestamp, in values and versions.
struct SimulatedContinuousBackup {
    private let cluster: SimulatedCluster<BackupNode>

    init(_ cluster: SimulatedCluster<BackupNode>) { self.cluster = cluster }

    func follow(while isWanted: () -> Bool) async throws {
        var copy: [[UInt8]: StoredEntry] = [:]
        var cursor: Timestamp?
        while isWanted() {
            // Sometimes the continuous backup is down for longer than the retention.
            let isDown = cluster.draw(25) == 0
            try await cluster.sleep(isDown ? BackupSimulation.retention * 3 / 2 : .milliseconds(cluster.draw(2_000)))
            let (checkpoint, cuts) = try await cluster.retry { node in
                (try await node.database.snapshot().timestamp, Backups(node.database).cuts())
            }
            // Writes and splits overtake the checkpoint.
            try await cluster.sleep(.milliseconds(cluster.draw(600)))
            do {
                if let cursor { try await apply(after: cursor, through: checkpoint, cuts, to: &copy) }
                let scan = try await cluster.retry(unless: BackupWorkload.isTooOld) {
                    try await $0.everything(at: checkpoint)
                }
                let expected = Dictionary(uniqueKeysWithValues: scan.map { ($0.key, $0.entry) })
                if cursor != nil { compare(copy, with: expected, at: checkpoint) }
                copy = expected
                cursor = checkpoint
            } catch TransactionError.snapshotTooOld {
                cluster.count("expired cursors")
                cursor = nil
            }
        }
    }

    private func apply(
        after cursor: Timestamp,
        through checkpoint: Timestamp,
        _ cuts: [[UInt8]],
        to copy: inout [[UInt8]: StoredEntry]
    ) async throws {
        let bounds =
            [KeySpace.everything.lower] + cuts.filter { _ in cluster.draw(2) == 0 } + [KeySpace.everything.upper]
        for (lower, upper) in zip(bounds, bounds.dropFirst()) {
            var next: Timestamp? = cursor
            while let after = next {
                let limit = cluster.draw(2) == 0 ? 1 + cluster.draw(8) : Backups.changesPerPartition
                let page = try await cluster.retry(unless: BackupWorkload.isTooOld) { node in
                    try await Backups(node.database).changes(
                        in: KeyRange(lower, upper),
                        after: after,
                        through: checkpoint,
                        limit: limit
                    )
                }
                for row in page.rows { copy[row.key] = row.entry }
                next = page.next
            }
        }
    }

    private func compare(
        _ copy: [[UInt8]: StoredEntry],
        with expected: [[UInt8]: StoredEntry],
        at checkpoint: Timestamp
    ) {
        cluster.count("checkpoints compared")
        let keys = Set(copy.keys).union(expected.keys).filter { copy[$0] != expected[$0] }
        guard let key = keys.min(by: { $0.lexicographicallyPrecedes($1) }) else { return }
        cluster.fail("at checkpoint \(checkpoint), the copy differs from the scan at \(key)")
    }
}

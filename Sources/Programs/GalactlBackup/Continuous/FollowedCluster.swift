import BackupFormat

/// A cluster, as far as a continuous backup needs it.
package protocol FollowedCluster: BackupSource {
    /// Fails unless the cluster's record is still at `previous`.
    func record(_ progress: ContinuousBackupProgress) async throws
}

/// The body of `PUT /v1/backup/follower`.
package struct ContinuousBackupProgress: Encodable {
    let follower: String
    let history: String
    let checkpoint: String
    let restorable: String?
    let previous: String?
    /// Whether the destination is ahead of the cluster, which then holds its effects.
    let behind: Bool
    let id: String
    let destination: String
    let intervalSeconds: Int
    /// When the last complete read-back began.
    let verified: String?
    let full: String?
    let copying: Bool
    let damage: String?
    let error: String?
}

extension FollowedCluster {
    /// Reads the changes of several ranges at once, and passes on those of each range in order.
    func readChanges(
        in ranges: [BackupRange],
        after cursor: UInt64,
        through checkpoint: UInt64,
        concurrency: Int,
        take: (BackupRowReader) async throws -> Void
    ) async throws {
        var pending = ranges.map { (range: $0, cursor: cursor) }
        try await withThrowingTaskGroup(of: (BackupRange, BackupChangesPage).self) { group in
            var running = 0
            while true {
                while running < concurrency, let (range, cursor) = pending.popLast() {
                    running += 1
                    group.addTask { (range, try await self.changes(in: range, after: cursor, through: checkpoint)) }
                }
                guard let (range, page) = try await group.next() else { return }
                running -= 1
                try await take(page.rows)
                if let next = page.next { pending.append((range, next)) }
            }
        }
    }
}

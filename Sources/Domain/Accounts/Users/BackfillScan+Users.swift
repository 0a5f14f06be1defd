import DomainCore
import KVStore

extension BackfillScan {
    /// Writes a ``UsernameEntry`` for each user for whom `key` returns one.
    static func ofUsers(_ backfill: Backfill, key: @escaping @Sendable (User) -> DomainKey?) -> BackfillScan {
        BackfillScan(backfill, over: User.table) { rows, _, database in
            let users = try rows.map { try Stored<User>($0.entry, at: $0.key).record }.filter { key($0) != nil }
            if users.isEmpty { return }
            _ = try await database.transact { txn in
                // Reading each user again ensures that no entry outlives a concurrent change or erasure.
                for user in users {
                    if let key = try await txn.user(user.id).flatMap(key) { txn.put(UsernameEntry(user.id), at: key) }
                }
            }
        }
    }
}

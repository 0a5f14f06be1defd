import DomainCore
import KVStore

extension AddressIndex {
    /// Lists the addresses that were stored below feature level 3.
    static let scan = BackfillScan.ofUsers(backfill) { user in
        user.emailStatus == nil && !user.id.isGuest ? listing(of: user.address, user.id) : nil
    }

    static let backfill = Backfill("addresses", since: 3, stateKey: DomainKey(.addressBackfill, in: Bucket(0)))
}

extension AgentIndex {
    /// Lists the users who became agents or admins below feature level 3.
    static let scan = BackfillScan.ofUsers(backfill) { $0.roles.handlesCases ? key(of: $0.id) : nil }

    static let backfill = Backfill(
        "agents",
        since: 3,
        stateKey: DomainKey(.agentBackfill, in: Bucket(0)).appending(byte: 2)
    )
}

extension BackfillScan {
    /// Writes a ``UsernameEntry`` for each user for whom `key` returns one.
    fileprivate static func ofUsers(_ backfill: Backfill, key: @escaping @Sendable (User) -> DomainKey?) -> BackfillScan
    {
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

import DomainCore
import KVStore

/// The list of all accounts, newest first, without guest users. It is sharded over a few buckets so that sign-ups do
/// not create a hot spot.
enum UserList {
    private static let shards: UInt16 = 8

    private static func shard(_ number: UInt16) -> DomainKey { DomainKey(.userList, in: Bucket(number)) }

    static func key(of user: UserID) -> DomainKey {
        shard(Bucket(of: user).rawValue % shards).appendingNewestFirst(user)
    }

    /// Returns one page, merged from all shards.
    static func page(_ page: PageRequest, _ snapshot: Snapshot) async throws(TransactionError) -> Page<Stored<User>> {
        try await snapshot.page(User.newestFirst, under: (0..<shards).map(shard), page)
    }
}

package import DomainCore
package import KVStore

/// An admin's decision that a user may not sign in. While it lasts, the user has no effective role, and a blocked guest
/// user's passes are invalid. The API keys that the user created for the cluster or a namespace keep working.
/// Unblocking restores the roles, but not the sessions and dispatch orders that the block has ended.
///
/// It is stored twice: with the user's credentials, where a login reads it, and in the admins' list.
package struct UserBlock: Record, Hashable {
    package let user: UserID
    package let admin: UserID
    package let since: Instant
    package var unknownFields = UnknownFields()

    static let list = DomainKey(.blockList, in: Bucket(of: "blocked-users"))

    package static func key(_ user: UserID) -> DomainKey {
        DomainKey(.userBlocks, in: Bucket(of: user)).appending(user)
    }

    init(_ user: UserID, by admin: UserID, since: Instant) {
        self.user = user
        self.admin = admin
        self.since = since
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        user = try reader.id(1)
        admin = try reader.id(2)
        since = try reader.instant(3)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, user)
        writer.id(2, admin)
        writer.instant(3, since)
    }
}

extension Transaction {
    /// Throws `user-blocked` if the user is blocked. A concurrent block restarts this transaction.
    package func requireNotBlocked(_ user: UserID) async throws {
        guard try await isBlocked(user) else { return }
        throw DomainError(.forbidden, "user-blocked", "This account is blocked. Contact the people who run this site.")
    }

    func removeBlock(of user: UserID) async throws(TransactionError) {
        if let block = try await block(of: user) { try await remove(block.record) }
    }
}

/// Checks that a blocked user has no session.
struct UserBlockRule: VerificationRule {
    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        guard item.table == .sessions else { return nil }
        var reader = item.key
        let user = UserID(try reader.number())
        return [Expectation("block", nothingAt: UserBlock.key(user), "the block of signed-in user \(user)")]
    }
}

extension Snapshot {
    package func blocked(among users: [UserID]) async throws(TransactionError) -> Set<UserID> {
        let ids = Set(users).sorted()
        if ids.isEmpty { return [] }
        return Set(zip(ids, try await entries(at: ids.map(UserBlock.key))).filter { $1 != nil }.map(\.0))
    }
}

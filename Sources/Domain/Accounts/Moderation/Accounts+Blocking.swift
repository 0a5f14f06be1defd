package import DomainCore
import KVStore

extension Accounts {
    /// Blocks a user and ends their sessions in the same commit. Requires an admin. Idempotent.
    ///
    /// Each ``Grant`` that ends with a block stops too, such as the user's webhooks and recurring gifts. Their events
    /// stay public and still take money, and their API keys for a namespace or the cluster keep working.
    ///
    /// - Returns: The revocation, which the node should apply immediately.
    /// - Throws: ``DomainError`` (`forbidden`, `not-found`, `own-role`), or a store error.
    package func block(_ user: UserID, _ actor: Actor) async throws -> Revocation {
        try actor.require(.admin)
        guard user != actor.user else { throw DomainError(.conflict, "own-role", "Admins cannot block themselves.") }
        return try await services.database.transact { txn in
            let credentials = try await Self.credentials(user, txn)
            if try await !txn.isBlocked(user) {
                try await record(ifAdmin: .adminBlocked, ifOwner: .ownerBlocked, user, actor, txn)
                try await txn.save(UserBlock(user, by: actor.user, since: txn.now()), replacing: nil)
                try await txn.sweepRights(of: .user(user), at: services.now)
                if try await txn.user(user)?.roles.handlesCases == true {
                    try await txn.handOverWork(of: user, in: nil)
                }
            }
            return try await Self.endSessions(of: user, credentials, txn)
        }.value
    }

    /// Lets a user sign in again. Requires an admin. Idempotent. It does not bring back the sessions, orders and
    /// mailings that the block has ended, or the work that was handed over.
    ///
    /// - Throws: ``DomainError`` (`forbidden`, `not-found`), or a store error.
    package func unblock(_ user: UserID, _ actor: Actor) async throws {
        try actor.require(.admin)
        _ = try await services.database.transact { txn in
            if try await txn.isBlocked(user) {
                try await record(ifAdmin: .adminUnblocked, ifOwner: .ownerUnblocked, user, actor, txn)
                try await txn.removeBlock(of: user)
                return try await txn.sweepRights(of: .user(user), at: services.now)
            }
            _ = try await Self.credentials(user, txn)
        }
    }

    /// Records a sensitive action if the user is an admin or an organization's owner, and nothing otherwise.
    private func record(
        ifAdmin: SensitiveAction,
        ifOwner: SensitiveAction,
        _ id: UserID,
        _ actor: Actor,
        _ txn: Transaction
    ) async throws {
        if try await txn.user(id)?.roles.contains(.admin) == true {
            return try await services.recordSensitive(ifAdmin, by: actor.user, subject: id.rawValue, in: txn)
        }
        guard try await txn.memberships(of: id).contains(where: { $0.role == .owner }) else { return }
        try await services.recordSensitive(ifOwner, by: actor.user, subject: id.rawValue, in: txn)
    }

    package func isBlocked(_ user: UserID) async throws -> Bool {
        try await services.database.snapshot().isBlocked(user)
    }

    /// Lists the blocks in the order of the users' ids. Requires an admin.
    package func blocks(_ page: PageRequest, _ actor: Actor) async throws -> Page<Stored<UserBlock>> {
        try actor.require(.admin)
        return try await services.database.snapshot().records(under: UserBlock.list, page)
    }
}

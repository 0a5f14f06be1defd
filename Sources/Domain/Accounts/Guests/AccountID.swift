package import DomainCore
package import KVStore

/// The id of a user who has signed up. A ``UserID`` may also be that of a guest user, whom anybody can create by typing
/// an address, and who must therefore get no role, membership or work.
package struct AccountID: Hashable, Sendable {
    package let user: UserID

    /// Returns nil for a guest user.
    package init?(_ user: UserID) {
        guard !user.isGuest else { return nil }
        self.user = user
    }
}

extension RecordView {
    /// Returns the account that a caller has named. A guest user is treated like an unknown id.
    package func account(_ id: UserID) async throws(TransactionError) -> User? {
        guard let account = AccountID(id) else { return nil }
        return try await user(account.user)
    }
}

package import DomainCore
package import KVStore

/// A capability that keeps rows derived from users' names or addresses, such as a search index.
package protocol ProfileObserver: Capability {
    /// Runs in the transaction that changes a user's name or address, or confirms the address, after the user was
    /// saved. A user name never changes. It does not run for a sign-up or an erasure.
    static func profileChanged(from old: User, to new: User, in txn: Transaction) async throws
}

extension Accounts {
    /// Saves a user whose profile may have changed.
    func saveProfile(of user: inout User, replacing old: User, _ txn: Transaction) async throws {
        try await claimGuest(of: old, for: &user, txn)
        try await txn.save(user, replacing: old)
        let isRenamed = user.profile.name != old.profile.name || user.profile.email != old.profile.email
        guard isRenamed || user.addressConfirmedAt != old.addressConfirmedAt else { return }
        for observer in observers { try await observer.profileChanged(from: old, to: user, in: txn) }
    }
}

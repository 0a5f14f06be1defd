package import DomainCore
package import KVStore

/// Ties a setting to stored data: it can refuse a change, and writes to the commit that makes it.
///
/// Such a setting has no value in a node's options or file, and a rollback leaves it as it is.
package protocol SettingHook: Sendable {
    /// Runs before the transaction, for work that is too large for one commit. It must be harmless if the change fails.
    func prepare(for value: SettingValue?, _ services: Services) async throws

    /// Runs in the transaction of the change, and throws to refuse it. `value` is nil if the stored value is removed.
    /// `user` is nil if the caller has no user id. Operator accounts normally have one.
    func apply(_ value: SettingValue?, by user: UserID?, in txn: Transaction) async throws
}

/// An operator account. These are defined in a file, whereas user accounts are in the store.
public struct Account: Hashable, Sendable {
    /// An account's permissions.
    public enum Role: String, Hashable, Sendable, Codable {
        /// The admin role, which includes the key-value API. While the ledger is live, the account cannot approve
        /// payouts, because it has no second factor.
        case admin
        /// The access of any authenticated user.
        case user
    }

    /// The permanent identifier. The user name may change.
    public let id: String
    public let username: String
    public let password: PasswordHash
    public let role: Role
    /// Tokens issued in a different epoch are invalid.
    public let tokenEpoch: UInt64

    public init(id: String, username: String, password: PasswordHash, role: Role, tokenEpoch: UInt64 = 0) {
        self.id = id
        self.username = username
        self.password = password
        self.role = role
        self.tokenEpoch = tokenEpoch
    }
}

public import FoundationEssentials

/// The operator accounts, from a file on every node: `{"accounts": [{"id", "username", "passwordHash", "role",
/// "tokenEpoch"?}]}`.
///
/// They are not in the store, because operators must be able to log in when it is unavailable. A running node reloads
/// its own file when that changes.
public struct AccountFile: Sendable {
    /// The file is invalid.
    public struct Unusable: Error, CustomStringConvertible {
        /// The violated rule and its location.
        public let description: String
    }

    private struct Contents: Codable {
        struct Entry: Codable {
            let id: String
            let username: String
            let passwordHash: String
            let role: Account.Role
            /// Absent in older files, and omitted if 0.
            let tokenEpoch: UInt64?
        }

        let accounts: [Entry]
    }

    private let accounts: [String: Account]
    /// The role and epoch that each account's tokens must have, by account ID.
    private let tokens: [String: Tokens]

    private struct Tokens {
        let role: Account.Role
        let epoch: UInt64
    }

    /// Throws unless user names and IDs are unique.
    public init(_ accounts: [Account]) throws(Unusable) {
        var byName: [String: Account] = [:]
        var tokens: [String: Tokens] = [:]
        for account in accounts {
            guard byName.updateValue(account, forKey: account.username) == nil else {
                throw Unusable(description: "accounts: the username \"\(account.username)\" appears twice")
            }
            let own = Tokens(role: account.role, epoch: account.tokenEpoch)
            guard tokens.updateValue(own, forKey: account.id) == nil else {
                throw Unusable(description: "accounts: the id \"\(account.id)\" appears twice")
            }
        }
        self.tokens = tokens
        self.accounts = byName
    }

    /// Returns whether an account has this lowercased name, ignoring case.
    func hasAccount(folded name: String) -> Bool { accounts.keys.contains { $0.lowercased() == name } }

    /// Parses the file's content.
    public init(text: Data) throws(Unusable) {
        let contents: Contents
        do {
            contents = try JSONDecoder().decode(Contents.self, from: text)
        } catch {
            throw Unusable(description: "must be {\"accounts\": […]} as gala create-admin writes it")
        }
        var accounts: [Account] = []
        for (position, entry) in contents.accounts.enumerated() {
            guard let password = PasswordHash(entry.passwordHash) else {
                throw Unusable(description: "accounts[\(position)].passwordHash: must be $scrypt$ln=…,r=…,p=…$…$…")
            }
            guard !entry.username.isEmpty else {
                throw Unusable(description: "accounts[\(position)].username: must not be empty")
            }
            accounts.append(
                Account(
                    id: entry.id,
                    username: entry.username,
                    password: password,
                    role: entry.role,
                    tokenEpoch: entry.tokenEpoch ?? 0
                )
            )
        }
        try self.init(accounts)
    }

    /// The serialized file.
    public var text: Data {
        get throws {
            let encoder = JSONEncoder()
            encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
            let entries = accounts.values.sorted { $0.username < $1.username }.map {
                Contents.Entry(
                    id: $0.id,
                    username: $0.username,
                    passwordHash: $0.password.text,
                    role: $0.role,
                    tokenEpoch: $0.tokenEpoch == 0 ? nil : $0.tokenEpoch
                )
            }
            return try encoder.encode(Contents(accounts: entries))
        }
    }

    /// The content without the file's formatting and order, for ``AccessSettings``.
    var comparedFields: [String] {
        accounts.values.sorted { $0.id < $1.id }.flatMap {
            [$0.id, $0.username, $0.password.text, $0.role.rawValue, "\($0.tokenEpoch)"]
        }
    }

    /// Returns the account with this exact name, if any.
    public func account(named username: String) -> Account? { accounts[username] }

    func username(ofAccount id: String) -> String? { accounts.values.first { $0.id == id }?.username }

    func role(ofAccount id: String) -> Account.Role? { tokens[id]?.role }

    /// Returns whether a token without a session is valid. See ``Operators/holds(_:)``.
    package func holds(_ caller: Caller) -> Bool {
        guard let tokens = tokens[caller.id] else { return false }
        return tokens.role == caller.role && tokens.epoch == caller.epoch
    }

    /// Returns a copy in which the named account's tokens are revoked, or nil if there is no such account.
    public func endingTokens(of username: String) -> AccountFile? {
        accounts[username].flatMap { settingPassword($0.password, of: username) }
    }

    /// Like ``endingTokens(of:)``, and sets the account's password.
    package func settingPassword(_ password: PasswordHash, of username: String) -> AccountFile? {
        guard let old = accounts[username] else { return nil }
        let new = Account(
            id: old.id,
            username: old.username,
            password: password,
            role: old.role,
            tokenEpoch: old.tokenEpoch &+ 1
        )
        return try? AccountFile(accounts.values.map { $0.username == username ? new : $0 })
    }
}

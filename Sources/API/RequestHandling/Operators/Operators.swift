package import DomainAccounts
package import DomainCore
import NIOConcurrencyHelpers

/// The current operator accounts. Their file can change while the server runs.
public final class Operators: Sendable {
    private let file: NIOLockedValueBox<AccountFile>

    public init(_ file: AccountFile) { self.file = NIOLockedValueBox(file) }

    /// Replaces the accounts. Takes effect immediately for logins and tokens.
    public func replace(_ file: AccountFile) { self.file.withLockedValue { $0 = file } }

    /// Returns the account with this exact name, or nil if ``OperatorProxyGuard`` has marked the request as forwarded.
    package func account(named username: String) -> Account? {
        OperatorProxyGuard.isForwarded ? nil : file.withLockedValue { $0.account(named: username) }
    }

    /// Returns whether an account has this name, ignoring case. A user with the same name could not log in.
    func hasAccount(folded name: String) -> Bool { file.withLockedValue { $0.hasAccount(folded: name) } }

    var comparedFields: [String] { file.withLockedValue { $0.comparedFields } }

    func username(ofAccount id: String) -> String? { file.withLockedValue { $0.username(ofAccount: id) } }

    /// Returns whether a token without a session is valid: its account exists and has the token's role and epoch.
    package func holds(_ caller: Caller) -> Bool { file.withLockedValue { $0.holds(caller) } }
}

extension Operators: OperatorDirectory {
    package func roles(of id: UserID) -> Roles? {
        file.withLockedValue { $0.role(ofAccount: id.description) }.map { $0 == .admin ? .admin : [] }
    }
}

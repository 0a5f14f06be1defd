package import DomainAccounts
import DomainCore
import KVStore

/// Resolves the links that confirm an email address and that undo a change of it. Resolving a link changes nothing.
package struct AccountLinks: Sendable {
    /// How long a confirmation link is valid.
    static let confirmationLifetime = Duration.days(7)

    private let services: Services
    private let tokens: LinkTokens

    init(_ services: Services, _ settings: NotificationSettings, secrets: any SecretMaker) {
        self.services = services
        tokens = LinkTokens(settings.linkKeys, secrets)
    }

    /// Returns the user whose current address a confirmation token was sent to.
    ///
    /// - Throws: ``Accounts/linkExpired``, or a store error.
    package func confirmation(_ token: String) async throws -> User {
        let snapshot = try await services.database.snapshot()
        guard let (id, expiry) = LinkTokens.contents(of: token), snapshot.timestamp.milliseconds < expiry,
            let user = try await snapshot.user(id),
            tokens.isValid(token, for: .confirmation, sentTo: user.address)
        else { throw Accounts.linkExpired }
        return user
    }

    /// Returns the change of address that an undo token was sent for.
    ///
    /// - Throws: ``Accounts/linkExpired``, or a store error.
    package func change(_ token: String) async throws -> (user: User, former: FormerAddresses.Entry) {
        let snapshot = try await services.database.snapshot()
        guard let (id, change) = LinkTokens.contents(of: token),
            let entry = try await FormerAddresses.read(of: id, snapshot).entry(change, at: snapshot.timestamp.instant),
            tokens.isValid(token, for: .undo, sentTo: FoldedAddress(entry.address)),
            let user = try await snapshot.user(id)
        else { throw Accounts.linkExpired }
        return (user, entry)
    }
}

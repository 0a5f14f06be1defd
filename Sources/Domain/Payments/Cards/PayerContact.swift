import DomainAccounts
import DomainCore
import DomainNotifications
import KVStore

/// The payer's email address and language, with which the gateway's page opens.
package struct PayerContact: Sendable {
    let email: String?
    let language: Language?

    init(_ payer: UserID, _ snapshot: Snapshot) async throws {
        let cached = snapshot.remembering()
        cached.expect(Self.keys(of: payer))
        email = try await cached.user(payer)?.profile.email
        language = try await cached.noticePreferences(of: payer)?.language
    }

    static func keys(of payer: UserID) -> [DomainKey] { [.user(payer), NotificationKeys.preferences(of: payer)] }
}

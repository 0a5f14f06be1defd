package import DomainCore
package import KVStore

/// The capability that knows in which language a guest made a record.
///
/// Anybody who types an address changes its guest user's language, which must not affect emails about earlier records.
package protocol GuestLanguageProvider: Capability {
    static func language(of subject: NoticeSubject, guest: UserID, _ snapshot: Snapshot) async throws -> Language?
}

extension Transaction {
    package func setLanguage(_ language: Language, of user: UserID) async throws(TransactionError) {
        let key = NotificationKeys.preferences(of: user)
        var preferences = try await record(NoticePreferences.self, at: key)?.record ?? NoticePreferences()
        preferences.language = language
        put(preferences, at: key)
    }
}

extension TemplateCatalog {
    func guestLanguage(of notification: Notification, _ snapshot: Snapshot) async throws -> Language? {
        guard notification.user.isGuest else { return nil }
        return try await guestLanguages?.language(of: notification.subject, guest: notification.user, snapshot)
    }
}

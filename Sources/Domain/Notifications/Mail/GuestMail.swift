package import DomainCore
package import KVStore

/// The capability that knows in which language a guest made a record.
///
/// Anybody who types an address changes its guest user's language, which must not affect mails about earlier records.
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

extension Notifier.Message {
    /// The templates that a stranger can cause to be sent to a guest user without paying.
    private static let unpaidNames = ["confirm-tickets", "payment-declined", "ticket-received"]

    /// Whether it is exempt from the daily limit of an unconfirmed address. Otherwise a stranger could use up that
    /// limit, and so suppress the news that an event is cancelled or a gift has failed.
    var isExemptForGuest: Bool { user.isGuest && !Self.unpaidNames.contains(notice.name) }
}

extension TemplateCatalog {
    func guestLanguage(of notification: Notification, _ snapshot: Snapshot) async throws -> Language? {
        guard notification.user.isGuest else { return nil }
        return try await guestLanguages?.language(of: notification.subject, guest: notification.user, snapshot)
    }
}

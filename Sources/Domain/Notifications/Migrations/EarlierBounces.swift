import DomainAccounts
import DomainCore
import KVStore

// Releases up to feature level 8 stored a user's bounce mark in `NoticePreferences.bouncedAddress`, without a time. Such
// a mark counts from the last write of those preferences. The first email that it suppresses moves it to the address's
// `MailboxStatus`, so that later writes do not extend it.

extension RecordView {
    func hasEarlierBounce(of user: UserID, at address: String, now: Instant) async throws -> Bool {
        guard let stored = try await record(NoticePreferences.self, at: NotificationKeys.preferences(of: user)),
            stored.record.bouncedAddress == address
        else { return false }
        return now.duration(since: stored.version.instant) < MailboxStatus.bouncePeriod
    }
}

extension Transaction {
    func moveEarlierBounce(of user: UserID, _ tokens: MailTokens) async throws {
        // A node of level 8 looks for the mark only in the preferences.
        guard level >= .addressDeliveries, let (address, time) = try await removeEarlierBounce(of: user) else { return }
        try await markBounced(MailboxID(address, tokens).address, at: time)
    }

    @discardableResult
    func removeEarlierBounce(of user: UserID) async throws -> (address: String, time: Instant)? {
        let key = NotificationKeys.preferences(of: user)
        guard let stored = try await record(NoticePreferences.self, at: key) else { return nil }
        var preferences = stored.record
        guard let address = preferences.bouncedAddress.take() else { return nil }
        put(preferences, at: key)
        return (address, stored.version.instant)
    }

    /// Reads the proof that those releases put into an email to a user. It is valid only for the user's own address.
    func earlierProof(_ text: String, _ links: LinkTokens, _ tokens: MailTokens) async throws -> BounceProof? {
        guard let id = LinkTokens.delivery(in: text), let delivery = try await delivery(id),
            case .user(let user, _, _) = delivery.target, let address = try await self.user(user)?.profile.email,
            links.isProof(text, of: address)
        else { return nil }
        return BounceProof(delivery, to: MailboxID(address, tokens))
    }
}

package import DomainAccounts
package import DomainCore
package import KVStore

extension Snapshot {
    /// Returns the addresses that have opted out of an organization's emails, or of all email on their topic.
    /// See ``AddressMail/sender``.
    package func unsubscribed(
        among addresses: [String],
        from sender: OrganizationID,
        _ topic: Topic,
        _ tokens: MailTokens
    ) async throws -> Set<String> {
        let rows = addresses.flatMap { address in
            MailboxID(address, tokens).all.map { (address, MailboxStatus.key($0)) }
        }
        let statuses: [MailboxStatus?] = try await optionalRecords(at: rows.map(\.1))
        let stopped = zip(rows, statuses).filter { $1?.stops(sender.optOutScope, in: topic) == true }
        return Set(stopped.map { row, _ in row.0 })
    }
}

extension Transaction {
    /// Subscribes a user to an organization's messages again, because they have consented and have proved their address.
    ///
    /// - Parameter time: When they consented. An opt-out that may be later stays.
    package func renewConsent(
        of user: User,
        to sender: OrganizationID,
        at time: Instant,
        _ tokens: MailTokens
    ) async throws {
        for fingerprint in MailboxID(user.profile.email, tokens).all {
            guard let stored = try await record(MailboxStatus.self, at: MailboxStatus.key(fingerprint)),
                stored.version.instant <= time
            else { continue }
            try await changeMailbox(fingerprint) { $0.allow(sender.optOutScope) }
            // A complaint has also turned the topic off, and a guest has no settings in which to turn it on.
            if user.id.isGuest { try await subscribe(user.id, to: .events) }
        }
    }

    /// Turns on email on a topic in a user's settings.
    func subscribe(_ user: UserID, to topic: Topic) async throws {
        guard var chosen = try await noticePreferences(of: user), !chosen.channels(of: topic).contains(.email) else {
            return
        }
        chosen.choose(chosen.channels(of: topic).union([.email]), for: topic)
        put(chosen, at: NotificationKeys.preferences(of: user))
    }

    /// Turns off email on a topic in a user's settings, unless it is always mailed.
    func unsubscribe(_ user: UserID, from topic: Topic) async throws {
        var chosen = try await noticePreferences(of: user) ?? NoticePreferences()
        let channels = chosen.channels(of: topic)
        guard channels.contains(.email), !topic.isAlwaysMailed else { return }
        chosen.choose(channels.subtracting([.email]), for: topic)
        put(chosen, at: NotificationKeys.preferences(of: user))
    }
}

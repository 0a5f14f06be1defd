import DomainAccounts
package import DomainCore
package import KVStore

/// Processes asynchronous bounces that the cluster's inbound mail service forwards.
///
/// Bounces are easy to forge, and a forged one could keep a user from learning that their password was changed. Each
/// email therefore carries a proof in its header, which servers return in their reports. A report without a valid proof
/// is ignored.
public struct Bounces: Sendable {
    /// The name of the header field that carries the proof.
    static let proofField = "Gala-Proof"

    private let services: Services
    private let tokens: LinkTokens
    private let mailTokens: MailTokens
    private let templates: TemplateCatalog

    init(_ services: Services, _ settings: NotificationSettings, secrets: any SecretMaker, templates: TemplateCatalog) {
        self.templates = templates
        self.services = services
        tokens = LinkTokens(settings.linkKeys, secrets)
        mailTokens = MailTokens(settings, secrets: secrets)
    }

    /// Processes an email that was sent to the cluster. Idempotent.
    ///
    /// A report of an unknown mailbox marks the address as bounced, and a complaint stops optional email to it. A
    /// report of any other failure changes only the fate of a tracked email.
    ///
    /// - Returns: Whether the email is a complaint or a report of an unknown mailbox, with a valid proof.
    /// - Throws: ``TransactionError``.
    public func take(_ mail: [UInt8]) async throws -> Bool {
        guard let report = BounceReport(mail) else { return false }
        if report.isComplaint { return try await takeComplaint(proof: report.proof) }
        if let numbers = mailTokens.verify(MailboxStatus.bouncePurpose, report.proof), let address = numbers.first {
            _ = try await services.database.transact { txn in
                if report.isUnknownMailbox { try await txn.markBounced(address: address, at: services.now) }
                guard numbers.count == 4 else { return }
                let id = DeliveryID(numbers[1])
                let tracking = MailTracking(owner: numbers[2], part: numbers[3])
                try await templates.record(.bounced, reason: report.reason, of: id, tracking, at: services.now, txn)
            }
            return report.isUnknownMailbox
        }
        guard let id = LinkTokens.delivery(in: report.proof) else { return false }
        return try await services.database.transact { txn in
            guard let old = try await txn.delivery(id),
                case .user(let user, _, _) = old.target,
                let address = try await txn.user(user)?.profile.email,
                // Ignore the bounce if the user has changed their address since.
                tokens.isProof(report.proof, of: address)
            else { return false }
            try await templates.record(.bounced, reason: report.reason, of: id, old.tracking, at: services.now, txn)
            guard report.isUnknownMailbox else { return false }
            if old.status == .delivered {
                var delivery = old
                delivery.note(report.reason, at: services.now)
                try delivery.step(.bounce)
                try await txn.save(delivery, replacing: old)
            }
            try await txn.stopMail(to: user)
            return true
        }.value
    }

    /// Does what the unsubscribe links of all optional topics would do.
    private func takeComplaint(proof: String) async throws -> Bool {
        let topics = Topic.allCases.filter { !$0.isAlwaysMailed }
        return try await services.database.transact { txn in
            if let address = mailTokens.verify(MailboxStatus.bouncePurpose, proof)?.first {
                for topic in topics { try await txn.optOut(mailbox: address, of: topic.rawValue) }
                return true
            }
            guard let id = LinkTokens.delivery(in: proof),
                case .user(let user, _, _)? = try await txn.delivery(id)?.target,
                let address = try await txn.user(user)?.profile.email, tokens.isProof(proof, of: address)
            else { return false }
            // Organizers' messages go to the address, whatever the account's settings are.
            let mailbox = mailTokens.fingerprint(of: FoldedAddress(address).mailbox)
            for topic in topics {
                try await txn.optOut(mailbox: mailbox, of: topic.rawValue)
                try await txn.unsubscribe(user, from: topic)
            }
            return true
        }.value
    }

    /// Returns whether a bounce suppresses every ``AddressMail`` to an address. A user's own mark is separate.
    package func isBlocked(_ address: String, in view: some RecordView) async throws -> Bool {
        try await view.record(MailboxStatus.self, at: key(of: address))?.record.isBounced(at: services.now) == true
    }

    /// Removes the bounce mark that ``isBlocked(_:in:)`` reads. Idempotent.
    package func unblock(_ address: String, in txn: Transaction) async throws {
        guard var status = try await txn.record(MailboxStatus.self, at: key(of: address))?.record,
            status.bouncedAt != nil
        else { return }
        status.bouncedAt = nil
        txn.put(status, at: key(of: address))
    }

    private func key(of address: String) -> DomainKey {
        MailboxStatus.key(mailTokens.fingerprint(of: FoldedAddress(address).text))
    }

    /// Removes the bounce mark from a user's address, so that email is sent to it again. Idempotent.
    ///
    /// - Throws: ``DomainError`` `not-found`, or ``TransactionError``.
    package func clear(for user: UserID) async throws {
        _ = try await services.database.transact { txn in
            guard try await txn.userExists(user) else { throw DomainError.notFound }
            let key = NotificationKeys.preferences(of: user)
            guard var preferences = try await txn.record(NoticePreferences.self, at: key)?.record,
                preferences.bouncedAddress != nil
            else { return }
            preferences.bouncedAddress = nil
            txn.put(preferences, at: key)
        }
    }
}

extension Transaction {
    /// Turns off email on a topic in a user's settings, unless it is always mailed.
    func unsubscribe(_ user: UserID, from topic: Topic) async throws {
        let key = NotificationKeys.preferences(of: user)
        var chosen = try await record(NoticePreferences.self, at: key)?.record ?? NoticePreferences()
        let channels = chosen.channels(of: topic)
        guard channels.contains(.email), !topic.isAlwaysMailed else { return }
        chosen.choose(channels.subtracting([.email]), for: topic)
        put(chosen, at: key)
    }

    /// Suppresses email to a user, except password resets, until the mark is cleared or the address changes.
    func stopMail(to user: UserID) async throws {
        guard let address = try await self.user(user)?.profile.email else { return }
        let key = NotificationKeys.preferences(of: user)
        var preferences = try await record(NoticePreferences.self, at: key)?.record ?? NoticePreferences()
        guard !preferences.isBounced(address) else { return }
        preferences.bouncedAddress = address
        put(preferences, at: key)
    }
}

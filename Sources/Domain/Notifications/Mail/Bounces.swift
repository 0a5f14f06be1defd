import DomainAccounts
package import DomainCore
package import KVStore

/// Processes asynchronous bounces that the cluster's inbound mail service forwards, and reads and clears bounce marks.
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

    /// Processes a report that was sent to the cluster. Idempotent.
    ///
    /// A report of an unknown mailbox marks the address as bounced, and a complaint stops optional email to it. A
    /// report of any other failure changes only the fate of a tracked email.
    ///
    /// - Returns: Whether the report is a complaint or names an unknown mailbox, and has a valid proof.
    /// - Throws: ``TransactionError``.
    package func take(_ report: BounceReport) async throws -> Bool {
        try await services.database.transact { txn in
            var proof = BounceProof(report.proof, mailTokens)
            if proof == nil { proof = try await txn.earlierProof(report.proof, tokens, mailTokens) }
            guard let proof else { return false }
            if report.isComplaint {
                try await takeComplaint(proof, txn)
                return true
            }
            try await takeFailure(report, proof, txn)
            return report.isUnknownMailbox
        }.value
    }

    private func takeFailure(_ report: BounceReport, _ proof: BounceProof, _ txn: Transaction) async throws {
        let now = services.now
        if report.isUnknownMailbox { try await txn.markBounced(proof.address, at: now) }
        guard let id = proof.delivery else { return }
        try await templates.record(.bounced, reason: report.reason, of: id, proof.tracking, at: now, txn)
        guard report.isUnknownMailbox, let old = try await txn.delivery(id), old.status == .delivered else { return }
        var delivery = old
        if case .address = old.target {
            delivery.note(report.reason.withoutRecipient, at: now)
        } else {
            delivery.note(report.reason, at: now)
        }
        try delivery.step(.bounce)
        try await txn.save(delivery, replacing: old)
    }

    /// Does what the unsubscribe links of all optional topics would do.
    private func takeComplaint(_ proof: BounceProof, _ txn: Transaction) async throws {
        let topics = Topic.allCases.filter { !$0.isAlwaysMailed }
        try await txn.changeMailbox(proof.address) { status in
            for topic in topics { status.stop(topic.rawValue) }
        }
        // A complaint from a former address, or from one that staff have entered, must not change the user's settings.
        guard let id = proof.delivery, case .user(let recipient, _, _)? = try await txn.delivery(id)?.target,
            let user = try await txn.user(recipient), let address = try await txn.currentAddress(of: user),
            MailboxID(address, mailTokens).address == proof.address
        else { return }
        for topic in topics { try await txn.unsubscribe(recipient, from: topic) }
    }

    // MARK: Marks

    /// Returns whether an address is marked as bounced.
    ///
    /// - Parameter user: A user who has this address, if one is known.
    package func isBlocked(_ address: String, of user: UserID? = nil, in view: some RecordView) async throws -> Bool {
        try await view.isBounced(address, of: user, at: services.now, mailTokens)
    }

    /// Removes the bounce mark of an address. Idempotent.
    package func unblock(_ address: String, in txn: Transaction) async throws {
        try await txn.changeMailbox(MailboxID(address, mailTokens).address) { $0.bouncedAt = nil }
        let guest = try await txn.record(GuestEntry.self, at: GuestEntry.key(of: FoldedAddress(address)))?.record.user
        if let guest { try await txn.removeEarlierBounce(of: guest) }
    }

    /// Removes the bounce mark of an address, whoever uses it. Idempotent.
    package func clear(_ address: String) async throws {
        let users = try await AddressIndex.users(with: FoldedAddress(address), services.database.snapshot())
        _ = try await services.database.transact { txn in
            try await unblock(address, in: txn)
            for user in users where try await txn.user(user)?.address == FoldedAddress(address) {
                try await txn.removeEarlierBounce(of: user)
            }
        }
    }

    /// Removes the bounce mark of a user's current address. Idempotent.
    ///
    /// - Throws: ``DomainError`` `not-found`, or ``TransactionError``.
    package func clear(for id: UserID) async throws {
        _ = try await services.database.transact { txn in
            guard let user = try await txn.user(id), let address = try await txn.currentAddress(of: user) else {
                throw DomainError.notFound
            }
            try await unblock(address, in: txn)
            try await txn.removeEarlierBounce(of: id)
        }
    }
}

extension RecordView {
    func isBounced(_ address: String, of user: UserID?, at now: Instant, _ tokens: MailTokens) async throws -> Bool {
        if try await mailboxStatus(MailboxID(address, tokens).address)?.isBounced(at: now) == true { return true }
        guard let user else { return false }
        return try await hasEarlierBounce(of: user, at: address, now: now)
    }
}

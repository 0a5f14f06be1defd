package import DomainAccounts
package import DomainCore
package import DomainDonations
package import DomainDonors
package import DomainNotifications
package import DomainPayments
internal import DomainTickets
package import KVStore

/// What guests promise by raising their paddles at an event, until it is paid.
package enum CommitmentsCapability: NotificationProvider {
    package static let tables: [any DeclaredTables] = [
        PartyCommitments.table,
        TableDeclaration(.promisedTotals, "promised-totals", key: "event", value: .counter, personalData: .none),
        TableDeclaration(
            .raiseLevels,
            "raise-levels",
            key: "event",
            value: .record(RaiseLevels.self),
            personalData: .none
        ),
    ]

    package static let templates = [Notices.commitmentsDue, Notices.commitmentsReminder]

    package static func register(in registry: inout ServiceRegistry) {
        let commitments = Commitments(
            services: registry.services,
            organizers: registry[(any Organizers).self],
            donations: registry[Donations.self],
            offlineGifts: registry[OfflineGifts.self],
            secrets: registry[(any SecretMaker).self]
        )
        let notifier = Notifier(settings: registry[NotificationSettings.self])
        registry.add(commitments, jobHandlers: [CommitmentMail.handler(notifier)])
    }

    package static func verificationRules() -> [any VerificationRule] { [CommitmentRule()] }

    package static func mailContent(for mail: MailContext) async throws -> MailContent? {
        try await CommitmentMail.content(for: mail)
    }
}

extension CommitmentsCapability: DonationObserver {
    package static func donationDecided(
        _ donation: Donation,
        at now: Instant,
        in txn: Transaction
    ) async throws(TransactionError) {
        try await txn.settleCommitments(with: donation)
    }

    package static func donationRebuilt(
        _ donation: inout Donation,
        of gift: Gift,
        _ memo: ChargeMemo,
        in txn: Transaction
    ) async throws {
        try await txn.resumeCommitments(memo.promises, paidBy: &donation)
    }

    /// Changes nothing that is due. The balance is read from the donation, and shows the amount as written off.
    package static func donationChargedBack(
        _ donation: Donation,
        at now: Instant,
        in txn: Transaction
    ) async throws(TransactionError) {}
}

extension CommitmentsCapability: DonorBookObserver {
    package static func donorBookChanged(
        _ change: DonorBookChange,
        _ services: Services,
        in txn: Transaction
    ) async throws {
        try await txn.updateCommitments(after: change)
    }
}

extension CommitmentsCapability: RightsProvider {
    package static let grants = [Grant("commitment-mails", endsWith: [.block, .hiding], jobs: [CommitmentMail.kind])]
    package static let unconditionalJobs: [JobKind] = []
}

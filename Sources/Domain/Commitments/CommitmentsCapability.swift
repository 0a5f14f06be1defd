package import DomainAccounts
package import DomainCore
package import DomainDonations
package import DomainDonors
package import DomainNotifications
package import DomainPayments
import DomainTickets
package import KVStore

/// What guests promise by raising their paddles at an event, until it is paid.
///
/// - A ``Commitment`` is one promise: one person's amount at one level. ``RaiseLevels`` lists the auctioneer's levels.
/// - A `Promiser` is that person. ``PartyCommitments`` is the one record with all of their commitments.
/// - A *clerk* enters raised paddles, which any member of the organization may do. ``Commitments`` has the operations
///   and the life cycle.
///
/// A promise moves no money, and is in no ledger and on no receipt. It is paid, at once or in parts, by ordinary card
/// donations or offline gifts. The record stores only what is due, and a ``CommitmentBalance`` reads what has been paid
/// from those gifts. A refund therefore does not make an amount due again. Voiding an offline gift or detaching a gift
/// does.
///
/// A gift is applied to its commitments in the transaction that settles the card donation or records the offline gift.
/// Entries, payments and reminders all write the person's one record, so they take effect one after the other. A
/// ``CommitmentMail`` job emails the link for paying an hour after the person's last entry, and then up to two
/// reminders.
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

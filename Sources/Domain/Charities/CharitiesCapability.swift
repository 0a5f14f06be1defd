import DomainAccounts
package import DomainCore
package import DomainDonations
import DomainDonors
import DomainEvents
package import DomainNotifications
import DomainTickets
import KVStore

/// What an organization needs beside its events: tax documents, accounting, a profile and a team.
///
/// Other capabilities take the money and keep the donor records. This capability documents and accounts for them:
///
/// - ``Receipts`` issues and corrects receipts, statements and invoices. Its overview explains the register.
/// - ``YearlyStatements`` sends all donors their documents for a tax year.
/// - ``Books`` has the accounts, deposits and closed months.
/// - ``OfflinePayments`` corrects, bounces and refunds cheques, cash and bank transfers.
/// - ``GiftAid`` keeps the declarations and claims of a UK charity.
/// - ``OrganizationProfiles`` keeps the public profile, logo, ``StartPage`` and bank account.
/// - ``Teams`` invites members and reads the activity log. ``OrganizerAlerts`` sets how often managers hear of income.
/// - ``FirstRun`` makes a new site the site of one charity.
///
/// The content of an issued document, a closed month and the lines of a claim are never rewritten. A correction adds a
/// replacement, a later booking or an adjustment. An organization keeps its documents and claims after a donor's
/// erasure.
///
/// The other capabilities report their changes through the observer protocols that this enum conforms to. A change of
/// an offline gift or sale is booked in the transaction that makes it. Receipts, notifications and emails follow in
/// jobs, so a donation does not wait for them. ``verificationRules()`` lists the checks of the stored data.
package enum CharitiesCapability: NotificationProvider {
    package static func register(in registry: inout ServiceRegistry) {
        let services = registry.services
        let notifier = Notifier(settings: registry[NotificationSettings.self])
        registry.add(OrganizationProfiles(services, quotas: registry[Quotas.self]))
        registry.add(
            Teams(services, secrets: registry[(any SecretMaker).self]),
            jobHandlers: [TeamInvitationJob.handler(notifier)]
        )
        registry.add(
            OfflinePayments(services: services, gifts: registry[OfflineGifts.self], orders: registry[StaffOrders.self])
        )
        registry.add(OrganizerAlerts(services), jobHandlers: [OrganizerDigest.collector(), OrganizerDigest.sender()])
        let receipts = Receipts(services: services, notifications: notifier.settings, quotas: registry[Quotas.self])
        registry.add(
            receipts,
            jobHandlers: [
                DonorBookChanged.handler, DonorSeparated.handler, InvoiceMail.handler(notifier), InvoiceReview.handler,
                ReceiptMail.handler(notifier, receipts, registry[DonorDirectory.self]),
                Rebooking.handler(registry[OfflineGifts.self], services),
            ]
        )
        registry.add(
            YearlyStatements(services, hasMail: notifier.settings.hasMail),
            jobHandlers: [
                StatementMailingStep.handler(notifier, receipts),
                YearEndStep.handler(notifier, receipts, registry[DonorDirectory.self]),
            ]
        )
    }

    package static var backfillScans: [BackfillScan] {
        [Booking.sumScan, LedgerHistory.scan, OutdatedDocuments.receiptScan, OutdatedDocuments.invoiceScan]
    }

    package static func verificationRules() -> [any VerificationRule] {
        [
            CharityRule(), RegisterRule(), SaleInvoiceRule(), BookRule(), BookingSumRule(), LedgerHistoryRule(),
            GiftAidRule(), SiteRule(),
        ]
    }

    package static let requestSubjects = [
        RequestSubjectRule(deletable: .organizationChange) { (id: OrganizationID) in DomainKey.organization(id) }
    ]

    package static let templates = [
        Notices.teamInvitation, Notices.newGifts, Notices.newSales, Notices.yearlyStatement,
        Notices.bankAccountChanged, Notices.receiptCopy, Notices.receiptCancelled, Notices.invoiceCancelled,
    ]
}

extension RequestSubject.Kind {
    /// A change to an organization's team, mailings, receipts, deposits or Gift Aid. A personal organization has no
    /// record.
    static let organizationChange = RequestSubject.Kind(137, isPreexisting: true)
}

/// Runs in the job that follows a donation. It adds settled gifts to the managers' digests, and books ``LateCredit``s.
extension CharitiesCapability: DonationListener {
    package static func donationsChanged(_ changes: [DonationChange], _ group: JobGroup) async throws -> JobChanges {
        var items: [(organization: OrganizationID, sum: OrganizerNews.Sum)] = []
        for change in changes where change.isSettlement {
            for part in change.parts {
                let money = Money(part.amount, part.event.currency)
                items.append((part.event.organizationID, OrganizerNews.Sum(gift: money, to: part.event.id)))
            }
        }
        let report = try await OrganizerNews.report(items, group)
        let late = LateCredit.candidates(among: changes, at: group.snapshot.timestamp.instant)
        let book = try await LateCredit.book(late, group)
        return { txn in
            try await report(txn)
            try await book(txn)
        }
    }
}

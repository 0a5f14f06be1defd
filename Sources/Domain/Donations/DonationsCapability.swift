import DomainAccounts
import DomainConfiguration
package import DomainCore
package import DomainNotifications
package import DomainPayments
package import KVStore

/// Donations from wallets and by card, their receipts, and the totals and histories of causes.
///
/// - A ``Gift`` is a donor's request: the amounts for one or more *causes* (events that receive gifts), and the
///   options.
/// - A ``Donation`` is the stored result. ``Donations`` creates and reads donations.
/// - An ``IssuedReceipt`` fixes the names on a donation's receipt. Tax receipts belong to `DomainCharities`, and gifts
///   that an organization receives directly belong to `DomainDonors`.
/// - ``Causes`` reads the total and the donations of a cause from the ledger.
/// - A ``MatchingPledge`` is a sponsor's offer to double the gifts to a cause, up to a limit. It moves no money.
///
/// All causes of a donation are credited, or none. The commit that credits them also schedules a job for the rest:
///
///     wallet: one commit ────────────────────┐
///     card:   hold ──▶ gateway ──▶ post ─────┴─▶ DonationSettled ──▶ receipt, webhooks, listeners, GiftMatching
///     refund or chargeback ────────────────────▶ DonationRevised ──▶ webhooks, listeners, GiftMatching
///
/// Other capabilities follow donations in two ways. A ``DonationObserver`` writes in the transaction that settles or
/// declines a card donation. A ``DonationListener`` is called later by the jobs above, once for each change of a
/// paid donation, and so adds nothing to the donation's own commit.
package enum DonationsCapability: NotificationProvider, PaymentPurposeProvider {
    package static func register(in registry: inout ServiceRegistry) {
        var donations = Donations(registry.services, payments: registry[Payments.self])
        donations.settings = registry[ClusterSettings.self]
        registry.add(donations)
        registry.add(Causes(registry.services, organizers: registry[(any Organizers).self]))
        registry.add(MatchingPledges(registry.services, organizers: registry[(any Organizers).self]))
    }

    package static func paymentPurpose(in registry: ServiceRegistry) -> any PaymentPurpose {
        DonationPurpose(registry.services, capabilities: registry.capabilities)
    }

    package static func verificationRules() -> [any VerificationRule] {
        [DonationRule(), DonationCountRule(), ReceiptRule(), IssuedReceiptRule(), MatchingRule()]
    }

    package static let requestSubjects = [
        RequestSubjectRule(.donation, named: "donation", record: Donation.self, at: DonationKeys.donation),
        RequestSubjectRule(deletable: .pledges, at: PledgeKeys.pledges(of:)),
    ]

    package static let templates = [Notices.donationReceipt]

    package static func notificationHandlers(
        _ notifier: Notifier,
        among capabilities: [any Capability.Type]
    ) -> [JobHandler] {
        let listeners = DonationListeners(among: capabilities)
        return [DonationSettled.handler(notifier, listeners), DonationRevised.handler(listeners), GiftMatching.handler]
    }
}

extension RequestSubject.Kind {
    package static let donation = RequestSubject.Kind(1)
}

/// A capability that updates its own records in the transaction that settles or declines a card donation.
package protocol DonationObserver: Capability {
    static func donationDecided(
        _ donation: Donation,
        at now: Instant,
        in txn: Transaction
    ) async throws(TransactionError)

    /// Called in the transaction that rebuilds a lost donation, before the donation is written.
    static func donationRebuilt(
        _ donation: inout Donation,
        of gift: Gift,
        _ memo: ChargeMemo,
        in txn: Transaction
    ) async throws

    /// Called in the transaction that records a chargeback, and again if its dispute is lost.
    static func donationChargedBack(
        _ donation: Donation,
        at now: Instant,
        in txn: Transaction
    ) async throws(TransactionError)
}

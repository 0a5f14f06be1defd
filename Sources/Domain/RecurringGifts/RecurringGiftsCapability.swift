package import DomainCore
package import DomainDonations
package import DomainEvents
package import DomainNotifications
package import DomainPayments
package import KVStore

/// Donations that repeat at an interval, paid from a wallet or a saved card.
///
/// - A ``RecurringGift`` holds the `Gift` to repeat, its ``GiftInterval`` and its next date. Each payment is an
///   ordinary `Donation` that refers back to it. ``RecurringGifts`` has the operations.
/// - A ``Renewal`` is the job that begins the next donation. Gala does not use the payment gateway's subscriptions.
/// - An ``Installment`` is what one date charges: the shares whose events accept gifts then.
/// - A *repair* is the donor's payment of a failed date at the checkout. It saves the card and resumes the gift.
/// - A ``ReceivedRecurringGift`` is the part of a gift that one organization sees, and can stop, pause or lower.
/// - A ``CardChange`` replaces the card on the gateway's hosted page. The old card is used until the new one is saved.
///
/// The first donation is made at once. Each later date is charged at most once, because the commit that begins its
/// donation also advances the date. Only a failed payment is tried again. After an outage, only the latest missed date
/// is charged. A restored cluster may have lost such a commit, so a card's renewal first asks the gateway for charges
/// that the store does not know.
///
/// A wallet's renewal is one commit. A card's renewal commits a payment, and the transaction that records the gateway's
/// decision also updates the recurring gift. When an event closes, a ``GiftOfClosedCause`` job visits each recurring
/// gift to it. Donors are notified by further jobs.
///
/// A recurring gift has a revision, and a job with an outdated revision does nothing. The gateway's subscriptions are
/// not used, because they cannot charge wallets, and would be a second source of truth.
package enum RecurringGiftsCapability: NotificationProvider {
    package static func register(in registry: inout ServiceRegistry) {
        let gifts = RecurringGifts(
            registry.services,
            donations: registry[Donations.self],
            reconciliation: registry[Reconciliation.self],
            notifications: registry[NotificationSettings.self]
        )
        registry.add(gifts, jobHandlers: gifts.handlers)
    }

    package static func verificationRules() -> [any VerificationRule] { [RecurringGiftChecks()] }

    package static let requestSubjects = [
        RequestSubjectRule(
            .cardChange,
            named: "recurring gift",
            record: RecurringGift.self,
            at: RecurringGiftKeys.gift(_:of:)
        )
    ]

    package static let templates = [
        Notices.recurringGiftFailed, Notices.recurringGiftPaused, Notices.recurringGiftStopped,
        Notices.recurringGiftUpcoming, Notices.recurringGiftNeedsCard, Notices.recurringGiftDisputed,
        Notices.recurringGiftEnded, Notices.recurringGiftRestored, Notices.recurringGiftReduced,
        Notices.recurringGiftChanged,
    ]
}

extension RecurringGiftsCapability: EventObserver {
    package static func eventChanged(
        _ event: Event,
        previousStatus: Event.Status,
        at now: Instant,
        in txn: Transaction
    ) async throws(TransactionError) {
        guard previousStatus == .open, event.status != .open else { return }
        try await txn.stopRecurringGifts(to: event.id, at: now)
    }
}

extension RecurringGiftsCapability: DonationObserver {
    package static func donationDecided(
        _ donation: Donation,
        at now: Instant,
        in txn: Transaction
    ) async throws(TransactionError) {
        try await txn.updateRecurringGift(donation, at: now)
    }

    package static func donationRebuilt(
        _ donation: inout Donation,
        of gift: Gift,
        _ memo: ChargeMemo,
        in txn: Transaction
    ) async throws {
        guard donation.recurringGift != nil, let occurrence = memo.occurrence else { return }
        try await txn.continueRecurringGift(after: donation, of: gift, occurrence, keepsCard: memo.keepsCard)
    }

    package static func donationChargedBack(
        _ donation: Donation,
        at now: Instant,
        in txn: Transaction
    ) async throws(TransactionError) {
        try await txn.stopRecurringGift(of: donation, at: now)
    }
}

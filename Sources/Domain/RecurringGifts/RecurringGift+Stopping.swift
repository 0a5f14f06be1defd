package import DomainCore
import DomainDonations
import DomainNotifications
import DomainPayments
package import KVStore

/// Pausing a recurring gift at once, because its card must not be charged again without the donor.
extension RecurringGift {
    /// Refines ``PauseReason/notPaid``. The raw values are persisted.
    package enum StopCause: UInt64, Hashable, Sendable {
        /// The bank has advised against another attempt. The donor must enter a card again before resuming.
        case cardUnusable = 1
        /// The donor has disputed a donation. They can resume the gift once their bank has decided.
        case disputed = 3

        /// Earlier releases stored this number once an unusable card had been replaced.
        private static let replacedCard: UInt64 = 2

        init?(stored number: UInt64?) throws(RecordError) {
            guard let number, number != Self.replacedCard else { return nil }
            guard let cause = Self(rawValue: number) else { throw RecordError("\(number) is not a stop cause") }
            self = cause
        }
    }

    /// The reason for the pause as the API names it, or nil if the gift is not paused.
    package var pauseName: String? {
        guard status == .paused else { return nil }
        return switch pauseReason == .notPaid ? stopCause : nil {
        case .cardUnusable: "card-unusable"
        case .disputed: "disputed"
        case nil: pauseReason?.name
        }
    }

    /// Pauses the gift and notifies the donor. A gift that is already paused only records the cause.
    mutating func stop(_ cause: StopCause, at now: Instant, in txn: Transaction) throws(TransactionError) {
        guard isRunning else { return }
        if stopCause != .cardUnusable { stopCause = cause }
        guard (try? take(.pause)) == true else { return }
        pauseReason = .notPaid
        invalidateTimer()
        try notify(cause == .disputed ? .disputed : .cardUnusable, now, at: now, in: txn)
    }
}

extension RecordView {
    /// Returns whether a donation of a recurring gift is charged back, and the bank has not decided.
    package func hasOpenDispute(_ gift: RecurringGift) async throws(TransactionError) -> Bool {
        let donor = gift.gift.donor
        for payment in try await openlyDisputedPayments(of: donor) where payment.purpose.kind == .donation {
            let disputed = try await donation(DonationID(payment.purpose.id), of: donor)
            if disputed?.record.recurringGift == gift.id { return true }
        }
        return false
    }
}

extension Transaction {
    /// Pauses the recurring gift of a disputed donation, and calls off a payment in progress if that is still possible.
    /// Resuming needs no new card for this cause.
    func stopRecurringGift(of donation: Donation, at now: Instant) async throws(TransactionError) {
        guard let id = donation.recurringGift else { return }
        let key = RecurringGiftKeys.gift(id, of: donation.donor)
        guard let old = try await record(RecurringGift.self, at: key)?.record else { return }
        var gift = old
        try gift.stop(.disputed, at: now, in: self)
        try await update(gift, replacing: old)
        guard let undecided = gift.undecided,
            let payment = try await self.donation(undecided.donation, of: donation.donor)?.record.payment
        else { return }
        try await Payments.abandon(payment, of: donation.donor, at: now, in: self)
    }
}

extension DomainError {
    static let newCardNeeded = DomainError(
        .conflict,
        "new-card-needed",
        "The bank does not allow this card to be charged again. Please change the card."
    )
    static let disputeOpen = DomainError(
        .conflict,
        "dispute-open",
        "One of its donations is disputed, so nothing can be charged until the bank has decided."
    )
}

extension Notices {
    static let recurringGiftNeedsCard = Notice(
        60,
        "recurring-gift-needs-card",
        .receipts,
        [
            .english: .init(
                "Your recurring gift of {amount} needs your attention",
                "Your bank does not allow us to charge your card without you. You were not charged. The gift is paused "
                    + "until you pay it with this card or another.\n\n{causes}"
            ),
            .german: .init(
                "Ihre regelmäßige Spende von {amount} braucht Ihre Bestätigung",
                "Ihre Bank erlaubt keine weitere Belastung ohne Sie. Es wurde kein Geld abgebucht. Die Spende ruht, "
                    + "bis Sie sie mit dieser oder einer anderen Karte bezahlen.\n\n{causes}"
            ),
            .spanish: .init(
                "Su donación periódica de {amount} requiere su atención",
                "Su banco no permite más cargos sin usted. No se ha cobrado nada. La donación queda en pausa hasta "
                    + "que la pague con esta tarjeta o con otra.\n\n{causes}"
            ),
            .french: .init(
                "Votre don régulier de {amount} demande votre attention",
                "Votre banque n'autorise plus de débit sans vous. Rien n'a été débité. Le don est suspendu "
                    + "jusqu'à ce que vous le payiez avec cette carte ou une autre.\n\n{causes}"
            ),
        ]
    )
    .exempt(.recipient)

    static let recurringGiftDisputed = Notice(
        61,
        "recurring-gift-disputed",
        .receipts,
        [
            .english: .init(
                "Your recurring gift of {amount} is paused",
                "Your bank has reversed one of the payments. You will not be charged again until you resume "
                    + "it.\n\n{causes}"
            ),
            .german: .init(
                "Ihre regelmäßige Spende von {amount} ruht",
                "Ihre Bank hat eine der Zahlungen zurückgebucht. Es wird nichts mehr abgebucht, bis Sie die Spende "
                    + "fortsetzen.\n\n{causes}"
            ),
            .spanish: .init(
                "Su donación periódica de {amount} está en pausa",
                "Su banco ha revertido uno de los pagos. No se cobrará nada más hasta que la reanude.\n\n{causes}"
            ),
            .french: .init(
                "Votre don régulier de {amount} est suspendu",
                "Votre banque a annulé l'un des paiements. Plus rien ne sera débité tant que vous ne le reprenez "
                    + "pas.\n\n{causes}"
            ),
        ]
    )
    .exempt(.recipient)
}

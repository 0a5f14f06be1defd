import DomainCore
import DomainDonations
import DomainNotifications
import DomainPayments
import KVStore

/// Pausing a recurring gift at once, because its card must not be charged again without the donor.
extension RecurringGift {
    /// Refines ``PauseReason/notPaid``. The raw values are persisted.
    package enum StopCause: UInt64, Hashable, Sendable {
        /// The bank has advised against another attempt. The donor must enter a card again before resuming.
        case cardUnusable = 1
        /// The card was unusable, and the donor has entered a new one.
        case cardReplaced = 2
        /// The donor's bank has charged a donation back for good.
        case disputed = 3
    }

    /// The reason for the pause as the API names it, or nil if the gift is not paused.
    package var pauseName: String? {
        guard status == .paused else { return nil }
        return switch pauseReason == .notPaid ? stopCause : nil {
        case .cardUnusable: "card-unusable"
        case .disputed: "disputed"
        case .cardReplaced, nil: pauseReason?.name
        }
    }

    /// Pauses the gift and notifies the donor. A gift that is already paused only records the cause.
    mutating func stop(_ cause: StopCause, at now: Instant, in txn: Transaction) throws(TransactionError) {
        guard status == .active || status == .paused else { return }
        if stopCause != .cardUnusable { stopCause = cause }
        guard (try? take(.pause)) == true else { return }
        pauseReason = .notPaid
        invalidateTimer()
        try notify(cause == .disputed ? .disputed : .cardUnusable, now, at: now, in: txn)
    }
}

extension Transaction {
    /// Pauses the recurring gift of a donation whose dispute was lost. Resuming needs no new card for this cause.
    func stopRecurringGift(of donation: Donation, at now: Instant) async throws(TransactionError) {
        guard let id = donation.recurringGift else { return }
        let key = RecurringGiftKeys.gift(id, of: donation.donor)
        guard let old = try await record(RecurringGift.self, at: key)?.record else { return }
        var gift = old
        try gift.stop(.disputed, at: now, in: self)
        try await update(gift, replacing: old)
    }
}

extension DomainError {
    static let newCardNeeded = DomainError(
        .conflict,
        "new-card-needed",
        "The bank does not allow this card to be charged again. Change the card, then resume."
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
                    + "until you confirm this card or enter another, and resume it.\n\n{causes}"
            ),
            .german: .init(
                "Ihre regelmäßige Spende von {amount} braucht Ihre Bestätigung",
                "Ihre Bank erlaubt keine weitere Belastung ohne Sie. Es wurde kein Geld abgebucht. Die Spende ruht, "
                    + "bis Sie diese Karte bestätigen oder eine andere eingeben und die Spende fortsetzen.\n\n{causes}"
            ),
            .spanish: .init(
                "Su donación periódica de {amount} requiere su atención",
                "Su banco no permite más cargos sin usted. No se ha cobrado nada. La donación queda en pausa hasta "
                    + "que confirme esta tarjeta o introduzca otra y la reanude.\n\n{causes}"
            ),
            .french: .init(
                "Votre don régulier de {amount} demande votre attention",
                "Votre banque n'autorise plus de débit sans vous. Rien n'a été débité. Le don est suspendu "
                    + "jusqu'à ce que vous confirmiez cette carte ou une autre et le repreniez.\n\n{causes}"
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

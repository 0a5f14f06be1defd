package import DomainCore
package import DomainDonations
import DomainEvents
import DomainNotifications
import DomainPayments
package import KVStore

extension RecurringGifts {
    /// Ends an organization's shares of a recurring gift, and notifies the donor.
    ///
    /// The other shares go on, unless they are too small for a card payment. The caller checks the permission.
    ///
    /// - Returns: False if the organization had no running share.
    package func end(
        _ id: RecurringGiftID,
        of donor: UserID,
        for organization: OrganizationID,
        in txn: Transaction
    ) async throws -> Bool {
        guard let old = try await txn.recurringGift(id, of: donor)?.record, [.active, .paused].contains(old.status)
        else {
            return false
        }
        var gift = old
        var rest = old.gift
        rest.allocations = []
        for share in old.gift.allocations where try await txn.requiredEvent(share.event).organizationID != organization
        {
            rest.allocations.append(share)
        }
        guard rest != old.gift else { return false }
        var errors = ValidationErrorCollector()
        if old.isFromCard { donations.payments?.check(rest.total, amount: "", currency: "", &errors) }
        if rest.allocations.isEmpty || (try? errors.finish()) == nil {
            try await end(&gift, in: txn)
        } else {
            if rest.options.coveredFee > 0 { rest.options.coveredFee = donations.cardFee.part(of: rest.total.amount) }
            try gift.revise(in: txn) { $0.gift = rest }
        }
        try await txn.update(gift, replacing: old)
        var news = RecurringGiftNotification(gift, .endedByOrganization, services.now)
        news.organization = organization
        try txn.schedule(news, at: Home(of: donor), due: services.now)
        return true
    }
}

extension Notices {
    static let recurringGiftEnded = Notice(
        187,
        "recurring-gift-ended",
        .receipts,
        [
            .english: .init("{sender} has ended your recurring gift", "You will not be charged again for {sender}."),
            .german: .init("{sender} hat Ihre regelmäßige Spende beendet", "Für {sender} wird nichts mehr abgebucht."),
            .spanish: .init("{sender} ha cancelado su donación periódica", "No se cobrará nada más para {sender}."),
            .french: .init("{sender} a arrêté votre don régulier", "Plus rien ne sera débité pour {sender}."),
        ]
    )
    .exempt(.recipient)
}

package import DomainCore
import DomainDonations
import DomainEvents
package import DomainNotifications
package import KVStore

extension RecurringGiftsCapability: NoticeOriginProvider {
    package static func origin(
        of subject: NoticeSubject,
        for user: UserID,
        _ snapshot: Snapshot
    ) async throws -> NoticeOrigin? {
        guard subject.type == "recurring-gift",
            let found = try await snapshot.recurringGift(RecurringGiftID(subject.id), of: user)
        else { return nil }
        return try await snapshot.noticeOrigin(of: found.record.gift.allocations.map(\.event))
    }
}

extension RecurringGiftsCapability: MailDecorator {
    /// Adds to a receipt's email that the gift repeats, and where to end it.
    package static func decorate(_ content: inout MailContent, for mail: MailContext) async throws {
        guard let donation = try await mail.receiptedDonation(), let id = donation.recurringGift,
            let gift = try await mail.snapshot.recurringGift(id, of: donation.donor)?.record, gift.status == .active
        else { return }
        content.paragraphs.insert(gift.interval.sentence(in: mail.language), at: 0)
        // A guest's link is added by the capability that signs it.
        if donation.donor.isGuest { return }
        let label = mail.language.choose(
            en: "Change or end your gift:",
            de: "Spende ändern oder beenden:",
            es: "Cambiar o cancelar su donación:",
            fr: "Modifier ou arrêter votre don :"
        )
        content.paragraphs.append("\(label)\n\(mail.settings.siteURL)/me/recurring")
    }
}

extension GiftInterval {
    fileprivate func sentence(in language: Language) -> String {
        let often =
            switch self {
            case .weekly: language.choose(en: "every week", de: "jede Woche", es: "cada semana", fr: "chaque semaine")
            case .monthly: language.choose(en: "every month", de: "jeden Monat", es: "cada mes", fr: "chaque mois")
            case .yearly: language.choose(en: "every year", de: "jedes Jahr", es: "cada año", fr: "chaque année")
            default: language.choose(en: "regularly", de: "regelmäßig", es: "periódicamente", fr: "régulièrement")
            }
        return language.choose(
            en: "This gift repeats \(often). You can end it at any time.",
            de: "Diese Spende wiederholt sich \(often). Sie können sie jederzeit beenden.",
            es: "Esta donación se repite \(often). Puede cancelarla en cualquier momento.",
            fr: "Ce don se renouvelle \(often). Vous pouvez l'arrêter à tout moment."
        )
    }
}

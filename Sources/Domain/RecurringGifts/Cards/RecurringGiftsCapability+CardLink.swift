import DomainCore
package import DomainNotifications

extension RecurringGiftsCapability {
    /// Adds a link to the page for changing the card to each email about a failed or paused renewal.
    package static func mailContent(for mail: MailContext) async throws -> MailContent? {
        var content = MailContent()
        let notices = [Notices.recurringGiftFailed, Notices.recurringGiftPaused, Notices.recurringGiftNeedsCard]
        // A guest cannot sign in, and gets a signed link to the gift in every email.
        guard notices.contains(where: { $0.rawValue == mail.notice.rawValue }), mail.user?.isGuest == false else {
            return content
        }
        let label =
            switch mail.language {
            case .english: "Confirm or change how you pay:"
            case .german: "Zahlungsweise bestätigen oder ändern:"
            case .spanish: "Confirmar o cambiar la forma de pago:"
            case .french: "Confirmer ou changer le moyen de paiement :"
            }
        content.paragraphs = ["\(label)\n\(mail.settings.siteURL)/me/recurring/\(mail.subject.id)/change"]
        return content
    }
}

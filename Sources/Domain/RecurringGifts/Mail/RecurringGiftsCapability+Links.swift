import DomainCore
package import DomainNotifications

extension RecurringGiftsCapability {
    /// Adds to an email about a recurring gift the link with which the donor can act on it.
    package static func mailContent(for mail: MailContext) async throws -> MailContent? {
        var content = MailContent()
        // The organization that has ended its shares is no longer among the gift's.
        content.organization = mail.organization
        // A guest cannot sign in, and gets a signed link to the gift in every email.
        if mail.user?.isGuest == false, let label = linkLabel(for: mail.notice, in: mail.language) {
            content.paragraphs.append("\(label)\n\(mail.settings.siteURL)/me/recurring/\(mail.subject.id)")
        }
        if mail.notice.rawValue == Notices.recurringGiftStopped.rawValue, mail.text("variant") == nil {
            let label = mail.language.choose(
                en: "Choose another cause:",
                de: "Eine andere Spendenaktion wählen:",
                es: "Elegir otra causa:",
                fr: "Choisir une autre cause :"
            )
            content.paragraphs.append("\(label)\n\(mail.settings.siteURL)/#causes")
        }
        return content
    }

    private static func linkLabel(for notice: Notice, in language: Language) -> String? {
        switch notice.rawValue {
        case Notices.recurringGiftEnded.rawValue: nil
        case Notices.recurringGiftFailed.rawValue, Notices.recurringGiftPaused.rawValue,
            Notices.recurringGiftNeedsCard.rawValue:
            language.choose(
                en: "Pay and continue your gift:",
                de: "Spende bezahlen und fortsetzen:",
                es: "Pagar y continuar su donación:",
                fr: "Payer et poursuivre votre don :"
            )
        default:
            language.choose(
                en: "Manage your recurring gift:",
                de: "Regelmäßige Spende verwalten:",
                es: "Gestionar su donación periódica:",
                fr: "Gérer votre don régulier :"
            )
        }
    }
}

import DomainAccounts
import DomainCore
import DomainEvents
package import DomainNotifications
import DomainTickets
import KVStore

extension CharitiesCapability {
    /// Adds the links and attachments to one of this capability's emails, before each attempt to send it. Returns nil
    /// to drop the email: an invitation that has ended or may no longer be sent, or a statement, receipt or invoice of
    /// a suspended organization. An organization is suspended if it is hidden or all of its managers and owners are
    /// blocked.
    package static func mailContent(for mail: MailContext) async throws -> MailContent? {
        var content = MailContent()
        let site = mail.settings.siteURL
        switch mail.notice.rawValue {
        case Notices.teamInvitation.rawValue:
            guard let organization = mail.organization else { return nil }
            let key = TeamInvitation.keys(of: organization).appending(mail.subject.id)
            guard let invitation = try await mail.snapshot.record(TeamInvitation.self, at: key)?.record,
                try await mail.snapshot.mayMail(invitation)
            else {
                return nil
            }
            let inviter = try await mail.snapshot.disclose(.acting(invitation.inviter)).name
            content.arguments = ["link": site + invitation.path, "inviter": inviter ?? mail.text("organization") ?? ""]
            content.organization = organization
        case Notices.yearlyStatement.rawValue:
            if let sender = mail.organization, try await mail.snapshot.isSuspended(sender) { return nil }
            content.organization = mail.organization
            content.documents = [MailDocument(kind: MailDocument.statement, id: mail.subject.id)]
            if mail.user?.isGuest == false { content.paragraphs = [site + "/me/statements"] }
            if mail.text("enclosures") != nil { content.paragraphs.insert(enclosureLine(in: mail.language), at: 0) }
        case Notices.receiptCopy.rawValue, Notices.receiptCancelled.rawValue:
            guard let sender = mail.organization, try await !mail.snapshot.isSuspended(sender) else { return nil }
            content.organization = sender
            content.documents = try await mail.registeredDocuments().indices.map {
                MailDocument(kind: MailDocument.registered, id: UInt64($0))
            }
        case Notices.invoiceCancelled.rawValue:
            guard let sender = mail.organization, try await !mail.snapshot.isSuspended(sender) else { return nil }
            content.organization = sender
            content.documents = try await mail.invoices().map {
                MailDocument(kind: MailDocument.numberedInvoice, id: $0.number)
            }
        case Notices.newGifts.rawValue, Notices.newSales.rawValue:
            let home = "\(site)/organizations/\(mail.subject.id)"
            content.paragraphs = [home, frequencyLine(in: mail.language) + "\n\(home)/notifications"]
        case Notices.bankAccountChanged.rawValue:
            content.paragraphs = ["\(site)/organizations/\(mail.subject.id)/activity"]
        default: break
        }
        return content
    }

    private static func enclosureLine(in language: Language) -> String {
        language.choose(
            en: "The attached file also has your tax receipts.",
            de: "Die beiliegende Datei enthält auch Ihre Belege für die Steuer.",
            es: "El archivo adjunto incluye también sus recibos fiscales.",
            fr: "Le fichier joint contient aussi vos reçus fiscaux."
        )
    }

    private static func frequencyLine(in language: Language) -> String {
        switch language {
        case .english: "To get these emails once a day, or not at all:"
        case .german: "Diese E-Mails täglich oder gar nicht bekommen:"
        case .spanish: "Recibir estos correos a diario, o no recibirlos:"
        case .french: "Recevoir ces courriels chaque jour, ou jamais :"
        }
    }
}

/// Adds receipts, invoices and bank details to other capabilities' emails about gifts, tickets and promises.
extension CharitiesCapability: MailDecorator {
    package static func decorate(_ content: inout MailContent, for mail: MailContext) async throws {
        if ["commitments-due", "commitments-reminder"].contains(mail.notice.name) {
            try await addBankDetails(to: &content, reference: nil, mail)
        }
        guard let user = mail.user else { return }
        if mail.notice.name == "donation-receipt" {
            content.documents.append(MailDocument(kind: MailDocument.receipt, id: mail.subject.id))
            if let note = try await giftAidNote(for: mail) { content.paragraphs.append(note) }
            if !user.isGuest {
                let link = "\(mail.settings.siteURL)/me/gifts/\(mail.subject.id)"
                content.paragraphs.append(giftLine(in: mail.language) + "\n" + link)
            }
        }
        guard let enclosures = try await TicketMail.enclosures(of: mail) else { return }
        if enclosures.hasReceipt {
            content.documents.append(MailDocument(kind: MailDocument.ticketReceipt, id: mail.subject.id))
        }
        if enclosures.hasInvoice {
            content.documents.append(MailDocument(kind: MailDocument.ticketInvoice, id: mail.subject.id))
        }
        guard enclosures.hasBankDetails, let organization = content.organization else { return }
        let invoice = try await mail.snapshot.latestInvoice(of: enclosures.sale.id, from: organization)
        try await addBankDetails(to: &content, reference: invoice?.name ?? enclosures.sale.statedName, mail)
    }

    private static func addBankDetails(
        to content: inout MailContent,
        reference: String?,
        _ mail: MailContext
    ) async throws {
        guard let organization = content.organization,
            let details = try await mail.snapshot.receiptSettings(of: organization)?.values[.bankDetails]
        else { return }
        let heading = mail.language.choose(
            en: "To pay by bank transfer:",
            de: "Zahlung per Überweisung:",
            es: "Para pagar por transferencia:",
            fr: "Pour payer par virement :"
        )
        let label = mail.language.choose(en: "Reference:", de: "Verwendungszweck:", es: "Concepto:", fr: "Référence :")
        let lines = [heading, details] + (reference.map { ["\(label) \(DirectionalText.isolated($0))"] } ?? [])
        // Put the bank details directly below the payment link, whichever decorator has run first.
        let link = content.paragraphs.first?.contains("\n" + mail.settings.siteURL) == true
        content.paragraphs.insert(lines.joined(separator: "\n"), at: link ? 1 : 0)
    }

    private static func giftLine(in language: Language) -> String {
        switch language {
        case .english: "Your gift and its receipt:"
        case .german: "Ihre Spende und ihr Beleg:"
        case .spanish: "Su donación y su recibo:"
        case .french: "Votre don et son reçu :"
        }
    }
}

extension MailDocument {
    /// A donation's receipt. The document's id is the donation's id.
    package static let receipt = "receipt"
    /// A receipt for tickets. The document's id is the reservation's id.
    package static let ticketReceipt = "ticket-receipt"
    /// A sale's latest invoice. The document's id is the reservation's id.
    package static let ticketInvoice = "ticket-invoice"
    /// The id is the number of one of ``MailContext/invoices()``.
    package static let numberedInvoice = "numbered-invoice"
    /// The id is an index into ``MailContext/registeredDocuments()``.
    package static let registered = "registered-receipt"
    /// See ``Receipts/statements(in:)``.
    package static let statement = "statement"
}

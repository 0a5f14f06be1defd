internal import DomainAccounts
internal import DomainCore
internal import DomainEvents
package import DomainNotifications
internal import DomainTickets
internal import KVStore

extension CharitiesCapability {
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
        case Notices.receiptCopy.rawValue, Notices.receiptCancelled.rawValue:
            guard let sender = mail.organization, try await !mail.snapshot.isSuspended(sender) else { return nil }
            content.organization = sender
            content.documents = try await mail.registeredDocuments().indices.map {
                MailDocument(kind: MailDocument.registered, id: UInt64($0))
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

    private static func frequencyLine(in language: Language) -> String {
        switch language {
        case .english: "To get these emails once a day, or not at all:"
        case .german: "Um diese E-Mails einmal am Tag oder gar nicht zu bekommen:"
        case .spanish: "Para recibir estos correos una vez al día, o no recibirlos:"
        case .french: "Pour recevoir ces courriels une fois par jour, ou plus du tout :"
        }
    }
}

/// Attaches receipts to the mails about gifts and tickets.
extension CharitiesCapability: MailDecorator {
    package static func decorate(_ content: inout MailContent, for mail: MailContext) async throws {
        guard let user = mail.user else { return }
        if mail.notice.name == "donation-receipt" {
            content.documents.append(MailDocument(kind: MailDocument.receipt, id: mail.subject.id))
            if !user.isGuest {
                let link = "\(mail.settings.siteURL)/me/gifts/\(mail.subject.id)"
                content.paragraphs.append(giftLine(in: mail.language) + "\n" + link)
            }
        }
        if try await TicketMail.purchase(in: mail)?.hasReceipt == true {
            content.documents.append(MailDocument(kind: MailDocument.ticketReceipt, id: mail.subject.id))
        }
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
    /// The id is the donation's.
    package static let receipt = "receipt"
    /// The id is the reservation's.
    package static let ticketReceipt = "ticket-receipt"
    /// The id is an index into ``MailContext/registeredDocuments()``.
    package static let registered = "registered-receipt"
    /// See ``Receipts/statements(in:)``.
    package static let statement = "statement"
}

extension MailContext {
    var organization: OrganizationID? { text("organizationId").flatMap { OrganizationID($0) } }
}

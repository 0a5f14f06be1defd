import DomainAccounts
import DomainCore
import KVStore

extension DeliveryService {
    /// After this many attempts, a document that cannot be rendered no longer holds up its email.
    private static let renderAttempts = 5

    /// Composes an email on its sender's letterhead. Returns nil if it is no longer to be sent.
    func compose(
        _ mail: MailContext,
        links: [String: String] = [:],
        attempt: Int
    ) async throws -> (text: NoticeText, content: MailContent)? {
        guard var content = try await templates.mailContent(for: mail) else { return nil }
        let sender = try await sender(of: mail, or: content.organization)
        if mail.isRedirected { content.paragraphs.append(Self.redirectionNote(in: mail.language)) }
        content.letterhead = sender.letterhead
        content.senderName = sender.displayName(or: settings.sender.name)
        content.replyTo = content.replyTo ?? sender.replyTo
        content.language = mail.language
        content.siteURL = settings.siteURL
        try await attachDocuments(to: &content, of: mail, attempt: attempt)

        var text = NoticeText(
            mail.notice,
            mail.facts,
            in: mail.language,
            zone: sender.zone,
            names: try await mail.notice.names(in: mail.facts, about: mail.subject, mail.snapshot),
            links: links.merging(content.arguments) { $1 },
            amount: { $0.formatted(in: $1) }
        )
        content.action = content.action ?? text.action
        let note = await testModeNote.text(for: mail.notice, mail.facts, in: mail.language)
        text.mailText = note + (try await greeting(content.greeting, of: mail)) + text.mailText
        return (text, content)
    }

    private func sender(of mail: MailContext, or known: OrganizationID?) async throws -> NoticeSender {
        if let part = mail.part { return try await NoticeSender(known ?? part.sender, mail.snapshot) }
        return try await templates.sender(of: mail.subject, for: mail.user, or: known, mail.snapshot)
    }

    private static func redirectionNote(in language: Language) -> String {
        language.choose(
            en: "The charity has entered this address for you. To pay, change or end anything, please contact the "
                + "charity.",
            de: "Die Organisation hat diese Adresse für Sie eingetragen. Um etwas zu bezahlen, zu ändern oder zu "
                + "beenden, wenden Sie sich bitte an die Organisation.",
            es: "La organización ha registrado esta dirección para usted. Para pagar, cambiar o cancelar algo, "
                + "póngase en contacto con la organización.",
            fr: "L'organisation a enregistré cette adresse pour vous. Pour tout paiement, changement ou arrêt, "
                + "veuillez contacter l'organisation."
        )
    }

    private func greeting(_ greeting: MailContent.Greeting, of mail: MailContext) async throws -> String {
        var name: String?
        switch greeting {
        case .omitted: return ""
        case .named(let given): name = given
        case .standard:
            if let id = mail.user, !id.isGuest, let user = try await mail.snapshot.user(id), user.isEmailConfirmed,
                user.address == FoldedAddress(mail.address)
            {
                name = user.profile.name
            }
        }
        let hello = mail.language.choose(en: "Hello", de: "Guten Tag", es: "Hola", fr: "Bonjour")
        let addressee = name.map { $0.isEmpty ? "" : " " + DirectionalText.isolated($0) } ?? ""
        return hello + addressee + mail.language.choose(en: ",", de: "!", es: ":", fr: ",") + "\n\n"
    }

    private func attachDocuments(to content: inout MailContent, of mail: MailContext, attempt: Int) async throws {
        for document in content.documents {
            do {
                if let file = try await printing.print(document, mail) { content.attachments.append(file) }
            } catch {
                if attempt < Self.renderAttempts { throw error }
            }
        }
        content.omitLargeFiles(in: mail.language)
    }
}

extension MailContent {
    /// Leaves out the files that do not fit, and names them in the text.
    mutating func omitLargeFiles(in language: Language) {
        let note =
            switch language {
            case .english: "This file was too large to attach:"
            case .german: "Diese Datei war zu groß für einen Anhang:"
            case .spanish: "Este archivo era demasiado grande para adjuntarlo:"
            case .french: "Ce fichier était trop volumineux pour être joint :"
            }
        var budget = MailAttachment.bytesLimit
        var kept: [MailAttachment] = []
        for file in attachments {
            if file.bytes.count <= budget {
                budget -= file.bytes.count
                kept.append(file)
            } else {
                paragraphs.append("\(note) \(DirectionalText.isolated(file.name))")
            }
        }
        attachments = kept
    }
}

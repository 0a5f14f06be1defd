internal import DomainAccounts
internal import DomainCore
internal import KVStore

extension DeliveryService {
    /// After this many attempts, a document that cannot be rendered no longer holds up its mail.
    private static let renderAttempts = 5

    /// Returns the complete content of a mail, or nil if it is no longer to be sent.
    func content(for mail: MailContext, attempt: Int) async throws -> MailContent? {
        guard var content = try await templates.mailContent(for: mail) else { return nil }
        if let id = content.organization, let identity = try await mail.snapshot.identity(of: id) {
            content.sign(as: identity, on: settings.sender.name)
        }
        for document in content.documents {
            do {
                if let file = try await printing.print(document, mail) { content.attachments.append(file) }
            } catch {
                if attempt < Self.renderAttempts { throw error }
            }
        }
        content.omitLargeFiles(in: mail.language)
        return content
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

    /// Names an organization as the author. The sender's address stays the platform's, which its DKIM key covers.
    fileprivate mutating func sign(as identity: OrganizationIdentity, on platform: String) {
        replyTo = replyTo ?? identity.profile.contactEmail
        // Anybody can name an organization, so the name never stands alone.
        senderName = "\(identity.name.prefix(60)) via \(platform.isEmpty ? "Gala" : platform)"
        let lines = identity.lines + [identity.profile.contactEmail].compactMap(\.self)
        paragraphs.append(lines.map { DirectionalText.isolated($0) }.joined(separator: "\n"))
    }
}

internal import DomainAccounts
internal import DomainCore
internal import KVStore

extension DeliveryService {
    /// Mail servers commonly refuse messages over 10 MB, and base64 adds a third.
    private static let attachmentBytesLimit = 7_000_000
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
        var budget = Self.attachmentBytesLimit
        content.attachments = content.attachments.filter { file in
            guard file.bytes.count <= budget else { return false }
            budget -= file.bytes.count
            return true
        }
        return content
    }
}

extension MailContent {
    /// Names an organization as the author. The sender's address stays the platform's, which its DKIM key covers.
    fileprivate mutating func sign(as identity: OrganizationIdentity, on platform: String) {
        replyTo = replyTo ?? identity.profile.contactEmail
        // Anybody can name an organization, so the name never stands alone.
        senderName = "\(identity.name.prefix(60)) via \(platform.isEmpty ? "Gala" : platform)"
        let lines = identity.lines + [identity.profile.contactEmail].compactMap(\.self)
        paragraphs.append(lines.map { DirectionalText.isolated($0) }.joined(separator: "\n"))
    }
}

import DomainAccounts
package import DomainAttachments
import DomainCore
import DomainNotifications
import KVStore

/// Signed links to files that are too large for an email to a requester without an account. Whoever has a link can open
/// the file. A link ends when its case is erased or gets another requester.
package struct SupportFileLinks: Sendable {
    private static let purpose = "case-file"

    private let database: Database
    private let attachments: Attachments
    private let tokens: MailTokens

    init(_ registry: ServiceRegistry) {
        database = registry.services.database
        attachments = registry[Attachments.self]
        tokens = MailTokens(registry[NotificationSettings.self], secrets: registry[(any SecretMaker).self])
    }

    static func path(
        to file: AttachmentID,
        of message: SupportMessage,
        in found: SupportCase,
        _ tokens: MailTokens
    ) -> String? {
        tokens.sign(purpose, [found.id.rawValue, found.requesterRevision, message.id.rawValue, file.rawValue]).map {
            "/support/files/" + $0
        }
    }

    package func open(_ token: String) async throws -> FileDownload {
        guard let numbers = tokens.verify(Self.purpose, token), numbers.count == 4,
            let found = try await database.snapshot().supportCase(SupportCaseID(numbers[0]))?.record,
            found.requesterRevision == numbers[1]
        else { throw DomainError.notFound }
        return try await attachments.open(
            AttachmentID(numbers[3]),
            of: AttachmentOwner(.supportMessage, found.id, part: numbers[2])
        )
    }
}

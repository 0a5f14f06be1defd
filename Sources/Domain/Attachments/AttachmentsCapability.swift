import DomainAccounts
package import DomainConfiguration
package import DomainCore
import KVStore

/// Files that belong to meetings and support messages.
///
/// An ``AttachedFile`` describes a file, and shows its states. The content is stored in ``AttachmentPart`` records.
/// ``Attachments`` uploads a large file in several commits, and only the last makes it visible, so a visible file is
/// complete. The first commit charges the whole file to the uploader's storage quota.
///
/// The transaction that stores a file's id in a meeting or message also *binds* the file to that ``AttachmentOwner``.
/// From then on, the owner's ``AttachmentOwnerProvider`` decides who may read the file.
///
/// Every file has either an owner or an ``AttachmentExpiry`` job that deletes it, so an interrupted or unused upload
/// leaves nothing behind.
package enum AttachmentsCapability: SettingsProvider {
    package static func register(in registry: inout ServiceRegistry) {
        let attachments = Attachments(
            registry.services,
            settings: registry[ClusterSettings.self],
            quotas: registry[Quotas.self]
        )
        registry.add(attachments, jobHandlers: attachments.handlers)
    }

    package static func verificationRules() -> [any VerificationRule] { [AttachmentChecks()] }

    package static let requestSubjects = [RequestSubjectRule(deletable: .attachment, at: AttachmentKeys.file(_:))]

    package static let settings: [any AnySetting] = [Setting.attachmentBytes]
}

extension AttachmentsCapability: PersonalDataProvider {
    package static let personalData: [PersonalDataPart] = [
        .export("attachments") { context in
            let files = AttachmentKeys.files(of: context.user)
            let page = try await context.snapshot.page(AttachedFile.ofUploader, under: files, context.page)
            let rows = page.items.map(\.record).map { file -> ExportValue in
                [
                    "id": .init(file.id), "name": .text(file.name), "mediaType": .text(file.mediaType),
                    "bytes": .integer(Int64(file.bytes)), "createdAt": .init(file.createdAt),
                    "url": .text("/v1/attachments/\(file.id)"),
                ]
            }
            return (rows, page.next)
        },
        // Removing a file takes more operations than a page of an erasure allows for, so each has its own commit.
        .each("attachments", under: AttachmentKeys.files(of:)) { (entry: Stored<AttachmentIndexEntry>, context) in
            let registry = context.registry
            _ = try await registry.services.database.transact { txn in
                guard let file = try await txn.attachment(entry.record.file) else { return }
                guard file.owner.flatMap(registry.provider)?.keepsFilesOfErasedUsers == true else {
                    return try await txn.removeAttachments([file.id])
                }
                try await txn.releaseStorage(at: AttachmentKeys.file(file.id))
                var kept = file
                kept.uploader = nil
                try await txn.save(kept, replacing: file)
            }
        },
        .delete(under: AttachmentKeys.unbound(of:)),
    ]
}

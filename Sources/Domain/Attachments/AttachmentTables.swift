package import DomainCore

extension Table {
    static let attachments = Table(0xB0)
    static let attachmentParts = Table(0xB1)
    static let attachmentsOfUsers = Table(0xB2)
    static let unboundAttachments = Table(0xB3)
}

extension AttachmentsCapability {
    package static let tables: [any DeclaredTables] = [
        AttachedFile.table,
        TableDeclaration(
            .attachmentParts,
            "attachment-parts",
            key: "file │ index",
            value: .record(AttachmentPart.self),
            personalData: .erased("deleted with their file")
        ),
        TableDeclaration(
            .unboundAttachments,
            "unbound-attachments",
            key: "user",
            value: .record(UnboundAttachments.self),
            personalData: .deleted
        ),
    ]
}

extension AttachedFile: TableRecord {
    package static let table = RecordTable<Self>(
        TableDeclaration(
            .attachments,
            "attachments",
            key: "file",
            value: .record(Self.self),
            personalData: .erased("deleted, but a meeting's files only lose their uploader")
        ),
        indexes: [ofUploader],
        timers: [expiry],
        key: { AttachmentKeys.file($0.id) }
    )

    static let ofUploader = TableIndex<Self>(
        .attachmentsOfUsers,
        "attachments-of-users",
        key: "user │ visible file",
        value: .record(AttachmentIndexEntry.self),
        entries: { file in
            guard let user = file.uploader, file.isVisible else { return [] }
            return [IndexEntry(AttachmentKeys.file(file.id, of: user), AttachmentIndexEntry(file.id))]
        },
        record: { AttachmentKeys.file(try $0.record(AttachmentIndexEntry.self).file) }
    )

    private static let expiry = RecordTimer<Self> { file in file.expiresAt.map { (AttachmentExpiry(file), $0) } }
}

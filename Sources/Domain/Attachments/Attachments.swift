package import DomainAccounts
package import DomainConfiguration
package import DomainCore
import KVStore

/// Stores and reads files.
///
/// A file can be larger than a transaction, so an upload of more than ``AttachmentLimits/partsPerCommit`` parts has
/// several commits. The first stores the description as `staged`, with a timer that deletes it. Each further commit
/// requires that it is still staged, and only the last makes it visible. An upload that stops at any point therefore
/// leaves nothing behind, and a visible file is complete.
package struct Attachments: Sendable {
    private let services: Services
    private let settings: ClusterSettings
    @Boxed private var quotas: Quotas

    init(_ services: Services, settings: ClusterSettings, quotas: Quotas) {
        self.services = services
        self.settings = settings
        _quotas = Boxed(wrappedValue: quotas)
    }

    /// The maximum size of a new file.
    package var bytesLimit: Int { settings[.attachmentBytes] }

    var handlers: [JobHandler] {
        [
            .commit(AttachmentExpiry.self) { job, _ in
                { txn in
                    guard let file = try await txn.attachment(job.file), file.state == job.state else { return }
                    try await txn.delete(file)
                }
            }
        ]
    }

    // MARK: Writing

    /// Stores an unbound file. The caller has checked its size against ``bytesLimit``.
    package func upload(
        _ upload: FileUpload,
        by user: UserID,
        once key: RequestKey?,
        answer: (AttachedFile) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let file = try await describe(upload, by: user)
        let isLarge = file.partCount > AttachmentLimits.partsPerCommit
        let isStaged = isLarge ? try await isWorthStaging(for: user, once: key) : false
        if isStaged { try await stage(file, upload.content) }
        return try await Requests(services).run(key, RequestSubject(.attachment, file.id)) { txn in
            guard try await txn.unboundAttachments(of: user).files.count < AttachmentLimits.unbound,
                isStaged || !isLarge
            else { throw DomainError.tooManyFiles }
            if !isLarge {
                try await charge(file, in: txn)
                Self.put(0..<file.partCount, of: file, upload.content, in: txn)
            }
            let stored = isLarge ? try await Self.staged(file.id, in: txn) : file
            let due = try await txn.now().advanced(by: AttachmentLimits.unboundLifetime)
            try await txn.move(stored, to: .unbound, expiringAt: due)
            if key == nil { txn.requireNotErased(user) }
            return answer(file)
        } explaining: { _, place in
            place == Erasure.key(of: user).bytes ? .callerErased : nil
        }
    }

    /// Stores a file that has no uploader. It is deleted unless it is bound within ``AttachmentLimits/stagedLifetime``.
    package func stage(_ upload: FileUpload) async throws -> AttachmentID {
        let file = try await describe(upload, by: nil)
        try await stage(file, upload.content)
        return file.id
    }

    private func describe(_ upload: FileUpload, by user: UserID?) async throws -> AttachedFile {
        let id = AttachmentID(try await services.ids.mint(1)[0])
        return AttachedFile(id, upload, by: user, at: try await services.database.snapshot().timestamp.instant)
    }

    /// Returns false for a request that is going to be refused or replayed.
    private func isWorthStaging(for user: UserID, once key: RequestKey?) async throws -> Bool {
        let snapshot = try await services.database.snapshot()
        if let key, try await snapshot.get(key.place.bytes) != nil { return false }
        return try await snapshot.unboundAttachments(of: user).files.count < AttachmentLimits.unbound
    }

    private func stage(_ file: AttachedFile, _ content: ArraySlice<UInt8>) async throws {
        do {
            for first in stride(from: 0, to: max(1, file.partCount), by: AttachmentLimits.partsPerCommit) {
                _ = try await services.database.transact { txn in
                    if first == 0 {
                        try await charge(file, in: txn)
                        let due = file.createdAt.advanced(by: AttachmentLimits.stagedLifetime)
                        try await txn.move(file, to: .staged, expiringAt: due)
                    } else {
                        // Rewriting the description makes this commit conflict with the file's deletion.
                        let staged = try await Self.staged(file.id, in: txn)
                        try await txn.save(staged, replacing: staged)
                    }
                    let end = min(first + AttachmentLimits.partsPerCommit, file.partCount)
                    Self.put(first..<end, of: file, content, in: txn)
                }
            }
        } catch TransactionError.unknown {
            // Whether or not those parts arrive, the request has no visible effect.
            throw TransactionError.overloaded
        }
    }

    /// Charges the whole file in its first commit, so that parallel uploads cannot exceed the quota together.
    private func charge(_ file: AttachedFile, in txn: Transaction) async throws {
        guard let user = file.uploader else { return }
        try await quotas.charge(file.bytes, at: AttachmentKeys.file(file.id), to: user, in: txn)
    }

    private static func staged(_ id: AttachmentID, in txn: Transaction) async throws(TransactionError) -> AttachedFile {
        // The upload was too slow, and its timer has run. A retry starts again.
        guard let file = try await txn.attachment(id), file.state == .staged else { throw .overloaded }
        return file
    }

    private static func put(
        _ parts: Range<Int>,
        of file: AttachedFile,
        _ content: ArraySlice<UInt8>,
        in txn: Transaction
    ) {
        for index in parts {
            let part = content.dropFirst(index * AttachmentLimits.partBytes).prefix(AttachmentLimits.partBytes)
            txn.put(AttachmentPart(part), at: AttachmentKeys.part(index, of: file.id))
        }
    }

    // MARK: Reading

    /// Returns the descriptions of files whose owner the caller has been allowed to read.
    package func files(_ ids: [AttachmentID]) async throws -> [AttachedFile] {
        guard !ids.isEmpty else { return [] }
        let files: [AttachedFile?] = try await services.database.snapshot().optionalRecords(
            at: ids.map(AttachmentKeys.file)
        )
        return files.compactMap(\.self).filter(\.isVisible)
    }

    /// Opens a bound file for those whom its ``AttachmentOwnerProvider`` admits, and an unbound one for its uploader.
    /// Anybody else gets `not-found`.
    package func open(_ id: AttachmentID, for actor: Actor, _ registry: ServiceRegistry) async throws -> FileDownload {
        let snapshot = try await services.database.snapshot()
        guard let file = try await snapshot.attachment(id), file.isVisible else { throw DomainError.notFound }
        var mayRead = file.uploader == actor.user
        if let owner = file.owner {
            let provider = registry.provider(of: owner)
            mayRead = try await provider?.mayReadAttachments(of: owner, actor, in: snapshot, registry) ?? false
        }
        guard mayRead else { throw DomainError.notFound }
        return FileDownload(file, in: snapshot)
    }

    /// Opens a file of an owner that the caller has checked access to, for a reader without an account.
    package func open(_ id: AttachmentID, of owner: AttachmentOwner) async throws -> FileDownload {
        let snapshot = try await services.database.snapshot()
        guard let file = try await snapshot.attachment(id), file.isVisible, file.owner == owner else {
            throw DomainError.notFound
        }
        return FileDownload(file, in: snapshot)
    }
}

extension Setting where Value == Int {
    package static let attachmentBytes = Setting(
        "attachments.bytes",
        default: 10 << 20,
        in: 1...(32 << 20),
        summary: "The maximum size of a file that is attached to a meeting or a support message."
    )
}

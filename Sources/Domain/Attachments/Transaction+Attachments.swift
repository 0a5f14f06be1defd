import DomainAccounts
package import DomainCore
package import KVStore

extension RecordView {
    /// Returns the descriptions of files, in the given order. Deleted files are omitted.
    package func attachments(_ ids: [AttachmentID]) async throws(TransactionError) -> [AttachedFile] {
        var files: [AttachedFile] = []
        for id in ids {
            if let file = try await attachment(id), file.isVisible { files.append(file) }
        }
        return files
    }

    func attachment(_ id: AttachmentID) async throws(TransactionError) -> AttachedFile? {
        try await record(AttachedFile.self, at: AttachmentKeys.file(id))?.record
    }

    func unboundAttachments(of user: UserID) async throws(TransactionError) -> UnboundAttachments {
        try await record(UnboundAttachments.self, at: AttachmentKeys.unbound(of: user))?.record ?? UnboundAttachments()
    }
}

extension Transaction {
    /// Binds files to their owner, in the commit that stores their ids in it.
    ///
    /// - Parameters:
    ///   - current: The owner's files so far. Those that are not in `ids` are deleted.
    ///   - user: The uploader of the new files, or nil for files from ``Attachments/stage(_:)``.
    /// - Throws: `invalid`, unless each new file is the user's own and unbound.
    package func bindAttachments(
        _ ids: [AttachmentID],
        replacing current: [AttachmentID] = [],
        to owner: AttachmentOwner,
        by user: UserID?
    ) async throws {
        guard ids.count <= AttachmentLimits.perOwner else {
            throw DomainError.invalid(
                "/attachmentIds",
                "too-long",
                "must have at most \(AttachmentLimits.perOwner) files"
            )
        }
        var errors = ValidationErrorCollector()
        var added: [AttachedFile] = []
        for (index, id) in ids.enumerated() {
            if ids[..<index].contains(id) {
                errors.add("/attachmentIds/\(index)", "duplicate", "must not be listed twice")
            } else if !current.contains(id) {
                let file = try await attachment(id)
                if let file, file.uploader == user, file.state == (user == nil ? .staged : .unbound) {
                    added.append(file)
                } else {
                    let rule = "must be a file that you uploaded in the last day and have not attached yet"
                    errors.add("/attachmentIds/\(index)", "unknown-file", rule)
                }
            }
        }
        try errors.finish()
        for var file in added {
            file.owner = owner
            try await move(file, to: .bound, expiringAt: nil)
        }
        try await removeAttachments(current.filter { !ids.contains($0) })
    }

    /// Makes a user the uploader of staged files, which the same transaction then binds as theirs.
    package func assignAttachments(_ ids: [AttachmentID], to user: UserID) async throws(TransactionError) {
        for id in ids {
            guard var file = try await attachment(id), file.state == .staged, file.uploader == nil else { continue }
            file.uploader = user
            try await move(file, to: .unbound, expiringAt: file.expiresAt)
        }
    }

    /// Gives bound files another owner, in the commit that moves their ids to it.
    package func transferAttachments(_ ids: [AttachmentID], to owner: AttachmentOwner) async throws(TransactionError) {
        for id in ids {
            guard let old = try await attachment(id), old.state == .bound else { continue }
            var file = old
            file.owner = owner
            try await save(file, replacing: old)
        }
    }

    /// Hides files at once. A job deletes their content.
    package func removeAttachments(_ ids: [AttachmentID]) async throws(TransactionError) {
        for id in ids {
            guard let file = try await attachment(id), file.state != .removed else { continue }
            try await move(file, to: .removed, expiringAt: try await now())
        }
    }

    /// Stores a file in a new state, with the timer and the index entries of that state.
    func move(
        _ old: AttachedFile,
        to state: AttachedFile.State,
        expiringAt due: Instant?
    ) async throws(TransactionError) {
        var file = old
        file.state = state
        file.expiresAt = due
        try await save(file, replacing: old)
        try await updateUnbound(old, as: state)
        if state == .removed { try await releaseStorage(at: AttachmentKeys.file(file.id)) }
    }

    /// Deletes a file with its parts and index entries.
    func delete(_ file: AttachedFile) async throws(TransactionError) {
        try await remove(file)
        try await releaseStorage(at: AttachmentKeys.file(file.id))
        for index in 0..<file.partCount { delete(AttachmentKeys.part(index, of: file.id)) }
        try await updateUnbound(file, as: .removed)
    }

    private func updateUnbound(_ file: AttachedFile, as state: AttachedFile.State) async throws(TransactionError) {
        guard let user = file.uploader, state == .unbound || file.state == .unbound else { return }
        var unbound = try await unboundAttachments(of: user)
        unbound.files.removeAll { $0 == file.id }
        if state == .unbound { unbound.files.append(file.id) }
        let key = AttachmentKeys.unbound(of: user)
        if unbound.files.isEmpty { delete(key) } else { put(unbound, at: key) }
    }
}

import DomainAccounts
package import DomainCore
package import KVStore

/// Creates, corrects and deletes an organization's contacts, for its managers and owners. A *contact* is a
/// ``DonorRecord`` without a user. ``DonorLists`` lists them.
package struct DonorContacts: Sendable {
    let context: DonorContext
    let eraser: DonorEraser

    package func contact(
        _ id: DonorID,
        of organization: OrganizationID,
        for user: UserID
    ) async throws -> Stored<DonorRecord> {
        try await context.snapshot(for: user, of: organization).contact(id, of: organization)
    }

    /// - Throws: ``DomainError`` `contact-exists` or `invalid`.
    package func create(
        _ details: ContactDetails,
        in organization: OrganizationID,
        by user: UserID,
        once key: RequestKey?,
        answer: (DonorRecord) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let id: DonorID = try await context.services.ids.mint()
        return try await Requests(context.services).run(key, RequestSubject(.contact, id)) { txn in
            try await context.authorize(user, for: organization, in: txn)
            try details.validate()
            let book = try await DonorBook(of: organization, in: txn, context)
            try await book.loadCandidates(for: [details])
            guard book.contact(matching: details) == nil else { throw DomainError.contactExists }
            book.createContact(id, details, statedAt: book.now)
            try await book.save()
            return answer(try await txn.contact(id, of: organization).record)
        }
    }

    /// - Parameter version: The version that the caller has read, or nil to change whichever is current.
    /// - Throws: ``DomainError`` `contact-exists`, `precondition-failed` or `invalid`.
    package func change(
        _ id: DonorID,
        of organization: OrganizationID,
        seen version: Timestamp?,
        by user: UserID,
        _ edit: (inout ContactDetails) -> Void
    ) async throws -> Stored<DonorRecord> {
        let committed = try await context.database.transact { txn in
            try await context.authorize(user, for: organization, in: txn)
            let found = try await txn.contact(id, of: organization)
            guard version ?? found.version == found.version else { throw DomainError.stale }
            let old = found.record.details
            var details = old
            edit(&details)
            try details.validate()
            let book = try await DonorBook(of: organization, in: txn, context)
            let donor = try await book.reader.requiredDonor(id)
            if details.identity != old.identity {
                try await book.loadCandidates(for: [details])
                if let other = book.contact(matching: details), book[other]?.root != donor.id {
                    throw DomainError.contactExists
                }
            }
            book.correct(id, from: old, to: details)
            if details.identity != old.identity { book.join(id) }
            try await book.save()
            return try await txn.contact(id, of: organization)
        }
        // A transaction reads its own write with the highest version.
        return committed.value.version == .max
            ? Stored(committed.value.record, version: committed.timestamp) : committed.value
    }

    /// Erases a contact's record, but not the records that it is merged with. Its offline gifts stay, without a donor.
    /// Does nothing if the record is missing, or is that of an account or a guest.
    package func delete(_ id: DonorID, of organization: OrganizationID, by user: UserID) async throws {
        let reader = DonorReader(of: organization, in: try await context.snapshot(for: user, of: organization))
        try await reader.load([id])
        guard let record = reader.records[id], record.kind == .contact else { return }
        _ = try await context.database.transact { txn in
            txn.allowDiskReserve()
            try await context.authorize(user, for: organization, in: txn)
            try await context.services.recordActivity(
                .contactDeleted,
                by: user,
                for: organization,
                subject: id.rawValue,
                in: txn
            )
        }
        try await eraser.eraseForStaff([record])
    }
}

extension DomainError {
    static let contactExists = DomainError(
        .conflict,
        "contact-exists",
        "Another contact has this name and e-mail address."
    )
}

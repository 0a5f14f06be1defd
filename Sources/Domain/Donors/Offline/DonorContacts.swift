internal import DomainAccounts
package import DomainCore
package import KVStore

/// Creates, corrects and deletes an organization's contacts. ``DonorLists`` lists them.
package struct DonorContacts: Sendable {
    let context: DonorContext

    package func contact(
        _ id: DonorContactID,
        of organization: OrganizationID,
        for user: UserID
    ) async throws -> Stored<DonorContact> {
        try await context.snapshot(for: user, of: organization).contact(id, of: organization)
    }

    /// - Throws: ``DomainError`` `contact-exists` or `invalid`.
    package func create(
        _ details: ContactDetails,
        in organization: OrganizationID,
        by user: UserID,
        once key: RequestKey?,
        answer: (DonorContact) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try context.requireLevel()
        let contact = DonorContact(try await context.services.ids.mint(), details)
        return try await Requests(context.services).run(key, RequestSubject(.contact, contact.id)) { txn in
            try await context.authorize(user, for: organization, in: txn)
            try details.validate()
            try await claimIdentity(of: contact, organization, txn)
            txn.put(contact, at: DonorKeys.contact(contact.id, of: organization))
            try await txn.touchContactBook(of: organization)
            return answer(contact)
        }
    }

    /// - Parameter version: The version that the caller has read, or nil to change whichever is current.
    /// - Throws: ``DomainError`` `contact-exists`, `precondition-failed` or `invalid`.
    package func change(
        _ id: DonorContactID,
        of organization: OrganizationID,
        seen version: Timestamp?,
        by user: UserID,
        _ edit: (inout ContactDetails) -> Void
    ) async throws -> Stored<DonorContact> {
        let committed = try await context.database.transact { txn in
            try await context.authorize(user, for: organization, in: txn)
            let found = try await txn.contact(id, of: organization)
            guard version ?? found.version == found.version else { throw DomainError.stale }
            var contact = found.record
            edit(&contact.details)
            try contact.details.validate()
            let old = found.record.details.identity(context.secrets)
            if old != contact.details.identity(context.secrets) {
                try await claimIdentity(of: contact, organization, txn)
                txn.delete(DonorKeys.identity(old, of: organization))
            }
            txn.put(contact, at: DonorKeys.contact(id, of: organization))
            try await txn.touchContactBook(of: organization)
            return contact
        }
        return Stored(committed.value, version: committed.timestamp)
    }

    /// Deletes a contact's name and addresses. Their gifts stay, without a donor. Idempotent.
    package func delete(_ id: DonorContactID, of organization: OrganizationID, by user: UserID) async throws {
        _ = try await context.database.transact { txn in
            try await context.authorize(user, for: organization, in: txn)
            let key = DonorKeys.contact(id, of: organization)
            guard let contact = try await txn.record(DonorContact.self, at: key)?.record else { return }
            txn.delete(key)
            txn.delete(DonorKeys.identity(contact.details.identity(context.secrets), of: organization))
            try await txn.touchContactBook(of: organization)
            try await context.services.recordActivity(
                .contactDeleted,
                by: user,
                for: organization,
                subject: id.rawValue,
                in: txn
            )
        }
    }

    private func claimIdentity(
        of contact: DonorContact,
        _ organization: OrganizationID,
        _ txn: Transaction
    ) async throws {
        let key = DonorKeys.identity(contact.details.identity(context.secrets), of: organization)
        guard try await txn.get(key.bytes) == nil else {
            throw DomainError(.conflict, "contact-exists", "Another contact has this name and e-mail address.")
        }
        txn.put(DonorReference(contact.id), at: key)
    }
}

extension RecordView {
    package func contact(_ id: DonorContactID, of organization: OrganizationID) async throws -> Stored<DonorContact> {
        guard let found = try await record(DonorContact.self, at: DonorKeys.contact(id, of: organization)) else {
            throw DomainError.notFound
        }
        return found
    }
}

import DomainAccounts
package import DomainCore
import DomainDonors
import DomainTickets
import KVStore

/// A ``PendingCorrection`` with what staff need for its letter.
package struct ListedCorrection: Sendable {
    package let number: DocumentNumber
    package let status: PendingCorrection.Status
    /// Whether the document is still valid in the register.
    package let isValid: Bool
    /// The holder's present name and address, or else those on the document.
    package let recipient: ReceiptRecipient
    /// Whether every holder has an email address. For a receipt, an address that has bounced counts too.
    package let hasEmail: Bool
    /// The valid document that the holder should receive.
    package let replacement: DocumentNumber?
    fileprivate let holder: DonorID?
}

/// The operations of an organization's managers on pending corrections.
extension Receipts {
    /// Pages are short because each correction takes several reads.
    private static let maxCorrectionsPerPage = 100

    package func corrections(
        of id: OrganizationID,
        _ request: PageRequest,
        for user: UserID
    ) async throws -> Page<ListedCorrection> {
        let snapshot = try await snapshot(of: id, for: user).remembering()
        let limited = PageRequest(limit: min(request.limit, Self.maxCorrectionsPerPage), after: request.after)
        let page = try await snapshot.records(PendingCorrection.self, under: PendingCorrection.keys(of: id), limited)
        _ = try await snapshot.entries(at: page.items.map { $0.record.number.key(in: id) })
        var items: [ListedCorrection] = []
        for stored in page.items { items.append(try await snapshot.listed(stored.record, of: id)) }
        return Page(items: items, places: page.places, next: page.next)
    }

    /// Cancels or replaces a listed document if it is still valid, and notifies its holder. If the holder cannot be
    /// emailed, the document is listed again for the post. Does nothing for a document that is not listed.
    ///
    /// - Throws: `not-found`, `forbidden`, `organization-hidden`.
    package func sendCorrection(_ number: DocumentNumber, of id: OrganizationID, by user: UserID) async throws {
        let snapshot = try await snapshot(of: id, for: user).remembering()
        guard let listed = try await snapshot.listed(number, of: id) else { return }
        var update: RegisterUpdate?
        if listed.isValid, let receipt = try await snapshot.record(Receipt.self, at: number.key(in: id)),
            let target = try await snapshot.target(for: receipt.record)
        {
            update = try await RegisterUpdate([target], of: id, snapshot)
        }
        try await resolve(listed, of: id, by: user, as: .correctionSent) { txn in
            try await txn.requireNotHidden(id)
            switch number {
            case .receipt where listed.isValid: try await update?.apply(in: txn)
            case .receipt(let number): try await txn.schedule(ReceiptMail(.cancellation, number, of: id, by: user))
            case .invoice(let number): try await InvoiceMail(organization: id, number: number).schedule(in: txn)
            }
        }
    }

    /// Records that staff have notified the holder of a listed document. Does nothing for a document that is not
    /// listed.
    ///
    /// - Parameter lastPrinted: The replacement that staff have enclosed, or else the document itself. It must still be
    ///   the latest one. Nil skips this check.
    /// - Throws: `not-found`, `forbidden`, `correction-changed`, or `illegal-transition` if the document is still
    ///   valid.
    package func finishCorrection(
        _ number: DocumentNumber,
        lastPrinted: DocumentNumber?,
        of id: OrganizationID,
        by user: UserID
    ) async throws {
        guard let listed = try await snapshot(of: id, for: user).listed(number, of: id) else { return }
        if listed.isValid {
            throw DomainError(.conflict, "illegal-transition", "Document \(number) is still valid. Correct it first.")
        }
        if let lastPrinted, lastPrinted != listed.replacement ?? number {
            throw DomainError(
                .conflict,
                "correction-changed",
                "The replacement of \(number) has changed. Print it again."
            )
        }
        try await resolve(listed, of: id, by: user, as: .correctionPosted) { txn in
            guard case .receipt(let own) = number, let receipt = try await txn.receipt(own, of: id) else { return }
            var writer = try await RegisterWriter(of: id, in: txn)
            try await writer.markRecalled(receipt)
            if case .receipt(let next) = listed.replacement {
                try await writer.markDelivered(next, by: .post, to: listed.holder)
            }
        }
    }

    /// Deletes a pending correction and runs `body` in the same transaction. Does nothing if the correction has been
    /// deleted, or has another status, since it was listed.
    private func resolve(
        _ listed: ListedCorrection,
        of id: OrganizationID,
        by user: UserID,
        as action: ActivityAction,
        _ body: (Transaction) async throws -> Void
    ) async throws {
        let key = PendingCorrection.key(listed.number, of: id)
        _ = try await database.transact { txn in
            try await services.require(.manager, in: id, Actor(user: user, roles: []), txn)
            guard try await txn.record(PendingCorrection.self, at: key)?.record.status == listed.status else { return }
            txn.delete(key)
            try await body(txn)
            try await txn.recordAction(of: user, for: id)
            try await services.recordActivity(action, by: user, for: id, in: txn)
        }
    }
}

extension Snapshot {
    /// - Throws: `not-found` if there is no such document.
    fileprivate func listed(_ number: DocumentNumber, of id: OrganizationID) async throws -> ListedCorrection? {
        if let found = try await record(PendingCorrection.self, at: PendingCorrection.key(number, of: id)) {
            return try await listed(found.record, of: id)
        }
        guard try await get(number.key(in: id).bytes) != nil else { throw DomainError.notFound }
        return nil
    }

    fileprivate func listed(_ pending: PendingCorrection, of id: OrganizationID) async throws -> ListedCorrection {
        let key = pending.number.key(in: id)
        if case .invoice = pending.number {
            guard let invoice = try await record(SaleInvoice.self, at: key)?.record else { throw DomainError.notFound }
            return ListedCorrection(
                number: pending.number,
                status: pending.status,
                isValid: false,
                recipient: .init(name: invoice.billing.company ?? invoice.buyer, address: invoice.billing.address),
                hasEmail: try await buyer(of: invoice) != nil,
                replacement: try await replacement(of: invoice).map { .invoice($0.number) },
                holder: nil
            )
        }
        guard let receipt = try await record(Receipt.self, at: key)?.record else { throw DomainError.notFound }
        let all = try await holders(of: receipt)
        let holder = all.first { $0.email == nil && !$0.isLost } ?? all[0]
        let present = ReceiptRecipient(holder.donor)
        return ListedCorrection(
            number: pending.number,
            status: pending.status,
            isValid: receipt.isValid,
            recipient: present.address == nil ? receipt.recipient : present,
            hasEmail: holder.email != nil,
            replacement: try await replacement(of: receipt, for: holder).map { .receipt($0.issuedNumber) },
            holder: holder.donor?.id
        )
    }
}

extension ActivityAction {
    fileprivate static let correctionSent = ActivityAction("correction-sent", "sent the correction of a document")
    fileprivate static let correctionPosted = ActivityAction("correction-posted", "posted the correction of a document")
}

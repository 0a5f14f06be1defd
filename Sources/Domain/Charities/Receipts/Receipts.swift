package import DomainAccounts
package import DomainCore
package import DomainDonations
package import DomainDonors
import DomainEvents
import DomainNotifications
package import KVStore

/// Issues an organization's receipts and yearly statements, and corrects them when their gifts change.
///
/// Each document is a ``Receipt``. An organization's *register* keeps all of its issued documents, and numbers them in
/// a series without gaps (``ReceiptNumber`` has the exceptions). Only an anonymous gift's receipt is kept elsewhere, as
/// a ``PrivateReceipt``.
///
/// Four roles surround a document. One person has the first three, until staff merge or separate donors or move a gift:
///
/// - The *donor* is the ``Donor`` that the gift belongs to now: `Snapshot.donor(of:)`.
/// - The *addressee* is the donor that the document was issued to: `Snapshot.addressedDonor(of:)`. Copies go there:
///   `Snapshot.addressee(of:)`. ``Receipt/addressee`` is set only where the gift's own record or payer is not that
///   donor.
/// - A *holder* is anyone to whom the document was sent, and who must learn of its cancellation:
///   `Snapshot.holders(of:)`.
/// - A *proxy* is a user who holds the receipt on the donor's behalf, because the gift paid that user's promise.
///
/// An issued document's content never changes. A correction cancels it, and issues a replacement under a new number:
///
///     draft ──▶ valid ──▶ cancelled ──▶ replaced
///                 └────────────────────────▲
///
/// A gift is on at most one valid receipt, and a replacement and its predecessors cite each other (``RegisterRule``).
///
/// ``ReceiptDrafter`` or ``StatementBuilder`` drafts a document from a snapshot. ``RegisterUpdate`` compares the draft
/// with the register, and ``RegisterWriter`` writes any difference in one transaction. Jobs do this after a gift or a
/// sale changes. If a delivered document is wrong, that transaction also schedules a ``ReceiptMail``, which *recalls*
/// the document: the job emails the holders, or leaves a ``PendingCorrection`` so that staff send a letter.
///
/// The methods in this file check no permission. They return the latest document, and issue or replace it first if its
/// job has not run yet. For a gift without a donor's name, they return a draft.
///
/// One record holds an organization's number series. A job numbers the receipts in batches, so that no gift's commit
/// touches that record.
package struct Receipts: Sendable {
    let services: Services
    @Boxed var notifications: NotificationSettings
    @Boxed var quotas: Quotas

    var database: Database { services.database }

    /// Returns one receipt for each organization that a settled donation went to.
    package func receipts(ofDonation id: DonationID, by donor: UserID) async throws -> [Receipt] {
        try await receipts(ofDonation: id, by: donor, in: database.snapshot().remembering())
    }

    /// - Parameter snapshot: A recent snapshot, which may have cached the donation and its causes.
    package func receipts(ofDonation id: DonationID, by donor: UserID, in snapshot: Snapshot) async throws -> [Receipt]
    {
        guard let stored = try await snapshot.donation(id, of: donor), stored.record.status == .succeeded else {
            throw DomainError.notFound
        }
        var receipts: [Receipt] = []
        for event in try await snapshot.requiredEvents(stored.record.legs.map(\.event))
        where !receipts.contains(where: { $0.organization == event.organizationID }) {
            let draft = try await ReceiptDrafter(of: event.organizationID, snapshot).drafts(of: [stored])[0]
            if stored.record.isAnonymous {
                let committed = try await database.transact { txn in
                    try await PrivateReceipt.issue(draft, to: donor, readAt: snapshot.timestamp, in: txn)
                }
                receipts.append(committed.value)
            } else {
                receipts.append(try await register(RegisterTarget(draft), of: draft.organization, snapshot) ?? draft)
            }
        }
        return receipts
    }

    /// Returns the receipt of an offline gift. For a void gift, returns the cancelled copy.
    ///
    /// - Throws: `not-found`; `not-paid` for a void gift that has no receipt in the register.
    package func receipt(ofOfflineGift id: OfflineGiftID, of organization: OrganizationID) async throws -> Receipt {
        let snapshot = try await database.snapshot()
        guard let gift = try await snapshot.offlineGifts(withIDs: [id], of: organization)[0] else {
            throw DomainError.notFound
        }
        let target = try await ReceiptDrafter(of: organization, snapshot).targets(of: [gift])[0]
        if let issued = try await register(target, of: organization, snapshot) { return issued }
        guard let draft = target.draft, !gift.isVoid else {
            throw DomainError(.conflict, "not-paid", "A void gift has no receipt.")
        }
        return draft
    }

    /// Returns the statement of a donor record, with the gifts of the records that were merged into it.
    ///
    /// - Parameter manager: The user who asks for the statement, or nil for a job.
    /// - Throws: `not-found`, `forbidden`, `too-many-gifts`.
    package func statement(
        ofDonor id: DonorID,
        from organization: OrganizationID,
        year: Int,
        for manager: UserID?
    ) async throws -> Receipt {
        let snapshot = try await database.snapshot()
        try await require(manager, in: organization, snapshot)
        guard let donor = try await snapshot.donor(id, of: organization) else { throw DomainError.notFound }
        let builder = try await StatementBuilder(of: organization, in: snapshot)
        let (draft, _) = try await builder.draft(for: donor, year: year)
        let target = RegisterTarget(draft, of: donor, year: year)
        let issued = try await register([target], of: organization, for: manager, snapshot)[0]
        return draft.lines.isEmpty ? draft : issued ?? draft
    }

    /// Returns whether an organization's forms ask for the postmark of a payment.
    package func asksPostmark(of id: OrganizationID) async throws -> Bool {
        try await database.snapshot().receiptSettings(of: id)?.country?.countsPostmark == true
    }

    /// Returns whether an organization has yet to enter the note that its country requires on invoices.
    package func lacksInvoiceNote(_ id: OrganizationID) async throws -> Bool {
        try await database.snapshot().receiptSettings(of: id)?.lacksInvoiceNote == true
    }

    /// Records that an offline gift's receipt is attached to an email, so that its holder learns of a cancellation.
    ///
    /// - Parameter proxy: The user who receives the receipt on the donor's behalf.
    package func markMailed(_ receipt: Receipt, to proxy: UserID?) async throws {
        guard receipt.issuedAt != nil, receipt.isValid, !receipt.isMailed || proxy != nil else { return }
        let holder = try await database.snapshot().addressedDonor(of: receipt)?.mailRecord
        _ = try await database.transact { txn in
            var writer = try await RegisterWriter(of: receipt.organization, in: txn)
            try await writer.markDelivered(receipt.issuedNumber, by: nil, to: holder, through: proxy)
        }
    }

    /// Makes the register agree with a target, and returns the target's latest document, which may be cancelled.
    /// Returns nil if there is none.
    func register(_ target: RegisterTarget, of id: OrganizationID, _ snapshot: Snapshot) async throws -> Receipt? {
        try await register([target], of: id, for: nil, snapshot)[0]
    }

    /// Registers several targets in one transaction.
    ///
    /// - Parameter manager: The user who asks for the documents. The transaction checks that they still have the role.
    func register(
        _ targets: [RegisterTarget],
        of id: OrganizationID,
        for manager: UserID?,
        _ snapshot: Snapshot
    ) async throws -> [Receipt?] {
        let update = try await RegisterUpdate(targets, of: id, snapshot)
        if let found = update.unchanged { return found }
        return try await database.transact { txn in
            try await require(manager, in: id, txn)
            return try await update.apply(in: txn)
        }.value
    }

    private func require(_ manager: UserID?, in id: OrganizationID, _ view: some RecordView) async throws {
        if let manager { try await services.require(.manager, in: id, Actor(user: manager, roles: []), view) }
    }
}

extension Snapshot {
    /// Reads an organization's identity and country profile in one round trip. A personal organization has neither.
    package func identityAndCountry(
        of organization: OrganizationID?
    ) async throws -> (identity: OrganizationIdentity?, country: CountryProfile?) {
        guard let id = organization else { return (nil, nil) }
        let cached = remembering()
        _ = try await cached.entries(at: [.organization(id), OrganizationProfile.key(id), ReceiptKeys.settings(of: id)])
        return try await (cached.identity(of: id), cached.receiptSettings(of: id)?.country)
    }

    /// Adds the keys of ``identityAndCountry(of:)`` to the next round trip.
    package func expectIdentityAndCountry(of id: OrganizationID) {
        expect(OrganizationIdentity.keys(of: id) + [ReceiptKeys.settings(of: id)])
    }
}

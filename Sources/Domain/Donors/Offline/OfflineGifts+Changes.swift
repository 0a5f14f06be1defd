package import DomainCore
import DomainEvents
package import KVStore

/// Changes of gifts in the caller's transaction. ``DonorBook`` updates the totals, books, receipts and promises.
extension OfflineGifts {
    /// Checks that the user is a manager or an owner. The admin role does not count.
    /// - Throws: ``DomainError`` `forbidden` for door staff or a missing second factor, and otherwise `not-found`.
    package func authorize(_ user: UserID, for organization: OrganizationID, in view: some RecordView) async throws {
        try await context.authorize(user, for: organization, in: view)
    }

    /// Replaces a gift's payment and, if given, its cause and its donor. The caller checks permissions.
    ///
    /// - Parameter isDeposited: A deposited gift stays in the books even if it is older than their first day.
    /// - Throws: ``DomainError`` `invalid`.
    package func update(
        _ old: OfflineGift,
        to payment: OfflinePayment,
        event: EventID?,
        donor: DonorID?,
        isDeposited: Bool,
        in txn: Transaction
    ) async throws {
        let book = try await DonorBook(of: old.organization, in: txn, context)
        var gift = old
        gift.setPayment(payment, at: book.now)
        if let event, event != old.event {
            let currency = old.money.currency
            guard try await context.event(event, of: old.organization, in: txn).currency == currency else {
                let rule = "must be a cause in the gift's currency, \(currency.code)"
                throw DomainError.invalid("/eventId", "currency-mismatch", rule)
            }
            gift.event = event
        }
        if let donor, donor != old.contact {
            try await book.prepareForGift(donor)
            // The new donor has not agreed to be named in public.
            gift.contact = donor
            gift.showsName = false
        }
        if gift.date != old.date, !isDeposited {
            gift.observe(firstDay: try await txn.firstDayOfBooks(of: old.organization))
        }
        if payment.differsInReceipt(from: old.payment) || gift.contact != old.contact {
            gift.isCorrected = true
        }
        try await book.update(ids: [old.id]) { $0 = gift }
        try await book.save()
    }
}

extension DonorBook {
    /// Loads the donor that a request's `contactId` names.
    package func prepareForGift(_ id: DonorID) async throws {
        guard let donor = try await reader.donors([id])[0], donor.name != nil else {
            throw DomainError.invalid("/contactId", "unknown-contact", "must be a donor of the organization")
        }
        if donor.kind != .contact { try await prepare([donor]) }
    }
}

extension Transaction {
    /// Serializes this transaction with all changes of an organization's offline gifts. The observers of a later change
    /// then find this transaction's writes in ``DonorBookChange/snapshot``.
    package func serializeWithGifts(of organization: OrganizationID) async throws {
        try await touchContactBook(of: organization)
    }
}

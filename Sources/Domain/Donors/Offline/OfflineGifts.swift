import DomainAccounts
package import DomainCore
package import DomainEvents
import DomainNotifications
import DomainPayments
package import KVStore

/// Records and changes offline gifts, for an organization's managers and owners. See ``OfflineGift``.
package struct OfflineGifts: Sendable {
    let context: DonorContext

    package init(context: DonorContext) { self.context = context }

    package struct Draft: Sendable {
        package var event: EventID
        package var entry: OfflineGiftEntry
        /// An existing donor who gets the gift. If this is set, no contact is found or created from the entry's
        /// details.
        package var contact: DonorID?
        /// The user who gave the gift. The gift joins that user's own record for the entry's name, so erasing the user
        /// removes the name.
        package var giver: UserID?
        /// Whether the donor gets the receipt by email.
        package var sendsReceipt: Bool
        /// Whether the gift joins a deposit at once, which keeps it in the books even if it is older than their first
        /// day.
        package var isDeposited = false

        package init(event: EventID, entry: OfflineGiftEntry, contact: DonorID?, sendsReceipt: Bool) {
            self.event = event
            self.entry = entry
            self.contact = contact
            self.sendsReceipt = sendsReceipt
        }
    }

    /// - Throws: ``DomainError`` `invalid`, `balance-limit`, or for the receipt `daily-limit-reached` and
    ///   `no-mail-server`.
    package func record(
        _ draft: Draft,
        for organization: OrganizationID,
        by user: UserID,
        once key: RequestKey?,
        answer: (OfflineGift) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let id: OfflineGiftID = try await context.services.ids.mint()
        return try await Requests(context.services).run(key, RequestSubject(.offlineGift, id)) { txn in
            answer(try await record(draft, as: id, for: organization, by: user, in: txn))
        } explaining: { reason, _ in
            reason == .boundReached ? .offlineTotalLimit : nil
        }
    }

    /// Records a gift in the caller's transaction.
    package func record(
        _ draft: Draft,
        as id: OfflineGiftID,
        for organization: OrganizationID,
        by user: UserID,
        in txn: Transaction
    ) async throws -> OfflineGift {
        try await context.authorize(user, for: organization, in: txn)
        let now = try await txn.now()
        try draft.entry.validate(at: now)
        try Postmark.check(draft.entry.terms.postmarkedOn, receivedOn: draft.entry.date)
        // Money may arrive after its event was closed or cancelled.
        let event = try await context.event(draft.event, of: organization, in: txn)
        let book = try await DonorBook(of: organization, in: txn, context)
        if let id = draft.contact { try await book.prepareForGift(id) }
        var donor = draft.contact
        if let giver = draft.giver, let stated = draft.entry.donor {
            donor = try await book.reader.record(of: giver, named: stated.name)
            txn.requireNotErased(giver)
            try await book.enroll([donor].compactMap(\.self))
            if let donor, book[donor]?.isNameless == false { book[donor]?.learn(stated, at: now) }
        }
        let new = OfflineGift(
            id,
            draft.entry,
            from: donor,
            to: event.id,
            of: organization,
            in: event.currency,
            at: now
        )
        let gift = try await book.add([(new, donor == nil ? draft.entry.donor : nil)])[0]
        if draft.isDeposited { try await book.update(ids: [id]) { $0.observe(firstDay: nil) } }
        let contact = gift.contact.flatMap(book.reader.donor)
        try await book.save()
        if draft.sendsReceipt {
            guard contact?.details.email != nil else {
                throw DomainError.invalid("/sendReceipt", "no-address", "needs a donor with an e-mail address")
            }
            try await scheduleReceipt(of: gift, to: nil, by: user, in: txn)
        }
        try await conclude(.offlineGiftRecorded, gift, by: user, txn)
        return gift
    }

    /// Corrects how much of a gift is deductible. A job then replaces the gift's receipt, and cancels its yearly
    /// statement. Idempotent.
    ///
    /// - Throws: ``DomainError`` `not-found`, `invalid`, or `not-paid` for a void gift.
    package func setTerms(
        _ terms: TaxTerms,
        of id: OfflineGiftID,
        in organization: OrganizationID,
        by user: UserID
    ) async throws -> OfflineGift {
        var errors = ValidationErrorCollector()
        terms.validate(&errors)
        try errors.finish()
        return try await context.database.transact { txn in
            try await context.authorize(user, for: organization, in: txn)
            let key = DonorKeys.gift(id, of: organization)
            guard let old = try await txn.record(OfflineGift.self, at: key)?.record else { throw DomainError.notFound }
            if old.terms == terms { return old }
            try Postmark.check(terms.postmarkedOn, receivedOn: old.date)
            if old.isVoid { throw DomainError(.conflict, "not-paid", "A void gift cannot be changed.") }
            let book = try await DonorBook(of: organization, in: txn, context)
            let updated = try await book.update(ids: [id]) { gift in
                gift.terms = terms
                gift.isCorrected = true
            }
            guard let gift = updated.first else { throw DomainError.notFound }
            try await book.save()
            try await conclude(.taxTermsChanged, gift, by: user, txn)
            return gift
        }.value
    }

    package func gift(
        _ id: OfflineGiftID,
        of organization: OrganizationID,
        for user: UserID
    ) async throws -> OfflineReceipt {
        let snapshot = try await context.snapshot(for: user, of: organization)
        guard let found = try await snapshot.offlineReceipt(id, of: organization) else { throw DomainError.notFound }
        return found
    }

    /// Adds the action to the organization's activity log.
    private func conclude(
        _ action: ActivityAction,
        _ gift: OfflineGift,
        by user: UserID,
        _ txn: Transaction
    ) async throws {
        try await context.services.recordActivity(
            action,
            by: user,
            for: gift.organization,
            event: gift.event,
            subject: gift.id.rawValue,
            amount: gift.money,
            in: txn
        )
    }

    /// Schedules the email with the receipt of a gift that this transaction has recorded.
    ///
    /// - Parameter recipient: Nil sends the email to the gift's donor.
    package func scheduleReceipt(
        of gift: OfflineGift,
        to recipient: UserID?,
        by user: UserID,
        in txn: Transaction
    ) async throws {
        try context.requireMail()
        try await txn.requireNotHidden(gift.organization)
        try await context.notifications.quotas.reserveMail(
            for: user,
            otherwise: "Record the gift without a mail.",
            in: txn
        )
        try txn.schedule(
            OfflineReceiptJob(gift, for: recipient),
            at: Home(of: gift.organization),
            due: context.services.now
        )
    }
}

/// An offline gift with the names that its receipt shows.
package struct OfflineReceipt: Sendable {
    package let gift: OfflineGift
    /// Nil if the gift is anonymous or the contact is deleted.
    package let contact: Donor?
    package let event: Event
}

extension Snapshot {
    package func offlineReceipt(_ id: OfflineGiftID, of organization: OrganizationID) async throws -> OfflineReceipt? {
        guard let gift = try await record(OfflineGift.self, at: DonorKeys.gift(id, of: organization))?.record,
            let event = try await event(gift.event)
        else { return nil }
        return OfflineReceipt(
            gift: gift,
            contact: try await donors(of: [.offline(gift)], in: organization)[0],
            event: event
        )
    }
}

extension DonorContext {
    /// Returns an event that gifts may be imported to. A closed event qualifies, because cheques arrive late.
    package func eventForGifts(
        _ id: EventID,
        of organization: OrganizationID,
        in view: some RecordView
    ) async throws -> Event {
        let event = try await event(id, of: organization, in: view)
        guard event.status != .cancelled else {
            throw DomainError(.conflict, "event-closed", "The event is cancelled.")
        }
        return event
    }
}

extension ActivityAction {
    fileprivate static let taxTermsChanged = ActivityAction(
        "tax-terms-changed",
        "changed the deductible part of a gift"
    )
}

extension DomainError {
    package static let offlineTotalLimit = DomainError(
        .conflict,
        "balance-limit",
        "The event's offline total would be too large."
    )
}

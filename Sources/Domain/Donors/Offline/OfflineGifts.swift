internal import DomainAccounts
package import DomainCore
package import DomainEvents
internal import DomainNotifications
package import KVStore

/// Records and voids offline gifts.
package struct OfflineGifts: Sendable {
    let context: DonorContext

    package struct Draft: Sendable {
        package var event: EventID
        package var entry: OfflineGiftEntry
        /// An existing contact, in place of the entry's donor.
        package var contact: DonorContactID?
        /// Whether the donor gets the receipt by mail.
        package var sendsReceipt: Bool

        package init(event: EventID, entry: OfflineGiftEntry, contact: DonorContactID?, sendsReceipt: Bool) {
            self.event = event
            self.entry = entry
            self.contact = contact
            self.sendsReceipt = sendsReceipt
        }
    }

    /// - Throws: ``DomainError`` `invalid`, `event-closed` for a cancelled event, `balance-limit`, or for the receipt
    ///   `daily-limit-reached` and `no-mail-server`.
    package func record(
        _ draft: Draft,
        for organization: OrganizationID,
        by user: UserID,
        once key: RequestKey?,
        answer: (OfflineGift) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try context.requireLevel()
        let ids = try await context.services.ids.mint(2)
        let id = OfflineGiftID(ids[0])
        return try await Requests(context.services).run(key, RequestSubject(.offlineGift, id)) { txn in
            try await context.authorize(user, for: organization, in: txn)
            let now = try await txn.now()
            try draft.entry.validate(at: now)
            let event = try await context.eventForGifts(draft.event, of: organization, in: txn)
            var contact = try await contact(of: draft, newID: DonorContactID(ids[1]), organization, txn)
            let gift = OfflineGift(
                id,
                draft.entry,
                from: contact?.id,
                to: event.id,
                of: organization,
                in: event.currency,
                at: now
            )
            contact?.add(gift)
            if let contact { txn.put(contact, at: DonorKeys.contact(contact.id, of: organization)) }
            try await txn.save(gift, replacing: nil)
            try txn.addOffline(gift.money.amount, count: 1, to: event.id, ceiling: OfflineGift.maxTotal)
            if draft.sendsReceipt { try await scheduleReceipt(of: gift, to: contact, by: user, txn) }
            try await conclude(.offlineGiftRecorded, gift, by: user, txn)
            return answer(gift)
        } explaining: { reason, _ in
            reason == .boundReached ? .offlineTotalLimit : nil
        }
    }

    /// Takes a gift out of all sums. It stays in the list, marked as void. Voiding it again changes nothing.
    package func void(
        _ id: OfflineGiftID,
        of organization: OrganizationID,
        by user: UserID,
        once key: RequestKey?,
        answer: (OfflineGift) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try context.requireLevel()
        return try await Requests(context.services).run(key, RequestSubject(.voidedOfflineGift, id)) { txn in
            try await context.authorize(user, for: organization, in: txn)
            let key = DonorKeys.gift(id, of: organization)
            guard let old = try await txn.record(OfflineGift.self, at: key)?.record else { throw DomainError.notFound }
            var gift = old
            if gift.isVoid { return answer(gift) }
            gift.voidedAt = try await txn.now()
            try await txn.save(gift, replacing: old)
            if let key = gift.contact.map({ DonorKeys.contact($0, of: organization) }),
                var contact = try await txn.record(DonorContact.self, at: key)?.record
            {
                contact.remove(gift)
                txn.put(contact, at: key)
            }
            try txn.addOffline(-gift.money.amount, count: -1, to: gift.event)
            try await conclude(.offlineGiftVoided, gift, by: user, txn)
            return answer(gift)
        }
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

    private func conclude(
        _ action: ActivityAction,
        _ gift: OfflineGift,
        by user: UserID,
        _ txn: Transaction
    ) async throws {
        try await txn.touchContactBook(of: gift.organization)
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

    /// Returns the draft's contact. A known one takes over a new postal address and a new consent.
    private func contact(
        of draft: Draft,
        newID: DonorContactID,
        _ organization: OrganizationID,
        _ txn: Transaction
    ) async throws -> DonorContact? {
        if let id = draft.contact {
            guard let found = try await txn.record(DonorContact.self, at: DonorKeys.contact(id, of: organization))
            else {
                throw DomainError.invalid("/contactId", "unknown-contact", "must be a contact of the organization")
            }
            return found.record
        }
        guard let details = draft.entry.donor else { return nil }
        let key = DonorKeys.identity(details.identity(context.secrets), of: organization)
        guard let known = try await txn.record(DonorReference.self, at: key)?.record else {
            txn.put(DonorReference(newID), at: key)
            return DonorContact(newID, details)
        }
        var contact = try await txn.contact(DonorContactID(known.id), of: organization).record
        contact.details.address = details.address ?? contact.details.address
        contact.details.allowsContact = details.allowsContact || contact.details.allowsContact
        return contact
    }

    private func scheduleReceipt(
        of gift: OfflineGift,
        to contact: DonorContact?,
        by user: UserID,
        _ txn: Transaction
    ) async throws {
        guard contact?.details.email != nil else {
            throw DomainError.invalid("/sendReceipt", "no-address", "needs a donor with an e-mail address")
        }
        try context.requireMail()
        try await txn.requireNotHidden(gift.organization)
        try await context.notifications.quotas.reserveMail(
            for: user,
            otherwise: "Record the gift without a mail.",
            in: txn
        )
        try txn.schedule(OfflineReceiptJob(gift), at: Home(of: gift.organization), due: context.services.now)
    }
}

/// An offline gift with the names that its receipt shows.
package struct OfflineReceipt: Sendable {
    package let gift: OfflineGift
    /// Nil if the gift is anonymous or the contact is deleted.
    package let contact: DonorContact?
    package let event: Event
}

extension Snapshot {
    package func offlineReceipt(_ id: OfflineGiftID, of organization: OrganizationID) async throws -> OfflineReceipt? {
        guard let gift = try await record(OfflineGift.self, at: DonorKeys.gift(id, of: organization))?.record,
            let event = try await event(gift.event)
        else { return nil }
        return OfflineReceipt(gift: gift, contact: try await contacts(of: [gift])[0], event: event)
    }

    /// Returns a page of an organization's contacts, newest first.
    package func contacts(of organization: OrganizationID, _ page: PageRequest) async throws -> Page<DonorContact> {
        let found: Page<Stored<DonorContact>> = try await records(under: DonorKeys.contacts(of: organization), page)
        return Page(items: found.items.map(\.record), places: found.places, next: found.next)
    }

    /// Returns a page of a contact's gifts that are not void, latest date first.
    package func offlineGifts(
        from contact: DonorContactID,
        of organization: OrganizationID,
        _ page: PageRequest
    ) async throws -> Page<OfflineGift> {
        try await self.page(OfflineGift.byContact, under: DonorKeys.gifts(from: contact, of: organization), page).map(
            \.record
        )
    }

    func offlineGifts(
        _ listed: Page<EntryPage.Entry>,
        of organization: OrganizationID
    ) async throws -> Page<OfflineGift> {
        let keys = try listed.items.map { DonorKeys.gift(try DonorKeys.listed($0.key).gift, of: organization) }
        let gifts: [Stored<OfflineGift>] = try await records(at: keys)
        return Page(items: gifts.map(\.record), places: listed.places, next: listed.next)
    }

    /// Returns the contact of each gift.
    func contacts(of gifts: [OfflineGift]) async throws -> [DonorContact?] {
        let keys = gifts.compactMap { gift in gift.contact.map { DonorKeys.contact($0, of: gift.organization) } }
        var found = try await optionalRecords(DonorContact.self, at: keys)[...]
        return gifts.map { $0.contact == nil ? nil : found.removeFirst() }
    }
}

extension Transaction {

    func addOffline(_ amount: Int64, count: Int, to event: EventID, ceiling: Int64? = nil) throws {
        guard count != 0 else { return }
        try add(amount, to: EventKeys.offlineAmount(event).bytes, ceiling: ceiling)
        try add(Int64(count), to: EventKeys.offlineCount(event).bytes)
    }
}

extension DonorContext {
    /// Returns an event that may get offline gifts. A closed one may, because cheques arrive late.
    func eventForGifts(_ id: EventID, of organization: OrganizationID, in view: some RecordView) async throws -> Event {
        let event = try await event(id, of: organization, in: view)
        guard event.status != .cancelled else {
            throw DomainError(.conflict, "event-closed", "The event is cancelled.")
        }
        return event
    }
}

extension DomainError {
    static let offlineTotalLimit = DomainError(
        .conflict,
        "balance-limit",
        "The event's offline total would be too large."
    )
}

import DomainAccounts
package import DomainCore
import DomainDonations
package import DomainDonors
import DomainEvents
import DomainNotifications
import DomainTickets
import KVStore

/// The operations of an organization's managers on the register. The admin role gives no access, as with donor records.
extension Receipts {
    private static let maxSearchScans = 20

    /// Returns a page of the register: first the serial numbers, highest first, and then the documents numbered by a
    /// gift's id.
    package func list(of id: OrganizationID, _ page: PageRequest, for user: UserID) async throws -> Page<Receipt> {
        try await snapshot(of: id, for: user).records(under: ReceiptKeys.register(of: id), page).map(\.record)
    }

    /// Returns the documents whose recipient's name matches. The names are not indexed, so each call scans a part of
    /// the register. A page may be short or empty and still have a next page.
    package func list(
        of id: OrganizationID,
        issuedTo name: TextSearch,
        _ page: PageRequest,
        for user: UserID
    ) async throws -> Page<Receipt> {
        let snapshot = try await snapshot(of: id, for: user)
        var items = [Receipt]()
        var places = [[UInt8]]()
        var after = page.after
        for _ in 0..<Self.maxSearchScans {
            let part = try await snapshot.records(
                Receipt.self,
                under: ReceiptKeys.register(of: id),
                PageRequest(limit: 500, after: after)
            )
            for (stored, place) in zip(part.items, part.places) where name.matches(stored.record.recipient.name) {
                if items.count == page.limit { return Page(items: items, places: places, next: places.last) }
                items.append(stored.record)
                places.append(place)
            }
            after = part.next
            if after == nil { break }
        }
        return Page(items: items, places: places, next: after)
    }

    package func receipt(_ number: ReceiptNumber, of id: OrganizationID, for user: UserID) async throws -> Receipt {
        guard let found = try await snapshot(of: id, for: user).receipt(number, of: id) else {
            throw DomainError.notFound
        }
        return found
    }

    /// Returns the latest receipt of a gift, by the id of its transaction or offline gift.
    ///
    /// - Throws: `not-found`, also for an anonymous gift; `not-paid`.
    package func receipt(ofGift gift: UInt64, of id: OrganizationID, for user: UserID) async throws -> Receipt {
        let reader = try await GiftReader(of: id, in: snapshot(of: id, for: user), details: [])
        guard let gift = try await reader.gift(gift), !gift.isAnonymous else { throw DomainError.notFound }
        let found: Receipt? =
            if let donation = gift.donation, let payer = gift.payer {
                try await receipts(ofDonation: donation, by: payer).first { $0.organization == id }
            } else {
                try await receipt(ofOfflineGift: OfflineGiftID(gift.id), of: id)
            }
        guard let found, found.issuedAt != nil else { throw DomainError.notFound }
        return found
    }

    /// Returns the receipts of a split donation for the organizations in which the user is a manager or an owner.
    ///
    /// - Throws: `not-found` if there is none.
    package func managed(among receipts: [Receipt], by user: UserID) async throws -> [Receipt] {
        let snapshot = try await database.snapshot()
        var own: [Receipt] = []
        for receipt in receipts
        where try await Organizations(services).mayOrganize(user, for: receipt.organization, in: snapshot) {
            own.append(receipt)
        }
        if own.isEmpty { throw DomainError.notFound }
        return own
    }

    /// Returns the donor that a document's gift belongs to now. Checks no permission.
    package func donor(of receipt: Receipt) async throws -> Donor? { try await database.snapshot().donor(of: receipt) }

    /// Returns the email address to which a copy would go, or nil if there is none. Checks no permission.
    package func deliveryAddress(of receipt: Receipt) async throws -> String? {
        try await database.snapshot().addressee(of: receipt).email
    }

    /// Returns a function that pages through the receipts in one snapshot. It omits statements.
    ///
    /// - Parameter last: If set, only the serial numbers above it are returned.
    package func export(
        of id: OrganizationID,
        after last: UInt64?,
        for user: UserID
    ) async throws -> @Sendable ([UInt8]?) async throws -> Page<Receipt> {
        let snapshot = try await snapshot(of: id, for: user)
        try await services.recordSensitive(.receiptsExported, by: user, for: id)
        return { cursor in
            let page: Page<Stored<Receipt>> =
                try await snapshot.records(under: ReceiptKeys.register(of: id), PageRequest(limit: 100, after: cursor))
            let selected = page.items.map(\.record).prefix { receipt in
                last.map { receipt.issuedNumber.parts.revision == 0 && receipt.issuedNumber.parts.value > $0 } ?? true
            }
            let kept = selected.indices.filter { selected[$0].kind != .statement }
            let next = selected.count == page.items.count ? page.next : nil
            return Page(items: kept.map { selected[$0] }, places: kept.map { page.places[$0] }, next: next)
        }
    }

    // MARK: Corrections

    package struct Correction: Sendable {
        package let recipient: ReceiptRecipient
        /// Whether staff state that an imported gift has no tax receipt from elsewhere.
        package let certifiesImport: Bool

        package init(_ recipient: ReceiptRecipient, certifiesImport: Bool) {
            self.recipient = recipient
            self.certifiesImport = certifiesImport
        }
    }

    /// Replaces a document by one with the corrected recipient, and with the current details of the organization and
    /// its causes. If nothing differs, the document is kept. A replacement has a new number, and a job notifies the
    /// holders of the old document.
    ///
    /// - Throws: `not-found`, `forbidden`, `receipt-cancelled`.
    package func replace(
        _ number: ReceiptNumber,
        of id: OrganizationID,
        with correction: Correction,
        by user: UserID,
        once key: RequestKey?,
        answer: (Receipt) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let known = try await receipt(number, of: id, for: user)
        let snapshot = try await database.snapshot()
        let drafter = try await ReceiptDrafter(of: id, snapshot)
        let events = try await snapshot.statementEvents(known.lines.map(\.event))
        let holder = try await snapshot.addressedDonor(of: known)?.id
        let donor = try await snapshot.donor(of: known)?.id
        return try await Requests(services).run(key, .init(.organizationChange, id)) { txn in
            let old = try await validReceipt(number, of: id, for: user, txn)
            var draft = drafter.renewed(old, to: correction.recipient)
            let isMerged = old.kind == .offlineGift && old.donor != donor
            if holder != donor || isMerged, draft.recipient != old.recipient { draft.addressee = donor }
            if correction.certifiesImport { draft.mayBeCertifiedElsewhere = false }
            for (index, line) in old.lines.enumerated() {
                draft.lines[index].cause = events[line.event]?.details.name ?? line.cause
            }
            draft.applyProfile()
            if draft == old { return answer(old) }
            draft.isCorrected = draft.language != nil
            try draft.checkSize()
            var writer = try await RegisterWriter(of: id, by: user, in: txn)
            try await services.recordActivity(.receiptReplaced, by: user, for: id, in: txn)
            return answer(try await writer.issue(draft, replacing: [old]))
        }
    }

    /// Emails a document to the address of its addressee.
    ///
    /// - Throws: `not-found`, `forbidden`, `receipt-cancelled`, `no-delivery-address`, `no-mail-server`,
    ///   `organization-hidden`, `daily-limit-reached`.
    package func resend(
        _ number: ReceiptNumber,
        of id: OrganizationID,
        by user: UserID,
        once key: RequestKey?,
        answer: (Receipt) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let delivery = try await deliveryAddress(of: receipt(number, of: id, for: user))
        return try await Requests(services).run(key, .init(.organizationChange, id)) { txn in
            let receipt = try await validReceipt(number, of: id, for: user, txn)
            try await txn.requireNotHidden(id)
            guard notifications.hasMail else {
                throw DomainError(.conflict, "no-mail-server", "This site has no mail server.")
            }
            guard delivery != nil else {
                throw DomainError(.conflict, "no-delivery-address", "The donor has no e-mail address.")
            }
            try await notifications.quotas.reserveMail(for: user, otherwise: "Download the PDF instead.", in: txn)
            try await txn.schedule(ReceiptMail(.copy, number, of: id, by: user))
            try await services.recordActivity(.receiptResent, by: user, for: id, in: txn)
            return answer(receipt)
        }
    }

    // MARK: Settings

    package func settings(of id: OrganizationID, for user: UserID) async throws -> ReceiptSettings {
        try await snapshot(of: id, for: user).receiptSettings(of: id) ?? ReceiptSettings()
    }

    /// Saves the settings for the receipts that are issued from now on. Requires an owner. Replacing or clearing the
    /// signatory removes the signature. If the country requires an invoice note, a job also replaces the issued
    /// invoices that lack it (``InvoiceReview``).
    ///
    /// - Throws: `invalid` if something that the country profile requires is missing.
    @discardableResult
    package func save(_ new: ReceiptSettings, of id: OrganizationID, by user: UserID) async throws -> ReceiptSettings {
        let identity = try await database.snapshot().identity(of: id)
        let issuer = Letterhead(identity)
        return try await database.transact { txn in
            try await services.requireOwner(of: id, Actor(user: user, roles: []), txn)
            var settings = new
            var errors = ValidationErrorCollector()
            let old = try await txn.receiptSettings(of: id)
            if let old {
                let signatories = [old, new].map { $0.values[.signatory]?.searchWords }
                if signatories[0] ?? signatories[1] == signatories[1] { settings.signature = old.signature }
            }
            if let date = new.exemptionDate, let today = identity?.day(at: try await txn.now()), date > today {
                errors.add("/exemptionDate", "out-of-range", "must not be in the future")
            }
            for name in settings.country?.missingFields(of: issuer, settings) ?? [] {
                let ofProfile = "needs a postal address and a charity or tax number in the organization's profile"
                errors.add("/" + name, "required", name == "country" ? ofProfile : "is required in this country")
            }
            try errors.finish()
            // A form may send the same details back with other line breaks.
            let details = [old, new].map { $0?.values[.bankDetails]?.filter { !$0.isWhitespace } ?? "" }
            if details[0] != details[1] {
                try await services.recordSensitive(.bankDetailsChanged, by: user, for: id, in: txn)
            }
            txn.put(settings, at: ReceiptKeys.settings(of: id))
            try await services.recordActivity(.receiptSettingsChanged, by: user, for: id, in: txn)
            if new.country?.needsInvoiceNote == true, !new.lacksInvoiceNote {
                try await InvoiceReview.schedule(for: id, event: nil, in: txn)
            }
            return settings
        }.value
    }

    /// Returns a snapshot, after checking that the user is a manager or an owner.
    func snapshot(of id: OrganizationID, for user: UserID) async throws -> Snapshot {
        let snapshot = try await database.snapshot()
        try await services.require(.manager, in: id, Actor(user: user, roles: []), snapshot)
        return snapshot
    }

    private func validReceipt(
        _ number: ReceiptNumber,
        of id: OrganizationID,
        for user: UserID,
        _ txn: Transaction
    ) async throws -> Receipt {
        try await services.require(.manager, in: id, Actor(user: user, roles: []), txn)
        try await txn.recordAction(of: user, for: id)
        guard let receipt = try await txn.receipt(number, of: id), receipt.isValid else {
            throw DomainError(.conflict, "receipt-cancelled", "Document \(number) is cancelled.")
        }
        return receipt
    }
}

extension ActivityAction {
    fileprivate static let receiptReplaced = ActivityAction("receipt-replaced", "replaced a receipt")
    fileprivate static let receiptResent = ActivityAction("receipt-resent", "mailed a receipt")
    fileprivate static let receiptSettingsChanged =
        ActivityAction("receipt-settings-changed", "changed the settings for receipts")
}

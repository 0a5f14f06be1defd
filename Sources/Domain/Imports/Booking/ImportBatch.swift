import DomainCore
import DomainDonors
import DomainTickets
import KVStore

/// The writes of one commit: a batch of an import or of its undo, or staff's change of one line's decision.
struct ImportBatch {
    /// Staff have changed a gift, a sale or a line's movement since the batch was planned. The job then plans the batch again.
    struct Overtaken: Error {}

    /// The import with its figures and position after this batch.
    var upload: GiftImport
    var added: [(gift: OfflineGift, donor: ContactDetails?)] = []
    var changed: [OfflineGiftID: (old: OfflineGift, new: OfflineGift)] = [:]
    var removed: [OfflineGiftID] = []
    /// Gifts that are booked already, with what the file now says about their donors.
    var restated: [(gift: OfflineGift, donor: ContactDetails)] = []
    /// The rows to store. A row without a booked copy is deleted.
    var rows: [DonorDigest: ImportedRow] = [:]
    /// The changes that the batch makes or, during an undo, reverses.
    var changes: [ImportChange] = []
    var decisions: [LineDecision] = []
    var removedDecisions: [LineDecision] = []
    /// A batch has these for at most one line, because they change records in other partitions.
    var payment: LinePayment?
    var removedSales: [ReservationID] = []
    /// The line whose deposit, bounce, refund or payment of Gift Aid is taken back.
    var reversed: LineDecision?
    /// A gift whose line staff have assigned to another donor.
    var reassigned: (gift: OfflineGiftID, donor: DonorChoice)?
    /// The gifts that an undo passes to another import.
    var heirs: [OfflineGiftID: GiftImportID] = [:]
    /// The contacts that stay even if they lose their last gift.
    var keptDonors: Set<DonorID> = []

    /// Deletes a gift, and lets later imports book its row again. ``rows`` must have that row.
    mutating func remove(_ gift: OfflineGift) {
        removed.append(gift.id)
        if let digest = gift.row { rows[digest]?.booked -= 1 }
    }

    /// Writes everything except the import itself, and returns the import as it is to be stored.
    func write(in txn: Transaction, _ context: DonorContext) async throws -> GiftImport {
        let book = try await DonorBook(of: upload.organization, in: txn, context)
        try await book.update(ids: changed.keys.sorted()) { gift in
            guard let (old, new) = changed[gift.id] else { return }
            guard gift.payment == old.payment else { throw Overtaken() }
            gift.row = new.row
            gift.refunds = new.refunds
            gift.voidedAt = new.voidedAt
            gift.setAmount(new.money.amount)
        }
        try await passOnGifts(in: book)
        try await book.remove(ids: removed, keeping: keptDonors)
        let gifts = try await book.add(added) + reassign(in: book, context)
        try await book.reader.load(restated.compactMap(\.gift.contact) + changes.flatMap(\.donors))
        for (gift, donor) in restated {
            // Staff may have moved the gift to somebody else.
            guard let id = gift.contact, book[id]?.kind == .contact, book[id]?.details.identity == donor.identity else {
                continue
            }
            book[id]?.learn(donor, at: gift.date.utcMidnight)
        }
        var upload = upload
        if upload.status == .undoing {
            for id in changes.flatMap(\.donors) { book[id]?.forget(upload.id) }
            for change in changes { txn.delete(change.key(in: upload)) }
            upload.changeCount -= changes.count
        } else if upload.isPlanned, upload.status == .running {
            let all = changes + rememberDonors(of: gifts + restated.map(\.gift), in: book)
            for change in all { txn.put(change, at: change.key(in: upload)) }
            upload.changeCount += all.count
        }
        for id in removedSales { try await removeSale(id, in: txn, context) }
        try await reverseParts(in: txn, book.reader.snapshot, context)
        try await writeDecisions(for: &upload, added: gifts, in: book, context)
        try await book.save()
        for (digest, row) in rows.sorted(by: { $0.key.bytes.lexicographicallyPrecedes($1.key.bytes) }) {
            let key = ImportKeys.row(digest, of: upload.organization)
            if row.booked > 0 { txn.put(row, at: key) } else { txn.delete(key) }
        }
        return upload
    }

    private func passOnGifts(in book: DonorBook) async throws {
        if heirs.isEmpty { return }
        for gift in try await book.update(ids: heirs.keys.sorted(), { $0.importID = heirs[$0.id] }) {
            if let id = gift.contact, book[id]?.importID == upload.id { book[id]?.importID = gift.importID }
        }
    }

    private func reassign(in book: DonorBook, _ context: DonorContext) async throws -> [OfflineGift] {
        guard let (gift, donor) = reassigned else { return [] }
        let id: DonorID = if let known = donor.id { known } else { try await context.services.ids.mint() }
        try await book.reader.load([id])
        if let name = donor.name { book.createContact(id, ContactDetails(name: name), statedAt: book.now) }
        return try await book.update(ids: [gift]) {
            $0.contact = id
            $0.showsName = false
        }
    }

    private func reverseParts(in txn: Transaction, _ snapshot: Snapshot, _ context: DonorContext) async throws {
        guard let line = reversed, let user = upload.actor, let keeper = context.bankKeeper else { return }
        let clerk = BankClerk(line, by: user, context)
        for movement in try await snapshot.movements(of: line) {
            guard try await keeper.reverse(movement, clerk, in: txn) else { throw Overtaken() }
        }
    }

    private func removeSale(_ id: ReservationID, in txn: Transaction, _ context: DonorContext) async throws {
        guard let user = upload.actor,
            let sale = try await txn.record(OfflineSale.self, at: OfflineSale.key(id, of: upload.organization))?.record
        else { return }
        var payment = sale.payment
        guard payment.refunds.isEmpty, !payment.isVoid else { throw Overtaken() }
        payment.status = .removed
        try await context.orders.update(sale, to: payment, by: user, in: txn)
    }

    private func writeDecisions(
        for upload: inout GiftImport,
        added: [OfflineGift],
        in book: DonorBook,
        _ context: DonorContext
    ) async throws {
        for decision in removedDecisions { try await book.txn.remove(decision) }
        var all = decisions
        if let paid = try await payment?.write(for: upload, in: book, context) {
            all.append(paid)
            upload.payments += 1
        } else if payment != nil {
            upload.unpaid += 1
        }
        if all.isEmpty { return }
        upload.hasDecisions = true
        let keys = all.map { DecisionKeys.decision($0.id, of: $0.organization) }
        for (new, old) in zip(all, try await book.reader.snapshot.optionalRecords(LineDecision.self, at: keys)) {
            var decision = new
            // The batch may have been planned before an erasure. Only a new upload restores an erased text, and only
            // for a line that staff have yet to decide.
            let restoresText = new.kind == .open && upload.status == .running
            if old?.text == .erased, new.text != nil, !restoresText { decision.text = .erased }
            if let gift = added.first(where: { $0.id == new.gift }) { decision.donor = gift.contact }
            try await book.txn.save(decision, replacing: old)
        }
    }

    /// Saves the earlier details of the known donors that this batch has changed, so that an undo can restore them.
    private func rememberDonors(of gifts: [OfflineGift], in book: DonorBook) -> [ImportChange] {
        var change = ImportChange(line: upload.position.line)
        for id in Set(gifts.compactMap(\.contact)).sorted() {
            guard let old = book.reader.stored[id], old.importID != upload.id, book[id]?.details != old.details else {
                continue
            }
            if book[id]?.remember(old, before: upload.id) == true { change.donors.append(id) }
        }
        return change.donors.isEmpty ? [] : [change]
    }
}

internal import DomainCore
internal import KVStore

/// The writes of one commit of an import.
struct ImportBatch {
    /// Staff have changed a gift since the batch was planned.
    struct Overtaken: Error {}

    var upload: GiftImport
    var added: [(gift: OfflineGift, donor: ContactDetails?)] = []
    var changed: [OfflineGiftID: (old: OfflineGift, new: OfflineGift)] = [:]
    var removed: [OfflineGiftID] = []
    /// Gifts that are booked already, with what the file now says about their donors.
    var restated: [(gift: OfflineGift, donor: ContactDetails)] = []
    /// One without a booked copy is deleted.
    var rows: [DonorDigest: ImportedRow] = [:]
    /// The changes that it makes or, while the import is being undone, reverses.
    var changes: [ImportChange] = []

    /// Returns the import as it is to be stored.
    func write(in txn: Transaction, _ context: DonorContext) async throws -> GiftImport {
        let book = try await DonorBook(of: upload.organization, in: txn, context)
        try await book.update(ids: changed.keys.sorted()) { gift in
            guard let (old, new) = changed[gift.id] else { return }
            guard gift.refunds == old.refunds, gift.voidedAt == old.voidedAt else { throw Overtaken() }
            (gift.row, gift.refunds, gift.voidedAt) = (new.row, new.refunds, new.voidedAt)
        }
        try await book.remove(ids: removed)
        let gifts = try await book.add(added)
        try await book.reader.load(restated.compactMap(\.gift.contact) + changes.flatMap(\.donors))
        for (gift, donor) in restated where book.storesRecords {
            // Staff may have moved the gift to somebody else.
            guard let id = gift.contact, book[id]?.kind == .contact, book[id]?.details.identity == donor.identity else {
                continue
            }
            book[id]?.learn(donor, at: Instant(milliseconds: UInt64(gift.date.daysSince1970) * 86_400_000))
        }
        var upload = upload
        if upload.status == .undoing {
            for id in changes.flatMap(\.donors) { book[id]?.forget(upload.id) }
            for change in changes { txn.delete(change.key(in: upload)) }
            upload.changeCount -= changes.count
        } else if upload.isPlanned {
            let all = changes + rememberDonors(of: gifts + restated.map(\.gift), in: book)
            for change in all { txn.put(change, at: change.key(in: upload)) }
            upload.changeCount += all.count
        }
        try await book.save()
        for (digest, row) in rows.sorted(by: { $0.key.bytes.lexicographicallyPrecedes($1.key.bytes) }) {
            let key = DonorKeys.row(digest, of: upload.organization)
            if row.booked > 0 { txn.put(row, at: key) } else { txn.delete(key) }
        }
        return upload
    }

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

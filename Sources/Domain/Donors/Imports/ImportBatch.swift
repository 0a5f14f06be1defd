internal import DomainCore
internal import KVStore

/// The writes of one commit of an import.
struct ImportBatch {
    var upload: GiftImport
    var added: [(gift: OfflineGift, donor: ContactDetails?)] = []
    var changed: [OfflineGiftID: OfflineGift] = [:]
    var removed: [OfflineGiftID] = []
    /// Gifts that are booked already, with what the file now says about their donors.
    var restated: [(gift: OfflineGift, donor: ContactDetails)] = []
    /// One without a booked copy is deleted.
    var rows: [DonorDigest: ImportedRow] = [:]

    func write(in txn: Transaction, _ context: DonorContext) async throws {
        let book = try await DonorBook(of: upload.organization, in: txn, context)
        try await book.update(ids: changed.keys.sorted()) { gift in
            guard let planned = changed[gift.id] else { return }
            gift.row = planned.row
            if !gift.isVoid { (gift.refunds, gift.voidedAt) = (planned.refunds, planned.voidedAt) }
        }
        try await book.remove(ids: removed)
        try await book.add(added)
        try await book.reader.load(restated.compactMap(\.gift.contact))
        for (gift, donor) in restated where book.storesRecords {
            // Staff may have moved the gift to somebody else.
            guard let id = gift.contact, book[id]?.kind == .contact, book[id]?.details.identity == donor.identity else {
                continue
            }
            book[id]?.learn(donor, at: Instant(milliseconds: UInt64(gift.date.daysSince1970) * 86_400_000))
        }
        try await book.save()
        for (digest, row) in rows.sorted(by: { $0.key.bytes.lexicographicallyPrecedes($1.key.bytes) }) {
            let key = DonorKeys.row(digest, of: upload.organization)
            if row.booked > 0 { txn.put(row, at: key) } else { txn.delete(key) }
        }
    }
}

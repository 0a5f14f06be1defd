internal import DomainCore
internal import KVStore

extension GiftImports {
    /// A gift, its contact and their index entries, usually.
    private static let operationsPerRemoval = 25

    /// Plans deleting the import's gifts among one page of its event's offline gifts.
    func planUndo(_ upload: GiftImport, operations: Int, _ snapshot: Snapshot) async throws -> ImportBatch {
        let listed = try await snapshot.page(
            OfflineGift.byEvent,
            under: DonorKeys.gifts(to: upload.event, of: upload.organization),
            PageRequest(limit: Self.batchRows, after: upload.undoCursor)
        )
        let own = listed.items.indices.filter { listed.items[$0].record.importID == upload.id }
        let taken = own.prefix(max(1, operations / Self.operationsPerRemoval))
        let gifts = taken.map { listed.items[$0].record }
        var batch = ImportBatch(upload: upload, removed: gifts.map(\.id))
        try await releaseRows(of: gifts, &batch, snapshot)
        batch.upload.undoCursor = taken.count < own.count ? taken.last.map { listed.places[$0] } : listed.next
        // Later imports may have replaced or refunded its gifts, so these figures only show the progress.
        batch.upload.booked = max(0, upload.booked - gifts.count)
        batch.upload.bookedSum = max(0, gifts.reduce(upload.bookedSum) { $0 - $1.money.amount + $1.refunded })
        if batch.upload.undoCursor == nil {
            (batch.upload.status, batch.upload.booked, batch.upload.bookedSum) = (.undone, 0, 0)
        }
        return batch
    }

    /// Lets later imports book these rows again.
    private func releaseRows(of gifts: [OfflineGift], _ batch: inout ImportBatch, _ snapshot: Snapshot) async throws {
        let digests = gifts.compactMap(\.row)
        let keys = digests.map { DonorKeys.row($0, of: batch.upload.organization) }
        for case (let digest, let stored?) in zip(
            digests,
            try await snapshot.optionalRecords(ImportedRow.self, at: keys)
        ) {
            batch.rows[digest, default: stored].booked -= 1
        }
    }
}

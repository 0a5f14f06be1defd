internal import DomainCore
internal import KVStore

extension GiftImports {
    /// Plans deleting the import's gifts among one page of its event's offline gifts.
    func planUndo(_ upload: GiftImport, _ snapshot: Snapshot) async throws -> Batch {
        let organization = upload.organization
        let listed = try await snapshot.page(
            OfflineGift.byEvent,
            under: DonorKeys.gifts(to: upload.event, of: organization),
            PageRequest(limit: Self.batchRows, after: upload.undoCursor)
        )
        let gifts = listed.items.map(\.record).filter { $0.importID == upload.id }
        var batch = Batch(upload: upload, undoneGifts: gifts)
        for gift in gifts {
            batch.upload.booked -= 1
            batch.upload.bookedSum -= gift.money.amount
            guard !gift.isVoid else { continue }
            batch.amount -= gift.money.amount
            batch.count -= 1
        }
        try await releaseRows(of: gifts, &batch, snapshot)
        try await releaseContacts(of: gifts, &batch, snapshot)
        batch.upload.undoCursor = listed.next
        if listed.next == nil || batch.upload.booked == 0 {
            (batch.upload.status, batch.upload.undoCursor) = (.undone, nil)
        }
        return batch
    }

    /// Lets later imports book these rows again.
    private func releaseRows(of gifts: [OfflineGift], _ batch: inout Batch, _ snapshot: Snapshot) async throws {
        let keys = gifts.compactMap { gift in gift.row.map { DonorKeys.row($0, of: gift.organization) } }
        var counts = Dictionary(keys.map { ($0, 1) }, uniquingKeysWith: +)
        for (key, stored) in zip(keys, try await snapshot.optionalRecords(ImportedRow.self, at: keys)) {
            guard var row = stored, let count = counts.removeValue(forKey: key) else { continue }
            row.booked -= count
            if row.booked > 0 { batch.puts.append((key, row)) } else { batch.deletions.append(key) }
        }
    }

    private func releaseContacts(of gifts: [OfflineGift], _ batch: inout Batch, _ snapshot: Snapshot) async throws {
        let organization = batch.upload.organization
        var contacts: [DonorContactID: DonorContact] = [:]
        for (gift, stored) in zip(gifts, try await snapshot.contacts(of: gifts)) {
            guard var contact = stored.map({ contacts[$0.id] ?? $0 }) else { continue }
            if !gift.isVoid { contact.remove(gift) }
            contacts[contact.id] = contact
        }
        for contact in contacts.values.sorted(by: { $0.id < $1.id }) {
            let key = DonorKeys.contact(contact.id, of: organization)
            if contact.giftCount == 0, contact.importID == batch.upload.id {
                batch.deletions += [
                    key, DonorKeys.identity(contact.details.identity(context.secrets), of: organization),
                ]
            } else {
                batch.puts.append((key, contact))
            }
        }
    }
}

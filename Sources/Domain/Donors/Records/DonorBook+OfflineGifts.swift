import DomainCore
import KVStore

extension DonorBook {
    /// Estimates a transaction's store operations for adding a gift from a new donor. A change of a known donor can
    /// take more.
    package static func operations(for gift: OfflineGift, from donor: ContactDetails?) -> Int {
        // The gift, its lists, and the observers' rows.
        let base = 6 + gift.wordCount
        guard let donor else { return base }
        let record = DonorRecord(DonorID(1), donor, of: gift.organization, user: nil, at: gift.recordedAt)
        return base + 2 + DonorTrait.allCases.count + record.wordCount
    }

    /// Adds gifts, and finds or creates the contact of each that has a `donor`.
    @discardableResult
    package func add(_ entries: [(gift: OfflineGift, donor: ContactDetails?)]) async throws -> [OfflineGift] {
        let named = entries.compactMap(\.donor)
        try await loadCandidates(for: named)
        try await reader.load(entries.compactMap(\.gift.contact))
        var ids = (named.isEmpty ? [] : try await context?.services.ids.mint(named.count) ?? []).sorted()[...]
        let firstDay = try await txn.firstDayOfBooks(of: organization)
        return entries.map { entry in
            var gift = entry.gift
            gift.observe(firstDay: firstDay)
            if let details = entry.donor {
                // A file's details were true on the gift's day, and a form's details are true now.
                let time =
                    gift.importID == nil ? now : gift.date.utcMidnight
                let known = contact(matching: details)
                let id = known ?? DonorID(ids.removeFirst())
                if known == nil {
                    createContact(id, details, statedAt: time)
                    self[id]?.importID = gift.importID
                } else {
                    self[id]?.learn(details, at: time)
                }
                gift.contact = id
            }
            replace(gift.id, nil, with: gift)
            return gift
        }
    }

    /// Changes some gifts and returns them. Unknown ids are skipped.
    @discardableResult
    package func update(
        ids: [OfflineGiftID],
        _ change: (inout OfflineGift) throws -> Void
    ) async throws -> [OfflineGift] {
        try await gifts(ids).map { old in
            var gift = old
            try change(&gift)
            replace(gift.id, old, with: gift)
            return gift
        }
    }

    /// Removes imported gifts, and the contacts that their import created if they have no gift left.
    ///
    /// - Parameter kept: Contacts that are never deleted. A contact whose details staff have entered also stays.
    @discardableResult
    package func remove(ids: [OfflineGiftID], keeping kept: Set<DonorID>) async throws -> [OfflineGift] {
        let found = try await gifts(ids)
        for gift in found {
            replace(gift.id, gift, with: nil)
            guard let contact = gift.contact.flatMap({ self[$0] }), contact.importID != nil else { continue }
            // An import dates an address at the start of its gift's day, so any other time means a form.
            let hasTypedAddress = contact.addressAt?.milliseconds.isMultiple(of: .millisecondsPerDay) == false
            if kept.contains(contact.id) || hasTypedAddress { continue }
            if contact.giftCount == 0, contact.importID == gift.importID { delete(contact.id) }
        }
        return found
    }

    private func gifts(_ ids: [OfflineGiftID]) async throws -> [OfflineGift] {
        var seen: Set<OfflineGiftID> = []
        let distinct = ids.filter { seen.insert($0).inserted }
        let keys = distinct.map { DonorKeys.gift($0, of: organization) }
        let stored = try await reader.snapshot.optionalRecords(OfflineGift.self, at: keys)
        let found = zip(distinct, stored).compactMap { id, stored in (offlineGifts[id] ?? (stored, stored)).new }
        try await reader.load(found.compactMap(\.contact))
        return found
    }

    private func replace(_ id: OfflineGiftID, _ old: OfflineGift?, with new: OfflineGift?) {
        offlineGifts[id, default: (old, nil)].new = new
        if let old, let contact = old.contact { self[contact]?.count(old, sign: -1) }
        if let new, let contact = new.contact { self[contact]?.count(new, sign: 1) }
    }
}

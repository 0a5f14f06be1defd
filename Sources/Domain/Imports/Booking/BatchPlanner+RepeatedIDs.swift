import DomainAccounts
import DomainCore
import DomainDonors

/// Decides whether a row is a new gift or one that is already booked, if its transaction id alone cannot tell. A
/// standing order, for example, has the same id every month.
///
/// Each gift with such an id has one of the id's numbered ``TransactionSlots``. A row updates the gift that fits it
/// best, or else takes a vacated or a new slot. For a slot, ``ImportedRow/booked`` counts references and not gifts: one
/// for the slot's gift, and one if a later slot exists.
extension BatchPlanner {
    private func mayHaveOtherGifts(_ candidate: ImportCandidate) -> Bool {
        guard candidate.repeatableID != nil, let key = candidate.transaction else { return false }
        let count = self[key].booked
        return candidate.isRepeated || count > 1 || count == 1 && gift(in: key, for: candidate) == nil
    }

    /// Finds the ids that only another encoding's spelling has booked. Slot 0 shows whether an id has any gift.
    mutating func findEarlierIDs(of candidates: [ImportCandidate]) async throws {
        var spellings: [TransactionSlots.Name: [(id: String, key: DonorDigest)]] = [:]
        var keys: [DonorDigest] = []
        for candidate in candidates where !candidate.idsInOtherEncodings.isEmpty {
            guard let name = candidate.slots, spellings[name] == nil else { continue }
            let all = ([name.id] + candidate.idsInOtherEncodings).map { id in
                (id: id, key: TransactionSlots.key(0, of: id, in: name.event, secrets))
            }
            spellings[name] = all
            keys += all.map(\.key)
        }
        if keys.isEmpty { return }
        try await loadRows(keys)
        for (name, all) in spellings {
            guard let booked = all.first(where: { self[$0.key].booked > 0 }), booked.id != name.id else { continue }
            earlierIDs[name] = booked.id
        }
    }

    /// Returns a row with the spelling in which its id was booked.
    func withEarlierID(_ written: ImportCandidate) -> ImportCandidate {
        guard !earlierIDs.isEmpty, let name = written.slots, let id = earlierIDs[name] else { return written }
        let key = TransactionSlots.key(written.repetition, of: id, in: name.event, secrets)
        var candidate = written
        candidate.repeatableID = id
        candidate.transaction = key
        // The ids of its refunds may be spelled differently too.
        var known = storedRows[key]?.source?.refunds ?? []
        for (index, refund) in written.refunds.enumerated() {
            guard let same = known.firstIndex(where: { $0.amount == refund.amount && $0.day == refund.day }) else {
                continue
            }
            candidate.refunds[index] = known.remove(at: same)
        }
        return candidate
    }

    /// Reads the slots of each repeated id, until the last slot is free and each row with that id has a free slot.
    mutating func loadSlots(for candidates: [ImportCandidate]) async throws {
        let ids = candidates.filter(mayHaveOtherGifts).compactMap(\.slots)
        if ids.isEmpty { return }
        let counts = Dictionary(ids.map { ($0, 1) }, uniquingKeysWith: +)
        var open = counts.keys.sorted()
        while !open.isEmpty {
            var added: [DonorDigest] = []
            for id in open { added += slots[id, default: TransactionSlots(id)].extend(secrets) }
            try await loadRows(added)
            open = open.filter { id in
                let isFree = (slots[id]?.keys ?? []).map { storedRows[$0] == nil }
                let hasRoom = isFree.last == true && isFree.count(where: \.self) >= counts[id, default: 0]
                return !hasRoom && isFree.count < TransactionSlots.maxCount
            }
        }
        let sources = counts.keys.sorted().flatMap { slots[$0]?.keys ?? [] }.compactMap { storedRows[$0]?.source?.gift }
        try await loadGifts(sources.filter { gifts[$0] == nil })
    }

    /// Returns false if the slot is free, or if its gift has been undone or voided by an import.
    private func hasGift(_ slot: DonorDigest) -> Bool { self[slot].source.flatMap { gifts[$0.gift]?.row } != nil }

    /// Plans a row against the slots of its id. A slot serves only one row of a file, so two rows with the same id and
    /// day remain two gifts.
    mutating func plan(_ candidate: ImportCandidate, among keys: [DonorDigest]) async throws {
        let id = upload.id
        let day = candidate.payment.writtenDate
        let all = keys + [candidate.transaction].compactMap(\.self)
        let unclaimed = all.filter {
            self[$0].booked > 0 && (candidate.action == .deduct || !self[$0].isClaimed(by: id))
        }
        let best = bestGift(for: candidate, in: unclaimed)
        // A file that had other gifts with this id may have linked a refund to one of those gifts.
        var candidate = candidate
        for other in all where other != best?.0 && hasGift(other) {
            candidate.refunds.removeAll { row in self[other].source?.refunds.contains { $0.id == row.id } == true }
        }
        if let (key, gift) = best {
            if candidate.isRepeated { self[key].meet(in: id) }
            return update(gift, at: key, candidate)
        }
        // A slot is vacated if its gift has been undone, or voided by an import.
        let vacated = unclaimed.first { self[$0].source?.writtenDate == day && gift(in: $0, for: candidate) == nil }
        guard let key = vacated ?? all.first(where: { self[$0].booked == 0 }) else {
            return try await planByContent(candidate, as: nil)
        }
        let booked = upload.booked
        self[key].source?.refunds = []
        let old = self[key]
        try await planByContent(candidate, as: key)
        guard self[key].source?.gift != old.source?.gift else { return }
        if !self[key].isClaimed(by: id) { self[key].meet(in: id) }
        if vacated != nil {
            // For a slot, `booked` counts references: one for its gift, and one for the slots that may follow it.
            self[key].booked = 2
            return
        }
        if let index = keys.firstIndex(of: key), index > 0 {
            // Later slots may come to depend on this link, so an undo must not remove it.
            self[keys[index - 1]].booked = 2
            oldRows[keys[index - 1]] = nil
            operations += 1
        }
        // The preview has already asked about repetitions within the file.
        if upload.booked > booked, !candidate.isRepeated, unclaimed.contains(where: { $0 != key && hasGift($0) }) {
            batch.upload.repeated += 1
        }
    }

    private func bestGift(for candidate: ImportCandidate, in keys: [DonorDigest]) -> (DonorDigest, OfflineGift)? {
        var best: (key: DonorDigest, gift: OfflineGift, rank: (Int, Int, Int))?
        for key in keys {
            guard let gift = gift(in: key, for: candidate), let source = self[key].source else { continue }
            let sameDonor = candidate.names(source.donor) ? 1 : 0
            let rank: (Int, Int, Int)
            if candidate.action == .deduct {
                // Prefer the gift that already has this refund, and then the donor's latest gift before the refund.
                let isKnown = source.refunds.contains { $0.id == candidate.refunds.first?.id }
                let age = candidate.payment.entry.date.daysSince1970 - gift.date.daysSince1970
                rank = (isKnown ? 2 : sameDonor, age >= 0 ? 1 : 0, -abs(age))
            } else {
                rank = (sameDonor, gift.money.amount == candidate.payment.entry.amount ? 1 : 0, 0)
                // A fully refunded payment may never have been booked, so it must not take another row's gift.
                if candidate.action != .book, candidate.isRepeated, rank != (1, 1, 0) { continue }
            }
            if best.map({ $0.rank < rank }) ?? true { best = (key, gift, rank) }
        }
        return best.map { ($0.key, $0.gift) }
    }
}

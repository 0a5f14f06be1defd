import DomainCore

extension DonorBook {
    /// A donor's records are limited because they are read and written together.
    static let maxRecordsPerDonor = 50
    private static let maxDistinctions = 100

    /// Merges `duplicate` into `donor`, whose root stays the root. The caller checks ``maxRecordsPerDonor``.
    func attach(_ duplicate: Donor, to donor: Donor) {
        self[duplicate.id]?.parent = donor.id
        relink((donor.records + duplicate.records).map(\.id))
    }

    /// Undoes a record's merge. The records that had been merged into that record stay with it.
    func detach(_ id: DonorID, from donor: Donor) {
        self[id]?.parent = nil
        distinguish(id, from: donor.id)
        relink(donor.records.map(\.id))
    }

    /// Marks a record as a different person from `other`, so that the two are neither suggested as duplicates nor
    /// merged automatically. Only the latest marks are kept.
    func distinguish(_ id: DonorID, from other: DonorID) {
        let earlier = self[id]?.distinctFrom.filter { $0 != other } ?? []
        self[id]?.distinctFrom = earlier.suffix(Self.maxDistinctions - 1) + [other]
    }

    /// Deletes a record. The other records of its donor stay together.
    func delete(_ id: DonorID) {
        guard let record = self[id], let others = reader.donor(id)?.records.filter({ $0.id != id }) else { return }
        let heir = record.parent ?? (others.first { !isUnproven($0) } ?? others.first)?.id
        for child in others where child.parent == id { self[child.id]?.parent = heir }
        if record.parent == nil, let heir { self[heir]?.parent = nil }
        self[id] = nil
        relink(others.map(\.id))
    }

    /// Derives the roots and members of whole trees from their parents.
    private func relink(_ ids: [DonorID]) {
        for id in ids { self[id]?.members = [] }
        for id in ids {
            var root = id
            for _ in ids { root = self[root]?.parent ?? root }
            self[id]?.root = root
            if root != id { self[root]?.members.append(id) }
        }
    }
}

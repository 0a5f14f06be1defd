package import DomainCore
import DomainDonations
package import KVStore

/// Methods with which other capabilities read donors. They check no permission, and follow merges.
extension Snapshot {
    package func donor(_ id: DonorID, of organization: OrganizationID) async throws -> Donor? {
        try await donors([id], of: organization)[0]
    }

    package func donors(_ ids: [DonorID], of organization: OrganizationID) async throws -> [Donor?] {
        try await DonorReader(of: organization, in: self).donors(ids)
    }

    /// Returns nil for an anonymous gift and for a deleted contact.
    package func donors(of gifts: [DonorGift], in organization: OrganizationID) async throws -> [Donor?] {
        try await DonorReader(of: organization, in: self).donors(of: gifts)
    }

    /// - Parameter gifts: From a ``GiftReader``.
    package func donors(ofReceived gifts: [ReceivedGift], in organization: OrganizationID) async throws -> [Donor?] {
        var found = try await donors(of: gifts.compactMap(\.record), in: organization)[...]
        return gifts.map { $0.record == nil ? nil : found.removeFirst() }
    }

    /// Returns the record of an online gift's payer, regardless of merges and moves. Nil if it is anonymous.
    package func payerRecord(of gift: DonorGift, in organization: OrganizationID) async throws -> DonorID? {
        guard let share = gift.share else { return nil }
        return try await DonorReader(of: organization, in: self).payers(of: [share])[0]
    }

    /// Returns whether the payer of an online gift has proved the email address of their record.
    package func isPayerConfirmed(of gift: DonorGift, in organization: OrganizationID) async throws -> Bool {
        guard let share = gift.share else { return false }
        let reader = DonorReader(of: organization, in: self)
        let id = try await reader.payers(of: [share])[0]
        return reader.isConfirmed(share, for: id)
    }

    /// Returns each gift's donor for a list of gifts. The donor of an online gift allows contact only if that gift came
    /// with a consent.
    package func listedDonors(of gifts: [DonorGift], in organization: OrganizationID) async throws -> [ListedDonor?] {
        let found = try await donors(of: gifts, in: organization)
        let accounts = found.compactMap(\.self).filter { $0.kind == .user && !$0.records[0].isErased }
        let nameless = Set(accounts.filter { $0.name == nil }.map(\.id))
        var operators: Set<DonorID> = []
        for id in nameless.sorted() where try await !isErased(id.user) { operators.insert(id) }
        return zip(gifts, found).map { gift, donor in
            var listed = donor.map { ListedDonor($0) }
            if let donor, operators.contains(donor.id) { listed?.isOperator = true }
            if gift.share?.donation.options.allowsContact == false { listed?.allowsContact = false }
            return listed
        }
    }

    /// Returns a page of a donor's gifts that are not void, latest first.
    package func gifts(
        fromDonor id: DonorID,
        of organization: OrganizationID,
        _ page: PageRequest
    ) async throws -> Page<DonorGift> {
        let reader = DonorReader(of: organization, in: self)
        guard let donor = try await reader.donors([id])[0] else { return Page(items: [], places: [], next: nil) }
        return try await reader.gifts(from: donor, page)
    }

    /// Returns nil if the index cannot answer, or has more than `limit` candidates.
    package func donorIDs(
        matching search: TextSearch,
        of organization: OrganizationID,
        limit: Int
    ) async throws -> [DonorID]? {
        let found = try await DonorReader(of: organization, in: self).search(search, PageRequest(limit: limit))
        return found?.next == nil ? found?.items.map(\.id) : nil
    }

    /// Returns a page of an organization's contacts, newest first, including those that were merged into others.
    package func contacts(of organization: OrganizationID, _ page: PageRequest) async throws -> Page<DonorRecord> {
        try await DonorReader(of: organization, in: self).offlineRecords(page).keeping { $0.kind == .contact }
    }
}

extension DonorReader {
    /// Returns a page of ``DonorRecord/offline``.
    func offlineRecords(_ page: PageRequest) async throws -> Page<DonorRecord> {
        let list = DonorKeys.rows(.offlineDonors, of: organization)
        let ids = try await snapshot.entries(under: list, page).map { DonorID(endOf: $0.key) }
        try await load(ids.items)
        return try ids.map { id in
            guard let record = records[id] else { throw RecordError("donor record \(id) is listed but missing") }
            return record
        }
    }
}

extension RecordView {
    /// Returns a stored record, without following a merge.
    package func contact(_ id: DonorID, of organization: OrganizationID) async throws -> Stored<DonorRecord> {
        guard let found = try await record(DonorRecord.self, at: DonorKeys.record(id, of: organization)) else {
            throw DomainError.notFound
        }
        return found.record.hasContactRow ? try await contactRow(id, of: organization) : found
    }
}

extension Page {
    package func keeping(_ isIncluded: (Item) -> Bool) -> Page {
        let kept = items.indices.filter { isIncluded(items[$0]) }
        return Page(items: kept.map { items[$0] }, places: kept.map { places[$0] }, next: next)
    }
}

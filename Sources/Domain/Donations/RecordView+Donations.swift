package import DomainCore
package import KVStore

extension RecordView {
    package func donation(_ id: DonationID, of donor: UserID) async throws(TransactionError) -> Stored<Donation>? {
        try await record(at: DonationKeys.donation(id, of: donor))
    }

    /// Returns one page of a user's donations, newest first, without those of their guest user.
    package func donations(
        of donor: UserID,
        _ page: PageRequest
    ) async throws(TransactionError) -> Page<Stored<Donation>> {
        try await records(under: DonationKeys.history(of: donor), page)
    }
}

extension Snapshot {
    /// Returns donations by their ids alone, without the unknown ones.
    package func donations(withIDs ids: [DonationID]) async throws(TransactionError) -> [Stored<Donation>] {
        let donors: [DonorOf?] = try await optionalRecords(at: ids.map(DonationKeys.donor(of:)))
        return try await donations(zip(ids, donors).compactMap { id, found in found.map { (id, $0.donor) } })
    }

    /// Returns donations in order. Throws if one is missing.
    package func donations(
        _ ids: [(id: DonationID, donor: UserID)]
    ) async throws(TransactionError) -> [Stored<Donation>] {
        try await records(at: ids.map { DonationKeys.donation($0.id, of: $0.donor) })
    }
}

extension Expectation {
    /// Expects a donation to exist and to satisfy `holds`.
    package init(
        _ rule: String,
        donation id: DonationID,
        of donor: UserID,
        _ label: String,
        _ holds: @escaping (Donation) -> Bool
    ) {
        self.init(rule, DonationKeys.donation(id, of: donor), label, holds)
    }
}

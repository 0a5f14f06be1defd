import DomainAccounts
package import DomainCore
package import DomainLedger
package import KVStore

extension Causes {
    /// Returns the donations behind entries of a cause's history. They hold private data, also of anonymous donors.
    package func donations(of postings: [Posting]) async throws -> [TransferID: Donation] {
        let keys = postings.compactMap { posting -> DomainKey? in
            let donor = if case .wallet(let user) = posting.entry.counterpart { user } else { posting.entry.giver }
            return donor.map { DonationKeys.donation(DonationID(posting.entry.reference), of: $0) }
        }
        if keys.isEmpty { return [:] }
        let found: [Stored<Donation>] = try await services.database.snapshot().existingRecords(at: keys)
        let pairs = found.flatMap { stored in stored.record.legs.map { ($0.transfer, stored.record) } }
        return Dictionary(pairs) { first, _ in first }
    }
}

extension Snapshot {
    /// Returns the names of the donors who chose to show them, and are not blocked.
    package func publicNames(of donations: [Donation]) async throws -> [TransferID: String] {
        let shown = donations.filter { $0.options.showsName && !$0.isAnonymous }
        if shown.isEmpty { return [:] }
        let blocked = try await blocked(among: shown.map(\.donor))
        var names: [TransferID: String] = [:]
        for (donation, user) in zip(shown, try await disclose(shown.map { .acting($0.donor) })) {
            // A donor whose erasure has begun has no record.
            guard let name = user.name, !blocked.contains(donation.donor) else { continue }
            for leg in donation.legs where leg.erasedDonor == nil { names[leg.transfer] = donation.guest?.name ?? name }
        }
        return names
    }
}

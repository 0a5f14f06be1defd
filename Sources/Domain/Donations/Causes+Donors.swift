internal import DomainAccounts
package import DomainCore
package import DomainLedger
internal import KVStore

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

    /// Returns the names of the donors who chose to show them.
    package func publicNames(of postings: [Posting]) async throws -> [TransferID: String] {
        try await publicNames(of: postings, donations(of: postings))
    }

    package func publicNames(
        of postings: [Posting],
        _ donations: [TransferID: Donation]
    ) async throws -> [TransferID: String] {
        let shown = postings.compactMap { posting in donations[posting.transfer].map { (posting.transfer, $0) } }
            .filter { $1.options.showsName && !$1.isAnonymous }
        if shown.isEmpty { return [:] }
        let users = try await services.database.snapshot().disclose(shown.map { .acting($1.donor) })
        var names: [TransferID: String] = [:]
        for ((transfer, donation), user) in zip(shown, users) {
            // A donor whose erasure has begun has no record.
            guard let name = user.name else { continue }
            names[transfer] = donation.guest?.name ?? name
        }
        return names
    }
}

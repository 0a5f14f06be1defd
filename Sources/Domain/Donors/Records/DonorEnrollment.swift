import DomainAccounts
import DomainCore
import DomainDonations
import DomainEvents
import KVStore

/// Stores the donor records of donations, for the job after a gift and for the migration `donor-records`.
///
/// Enrollment is idempotent. A known account that states no new details costs one read and no write.
struct DonorEnrollment {
    typealias Gift = (organization: OrganizationID, share: DonorShare)

    /// A batch of this size usually fits into a transaction. If it does not, it is halved.
    private static let batchSize = 32

    let database: Database
    /// Nil in the migration.
    let context: DonorContext?

    /// Returns the writes for a job's commit, which must open no other ``DonorBook``.
    ///
    /// The records of donors who have stated tax details are committed immediately, because a Gift Aid declaration is
    /// planned from the stored record.
    ///
    /// - Parameter commitsAll: Commits all records immediately, in as many transactions as it takes. The size of a
    ///   record's index entries is not known in advance, so an earlier attempt of the job may have been too large.
    func plan(
        _ donations: [Stored<Donation>],
        only organizations: Set<OrganizationID>,
        _ snapshot: Snapshot,
        commitsAll: Bool
    ) async throws -> JobChanges {
        let all = try await gifts(toEnroll: donations, only: organizations, snapshot)
        // A donor's gifts stay together, because their order matters.
        let early = Set(all.map(\.share.donation).filter { commitsAll || $0.options.taxDetails != nil }.map(\.donor))
        try await commit(all.filter { early.contains($0.share.donation.donor) }) { try await enroll($0, in: $1) }
        let rest = all.filter { !early.contains($0.share.donation.donor) }
        return { txn in
            if !rest.isEmpty { try await enroll(rest, in: txn) }
        }
    }

    /// Commits the records of donations to all their organizations.
    func enroll(_ donations: [Stored<Donation>], _ snapshot: Snapshot) async throws {
        try await commit(gifts(toEnroll: donations, only: nil, snapshot)) { try await enroll($0, in: $1) }
    }

    private func gifts(
        toEnroll donations: [Stored<Donation>],
        only organizations: Set<OrganizationID>?,
        _ snapshot: Snapshot
    ) async throws -> [Gift] {
        let shares = DonorShare.all(of: donations)
        let events = try await snapshot.requiredEvents(Set(shares.map(\.leg.event)).sorted())
        let owners = Dictionary(uniqueKeysWithValues: events.map { ($0.id, $0.organizationID) })
        let gifts: [Gift] = shares.compactMap { share in owners[share.leg.event].map { ($0, share) } }
            .filter { organizations?.contains($0.0) ?? true }
        let keys = gifts.map { DonorKeys.record(DonorID(user: $1.donation.donor), of: $0) }
        let new = zip(gifts, try await snapshot.optionalRecords(DonorRecord.self, at: keys)).filter { gift, record in
            let donation = gift.share.donation
            return record?.isErased != false || donation.donor.isGuest || donation.options.allowsContact
                || donation.options.taxDetails != nil
        }
        return new.map(\.0).sorted { ($0.organization, $0.share.givenAt) < ($1.organization, $1.share.givenAt) }
    }

    /// Returns the keys that an enrollment usually reads. The keys of a whole batch are fetched in one round trip.
    static func usualReads(for users: [UserID], of organization: OrganizationID) -> [DomainKey] {
        [Erasure.key(of: UserID(organization.rawValue)), DonorKeys.book(of: organization)]
            + users.flatMap { [.user($0), DonorKeys.record(DonorID(user: $0), of: organization)] }
    }

    private func enroll(_ gifts: [Gift], in txn: Transaction) async throws {
        let organizations = Set(gifts.map(\.organization)).sorted()
        let current = try await DonorBook.open(organizations, in: txn, database).remembering()
        let reads = gifts.flatMap { Self.usualReads(for: [$0.share.donation.donor], of: $0.organization) }
        _ = try await current.entries(at: reads)
        var books: [(book: DonorBook, ids: [DonorID])] = []
        for organization in organizations where try await !current.isErased(UserID(organization.rawValue)) {
            let book = DonorBook(of: organization, in: txn, current, context)
            let shares = gifts.filter { $0.organization == organization }.map(\.share)
            books.append((book, try await book.reader.payers(of: shares)))
        }
        try await DonorBook.prefetchCandidates(for: books)
        for (book, ids) in books {
            try await book.enroll(ids)
            // A concurrent erasure or change of name would not find the new record.
            for user in Set(ids.filter { book.reader.stored[$0] == nil }.map(\.user)).sorted() {
                guard let owner = book.reader.owners[user] else { continue }
                txn.check(DomainKey.user(owner.record.id).bytes, .hasVersion(owner.version))
            }
            try await book.save()
        }
    }

    /// Writes items in batches, each in a transaction of its own.
    func commit<Item>(
        _ items: [Item],
        size: Int = batchSize,
        _ write: ([Item], Transaction) async throws -> Void
    ) async throws {
        for start in stride(from: 0, to: items.count, by: size) {
            let batch = Array(items[start...].prefix(size))
            do {
                _ = try await database.transact { try await write(batch, $0) }
            } catch TransactionError.invalid where size > 1, TransactionError.refused(.checkFailed, _) where size > 1 {
                try await commit(batch, size: size / 2, write)
            }
        }
    }
}

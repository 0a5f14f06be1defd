import DomainAccounts
package import DomainCore
import DomainDonations
package import KVStore

/// Reads an organization's donors from one snapshot, in batches. Each record is read only once.
///
/// A job stores a record after the gift's commit. Until then, the reader derives the same record from the gifts. An
/// account's name and email address are those of its current profile, unless staff have corrected them.
package final class DonorReader {
    package let snapshot: Snapshot
    let organization: OrganizationID
    /// The records as they are stored.
    package private(set) var stored: [DonorID: DonorRecord] = [:]
    /// The stored and derived records, up to date.
    package var records: [DonorID: DonorRecord] = [:]
    /// The user that each payer stands for. For a guest user whom an account has claimed, it is that account.
    private(set) var owners: [UserID: Stored<User>] = [:]
    /// Whether an event is the organization's.
    var isOwnEvent: [EventID: Bool] = [:]
    private var readIDs: Set<DonorID> = []
    private var readUsers: Set<UserID> = []
    private var derivedUsers: Set<UserID> = []
    private var knownToHaveMoves: Bool?

    package init(of organization: OrganizationID, in snapshot: Snapshot) {
        self.snapshot = snapshot
        self.organization = organization
    }

    // MARK: Donors

    /// Follows merges. Returns nil for a user who has given nothing, or only anonymously.
    func donors(_ ids: [DonorID]) async throws -> [Donor?] {
        try await load(ids)
        try await derive(ids.filter { records[$0] == nil }.map(\.user))
        return ids.map(donor)
    }

    /// Returns nil for an anonymous gift and for a deleted contact.
    func donors(of gifts: [DonorGift]) async throws -> [Donor?] {
        try await load(gifts.compactMap(\.contact))
        var roots = try await roots(of: gifts.compactMap(\.share))[...]
        return gifts.map { gift in
            if gift.share != nil { return donor(roots.removeFirst()) }
            return gift.contact.flatMap { stored[$0] == nil ? nil : donor($0) }
        }
    }

    /// Returns the donor of a record that has been read.
    package func donor(_ id: DonorID) -> Donor? {
        guard let root = records[id].flatMap({ records[$0.root] }) else { return nil }
        return Donor(
            [root] + root.members.compactMap { records[$0] },
            owner: root.user.flatMap { owners[$0]?.record.id }
        )
    }

    /// Returns the id of each share's donor, after moves and merges.
    func roots(of shares: [DonorShare]) async throws -> [DonorID] {
        try await recordIDs(of: shares).map { records[$0]?.root ?? $0 }
    }

    /// Returns the id of each share's record, after moves and regardless of merges.
    func recordIDs(of shares: [DonorShare]) async throws -> [DonorID] {
        var ids = try await payers(of: shares)
        if !shares.isEmpty, try await hasMoves() {
            let keys = shares.map { MovedGift.key($0.leg.transfer, of: organization) }
            let targets = try await snapshot.optionalRecords(MovedGift.self, at: keys).map { $0?.donor }
            try await load(targets.compactMap(\.self))
            ids = zip(ids, targets).map { payer, target in target.flatMap { stored[$0]?.id } ?? payer }
        }
        return ids
    }

    func hasMoves() async throws -> Bool {
        if let knownToHaveMoves { return knownToHaveMoves }
        let first = try await snapshot.scan(DonorKeys.rows(.movedGifts, of: organization).range, limit: 1)
        knownToHaveMoves = !first.entries.isEmpty || first.next != nil
        return knownToHaveMoves == true
    }

    /// Caches what ``hasMoves()`` reads, for several organizations in one round trip.
    static func prefetchMoves(of organizations: [OrganizationID], in snapshot: Snapshot) async throws {
        _ = try await snapshot.scan(organizations.map { DonorKeys.rows(.movedGifts, of: $0).range }, limit: 1)
    }

    // MARK: Stored records

    /// Reads stored records, and all other records of their trees.
    package func load(_ ids: [DonorID]) async throws {
        let unread = ids.filter { readIDs.insert($0).inserted }
        if unread.isEmpty { return }
        let keys = unread.map { DonorKeys.record($0, of: organization) }
        let found = try await snapshot.optionalRecords(DonorRecord.self, at: keys).compactMap(\.self)
        try await loadOwners(of: found.compactMap(\.user))
        for record in found {
            stored[record.id] = record
            records[record.id] = followingOwner(record)
        }
        try await load(found.flatMap { [$0.root] + $0.members })
    }

    private func loadOwners(of payers: [UserID]) async throws {
        let unread = payers.filter { readUsers.insert($0).inserted }
        if unread.isEmpty { return }
        let keys = unread.map(DomainKey.user)
        for case let (key, entry?) in zip(keys, try await snapshot.entries(at: keys)) {
            let user = try Stored<User>(entry, at: key.bytes)
            owners[user.record.id] = user
        }
        let claims = unread.compactMap { id in owners[id]?.record.claimedBy.map { (guest: id, account: $0.user) } }
        try await loadOwners(of: claims.map(\.account))
        for claim in claims { owners[claim.guest] = owners[claim.account] }
    }

    /// Returns a record with the name and email address of its user's profile, unless staff have corrected them. A
    /// guest's record keeps its typed name. An erased record has no details, and neither has that of an erased user
    /// or an operator account.
    func followingOwner(_ record: DonorRecord) -> DonorRecord {
        guard let payer = record.user else { return record }
        var record = record
        guard !record.isErased, let owner = NamedUser.acting(payer).disclose({ owners[$0]?.record.profile }) else {
            record.details = ContactDetails(name: "")
            return record
        }
        if record.isNameless || !payer.isGuest && !record.isNameCorrected { record.details.name = owner.name }
        if record.isEmailCorrected, let user = owners[payer]?.record, !record.correctsAddress(of: user, payingAs: payer)
        {
            record.isEmailCorrected = false
            record.emailCorrectedAt = nil
        }
        if !record.isEmailCorrected { record.details.email = owner.email.isEmpty ? nil : owner.email }
        return record
    }

    // MARK: Derived records

    /// Adds the first keys that ``payers(of:)`` needs for these users to the next round trip.
    func expectPayers(_ users: [UserID]) {
        let unread = users.filter { !readUsers.contains($0) }
        snapshot.expect(unread.flatMap { [.user($0), DonorKeys.record(DonorID(user: $0), of: organization)] })
    }

    /// Returns the record of each share's payer, and copies the details that were stated with the share into it.
    func payers(of shares: [DonorShare]) async throws -> [DonorID] {
        let users = shares.map(\.donation.donor)
        expectPayers(users)
        try await loadOwners(of: users)
        try await load(users.map { DonorID(user: $0) } + shares.compactMap(\.erasedDonor))
        let guests = shares.filter { $0.donation.donor.isGuest && $0.erasedDonor == nil }
        let names = guests.map { (user: $0.donation.donor, hash: $0.donation.guestNameHash) }
        try await load(names.compactMap { payer($0.user, $0.hash) })
        // A guest's record depends on which of their gifts came first.
        try await derive(names.filter { payer($0.user, $0.hash).flatMap { records[$0] } == nil }.map(\.user))
        return shares.map(learn)
    }

    /// Builds the users' records in memory from all their gifts to the organization, oldest first.
    private func derive(_ users: [UserID]) async throws {
        let unread = users.filter { derivedUsers.insert($0).inserted }
        var shares: [DonorShare] = []
        try await visitShares(of: unread) { shares += $0 }
        try await loadOwners(of: shares.map(\.donation.donor))
        try await load(shares.map { DonorID(user: $0.donation.donor) })
        try await load(shares.compactMap(payer))
        for share in shares.reversed() { _ = learn(share) }
    }

    /// Returns the record that a user's own gift would get under a name, or nil if the user is erased.
    package func record(of user: UserID, named name: String) async throws -> DonorID? {
        try await loadOwners(of: [user])
        guard owners[user] != nil else { return nil }
        try await load([DonorID(user: user)])
        try await derive([user])
        try await load([payer(user, name.foldedWords.donorHash)].compactMap(\.self))
        return record(of: user, named: name, visit: nil, at: snapshot.timestamp.instant)
    }

    private func payer(of share: DonorShare) -> DonorID? {
        share.erasedDonor ?? payer(share.donation.donor, share.donation.guestNameHash)
    }

    /// Returns the id of a payer's record, or nil if a guest has no record under this name yet.
    func payer(_ user: UserID, _ nameHash: UInt64) -> DonorID? {
        guard user.isGuest else { return DonorID(user: user) }
        let names = records[DonorID(user: user)]?.guestNames ?? []
        let overflow = names.count == DonorID.maxGuestNames ? names.count - 1 : nil
        return (names.firstIndex(of: nameHash) ?? overflow).map { DonorID(user: user, name: $0) }
    }

    private func record(of user: UserID, named name: String, visit: UInt64?, at time: Instant) -> DonorID {
        // Only a guest's record depends on the name, and normalizing a name is slow.
        let nameHash = user.isGuest ? name.foldedWords.donorHash : 0
        let first = DonorID(user: user)
        let known = payer(user, nameHash)
        let id = known ?? DonorID(user: user, name: records[first]?.guestNames.count ?? 0)
        if records[id] == nil {
            let details = ContactDetails(name: name)
            records[id] = followingOwner(DonorRecord(id, details, of: organization, user: user, at: time))
            records[id]?.visit = visit
        } else if var renewed = records[id], renewed.isErased {
            renewed.isErased = false
            // Anybody can give under a guest's name, and must not thereby reopen the former address's links.
            renewed.isEmailCorrected = user.isGuest && renewed.emailCorrectedAt != nil
            if !renewed.isEmailCorrected { renewed.emailCorrectedAt = nil }
            renewed.details.name = name
            renewed.visit = visit
            records[id] = followingOwner(renewed)
        }
        if known == nil { records[first]?.guestNames.append(nameHash) }
        return id
    }

    private func learn(_ share: DonorShare) -> DonorID {
        let user = share.donation.donor
        if let id = share.erasedDonor {
            // The record is missing if its user has been erased since.
            let nameless = DonorRecord(id, ContactDetails(name: ""), of: organization, user: user, at: share.givenAt)
            if records[id] == nil { records[id] = nameless }
            return id
        }
        let guest = share.donation.guest
        let id = record(of: user, named: guest?.name ?? "", visit: guest?.visit, at: share.givenAt)
        if owners[user] != nil {
            let isEmailConfirmed = isConfirmed(share, for: id)
            records[id]?.learn(share, isEmailConfirmed: isEmailConfirmed)
        }
        return id
    }
}

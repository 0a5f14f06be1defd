package import DomainCore
package import KVStore

/// The index entry from an address to its guest user.
///
/// A guest user has a ``User`` record, so that emails, receipts and lists treat them like any other user. They have no
/// entry under a user name or in the ``AddressIndex``, so nobody can log in as them or reset their password.
package struct GuestEntry: Record {
    package let user: UserID
    /// The last time that somebody typed the address.
    package var usedAt: Instant
    package var unknownFields = UnknownFields()

    init(_ user: UserID, usedAt: Instant) {
        self.user = user
        self.usedAt = usedAt
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        user = try reader.id(1)
        usedAt = try reader.instant(2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, user)
        writer.instant(2, usedAt)
    }

    package static func key(of address: FoldedAddress) -> DomainKey {
        DomainKey(.guestAddresses, in: Bucket(of: address.text)).appending(address.text)
    }
}

/// The id that an address had before its unused guest user was deleted.
///
/// The address gets this id again. Otherwise a stranger who types it twice, a week apart, could tell from the id whether
/// it has given.
package struct ReservedGuestID: Record {
    let user: UserID
    package var unknownFields = UnknownFields()

    package init(_ user: UserID) { self.user = user }

    package init(from reader: inout RecordReader) throws(RecordError) { user = try reader.id(1) }

    package func write(to writer: inout RecordWriter) { writer.id(1, user) }

    static func key(of address: FoldedAddress, _ secrets: any SecretMaker) -> DomainKey {
        let digest = secrets.digest(Array(address.text.utf8), key: Array("reserved guest id".utf8))
        return DomainKey(.reservedGuestIDs, in: Bucket(of: address.text))
            .appending(digest.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) })
    }
}

extension User {
    /// The name of every guest user. A name that one visitor has typed must not be shown to the next.
    package static let guestName = "Guest"
}

extension SecretMaker {
    package func randomNumber() -> UInt64 { random(8).reduce(0) { $0 << 8 | UInt64($1) } }
}

extension Transaction {
    /// Returns the guest user of a valid address, and creates them if there is none.
    ///
    /// It makes the same reads in both cases, and commits in both, so that its duration says little about the address.
    package func guestUser(
        for address: String,
        _ secrets: any SecretMaker
    ) async throws(TransactionError) -> (id: UserID, isNew: Bool) {
        let folded = FoldedAddress(address)
        let key = GuestEntry.key(of: folded)
        let now = try await now()
        let reservedKey = ReservedGuestID.key(of: folded, secrets)
        expect([key])
        let reserved = try await record(ReservedGuestID.self, at: reservedKey)?.record
        if var entry = try await record(GuestEntry.self, at: key)?.record {
            entry.usedAt = now
            put(entry, at: key)
            return (entry.user, false)
        }
        if reserved != nil { delete(reservedKey) }
        let newID = reserved?.user ?? .guest(secrets.randomNumber())
        try await insertGuest(newID, at: folded)
        return (newID, true)
    }

    /// Creates the guest user of an address that has none.
    package func insertGuest(_ newID: UserID, at folded: FoldedAddress) async throws(TransactionError) {
        let now = try await now()
        guard let username = Username("guest-\(newID)") else { preconditionFailure("an id is a valid user name") }
        // The folded spelling, because the first visitor's spelling would be shown to later ones.
        let profile = Profile(name: User.guestName, email: folded.text)
        try await insert(User(id: newID, username: username, profile: profile, roles: .donor, createdAt: now))
        // No password has this hash. Erasure and blocking expect the record.
        try insert(Credentials(passwordHash: ""), at: .credentials(newID))
        put(GuestEntry(newID, usedAt: now), at: GuestEntry.key(of: folded))
    }

    /// Deletes a guest user who has no other records, and reserves their id for their address.
    package func removeUnusedGuest(_ user: User, _ secrets: any SecretMaker) async throws(TransactionError) {
        try await remove(user)
        delete(.credentials(user.id))
        delete(GuestEntry.key(of: user.address))
        put(ReservedGuestID(user.id), at: ReservedGuestID.key(of: user.address, secrets))
    }
}

extension Snapshot {
    /// Returns the guest users as whom an account reads and acts. A block closes a guest user's records to the account
    /// too. Only exports, erasures and tax documents still cover them.
    package func unblockedGuestUsers(of account: UserID) async throws(TransactionError) -> [UserID] {
        try await unblocked(guestUsers(of: account))
    }

    /// Returns one page of a user's records, merged with those of their guest users who are not blocked.
    package func records<R: Record>(
        _ type: R.Type = R.self,
        ofUserAndGuest user: UserID,
        under prefix: (UserID) -> DomainKey,
        _ page: PageRequest
    ) async throws(TransactionError) -> Page<Stored<R>> {
        let owners = [user] + (try await unblockedGuestUsers(of: user))
        let found = try await entries(under: owners.map(prefix), page)
        var items: [Stored<R>] = []
        for entry in found.items { items.append(try Stored(entry.entry, at: entry.key)) }
        return Page(items: items, places: found.places, next: found.next)
    }
}

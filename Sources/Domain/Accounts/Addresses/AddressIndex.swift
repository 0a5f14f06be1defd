package import DomainCore
package import KVStore

/// Finds users by email address.
///
/// - A *holder* entry names the one user for whom an address is confirmed.
/// - A *listing* exists for each user's current address and for each of their ``FormerAddresses``. Guests have none.
///
/// An address belongs to the account that confirmed it last, because the former user of a recycled mailbox could
/// otherwise block it for ever.
package enum AddressIndex {
    /// The maximum number of unconfirmed accounts that one lookup returns.
    private static let lookupLimit = 10

    static func holder(of address: FoldedAddress) -> DomainKey {
        DomainKey(.addressHolders, in: Bucket(of: address.text)).appending(address.text)
    }

    private static func listings(of address: FoldedAddress) -> DomainKey {
        DomainKey(.addressListings, in: Bucket(of: address.text)).appending(address.text)
    }

    static func listing(of address: FoldedAddress, _ user: UserID) -> DomainKey {
        listings(of: address).appending(user)
    }

    /// Returns the holder of an address and the oldest accounts that have it as their current or a former address. The
    /// oldest are chosen because anybody can add newer ones.
    package static func users(with address: FoldedAddress, _ snapshot: Snapshot) async throws -> [UserID] {
        let listed = ListCursor(pageSize: lookupLimit) {
            try await snapshot.records(UsernameEntry.self, under: listings(of: address), $0)
        }
        let users = try await listed.page(PageRequest(limit: lookupLimit)).items.map(\.record.user)
        guard let holder = try await snapshot.userID(confirmed: address), !users.contains(holder) else { return users }
        return [holder] + users
    }

    /// Writes a user's former addresses, and brings their listings from the `old` state to the `new` one.
    static func update(
        from old: (user: User, former: FormerAddresses),
        to new: (user: User, former: FormerAddresses),
        _ txn: Transaction
    ) {
        let id = new.user.id
        let kept = addresses(new.user, new.former)
        for address in addresses(old.user, old.former) where !kept.contains(address) {
            txn.delete(listing(of: address, id))
        }
        for address in kept { txn.put(UsernameEntry(id), at: listing(of: address, id)) }
        guard new.former != old.former else { return }
        let key = FormerAddresses.key(of: id)
        if new.former.entries.isEmpty { txn.delete(key) } else { txn.put(new.former, at: key) }
    }

    /// Deletes a user's former addresses and listings.
    package static func remove(_ id: UserID, _ txn: Transaction) async throws {
        guard let user = try await txn.user(id) else { return }
        let former = try await FormerAddresses.read(of: id, txn)
        for address in addresses(user, former) { txn.delete(listing(of: address, id)) }
        txn.delete(FormerAddresses.key(of: id))
    }

    private static func addresses(_ user: User, _ former: FormerAddresses) -> [FoldedAddress] {
        [user.address] + former.entries.map { FoldedAddress($0.address) }
    }
}

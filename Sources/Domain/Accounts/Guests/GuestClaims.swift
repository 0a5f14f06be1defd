package import DomainCore
package import KVStore

/// What an account gains by confirming an address. Nothing else connects an account with the records of an address.
extension RecordView {
    /// Returns the guest user of the address that an account has confirmed, and those that it has claimed before.
    package func guestUsers(of id: UserID) async throws(TransactionError) -> [UserID] {
        guard let account = try await account(id) else { return [] }
        return [try await currentGuest(of: account)].compactMap(\.self) + account.claimedGuests
    }

    /// Returns the addresses whose data a user may export and erase.
    ///
    /// A confirmed address that was replaced counts while its change can be undone, unless another account has
    /// confirmed it since.
    package func confirmedAddresses(of id: UserID) async throws -> [FoldedAddress] {
        guard let user = try await user(id) else { return [] }
        if id.isGuest { return user.hasOwnAddress ? [user.address] : [] }
        var addresses = user.isEmailConfirmed ? [user.address] : []
        for entry in try await FormerAddresses.read(of: id, self).entries where entry.status == .confirmed {
            let address = FoldedAddress(entry.address)
            if !addresses.contains(address), try await userID(confirmed: address) == nil { addresses.append(address) }
        }
        return addresses
    }

    fileprivate func currentGuest(of account: User) async throws(TransactionError) -> UserID? {
        guard account.isEmailConfirmed else { return nil }
        return try await record(GuestEntry.self, at: GuestEntry.key(of: account.address))?.record.user
    }

    /// Returns the address at which a user is reached now. For a claimed guest user, it is that of their account.
    package func currentAddress(of user: User) async throws(TransactionError) -> String? {
        guard let account = user.claimedBy else { return user.hasOwnAddress ? user.profile.email : nil }
        return try await self.user(account.user)?.profile.email
    }
}

extension User {
    /// False for a guest user whom an account has claimed, or whose address an erasure has removed.
    package var hasOwnAddress: Bool { claimedBy == nil && remainingAddress != nil }

    /// The address in the profile, or nil if a partial erasure has removed it.
    package var remainingAddress: String? { profile.email.isEmpty ? nil : profile.email }
}

extension Accounts {
    /// The limit lets an erasure remove an account's guest users in one commit. Further ones stay with their addresses.
    private static let maxClaimedGuests = 10

    /// Moves the guest user of a confirmed address to the account that is giving the address up. The next visit with
    /// that address gets a new guest user.
    func claimGuest(of old: User, for user: inout User, _ txn: Transaction) async throws {
        guard user.address != old.address, user.claimedGuests.count < Self.maxClaimedGuests,
            let id = try await txn.currentGuest(of: old)
        else { return }
        let unclaimed = try await Self.user(id, txn)
        var guest = unclaimed
        guest.claimedBy = AccountID(user.id)
        try await txn.save(guest, replacing: unclaimed)
        txn.delete(GuestEntry.key(of: old.address))
        user.claimedGuests.append(id)
    }
}

extension Transaction {
    /// Removes the reference to a guest user who is being erased, from their address or their account.
    package func unlink(guest: User) async throws {
        guard let id = guest.claimedBy else { return delete(GuestEntry.key(of: guest.address)) }
        let old = try await Accounts.user(id.user, self)
        var account = old
        account.claimedGuests.removeAll { $0 == guest.id }
        try await save(account, replacing: old)
    }
}

extension ExportContext {
    /// Returns the user's confirmed addresses, unless the export has already had them for the account.
    package func confirmedAddresses() async throws -> [FoldedAddress] {
        followsAccount ? [] : try await snapshot.confirmedAddresses(of: user)
    }
}

extension ErasureContext {
    /// The erased user's confirmed addresses. Empty after the first pass, because later data belongs to no account.
    package var confirmedAddresses: [FoldedAddress] { erasure.addresses.map(FoldedAddress.init) }
}

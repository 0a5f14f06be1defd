package import DomainCore
package import KVStore

/// Confirming, changing and restoring a user's email address.
extension Accounts {
    /// A confirmation or undo link is invalid, has expired, or belongs to another account or address.
    package static let linkExpired = DomainError(
        .gone,
        "link-expired",
        "The link has expired, was already used, or is for another account or address."
    )

    /// Returns the credentials of the user for whom an address is confirmed, if any.
    package func loginCandidate(confirmed address: FoldedAddress) async throws -> LoginCandidate? {
        let snapshot = try await services.database.snapshot()
        guard let holder = try await snapshot.record(UsernameEntry.self, at: AddressIndex.holder(of: address))
        else { return nil }
        return try await Self.candidate(holder.record.user, snapshot)
    }

    /// Requests reset links for the accounts whose resets go to an address, and for the account named `username`. The
    /// cost and the result are the same if there is none.
    package func askForReset(byAddress address: FoldedAddress, or username: Username? = nil) async throws {
        let job = ResetByAddressRequested(address, or: username, id: try await services.ids.mint(1)[0])
        _ = try await services.database.transact { txn in
            try txn.schedule(job, at: Home(of: Bucket(of: address.text)), due: services.now)
        }
    }

    /// Returns the former address that gets a user's password resets, if any. After a change without the password, the
    /// replaced address gets them instead of the new one for seven days, in which the change can be undone.
    package func resetEntry(of user: UserID) async throws -> FormerAddresses.Entry? {
        try await FormerAddresses.read(of: user, services.database.snapshot()).resetEntry(at: services.now)
    }

    // MARK: Confirming

    /// Sends a confirmation link, unless the address is already confirmed.
    ///
    /// - Throws: ``TooManyAttempts``, `not-found`, or a store error.
    package func requestConfirmation(of id: UserID) async throws {
        _ = try await services.database.transact { txn in
            guard try await !Self.user(id, txn).isEmailConfirmed else { return }
            try await Allowance.confirmationMails(of: id).require(at: txn.now(), txn)
            try await schedule(EmailConfirmationRequested.self, for: id, txn)
        }
    }

    /// Returns whether confirming a user's address would take it from another account.
    package func isAddressHeldByAnother(than user: User) async throws -> Bool {
        try await services.database.snapshot().userID(confirmed: user.address).map { $0 != user.id } ?? false
    }

    /// Marks a user's address as confirmed. It becomes unconfirmed for the user who held it before, who is notified.
    /// Idempotent.
    ///
    /// - Parameter address: The address that the link was sent to.
    /// - Throws: ``linkExpired`` if the user has another address by now, or a store error.
    package func confirm(_ address: FoldedAddress, of id: UserID) async throws {
        _ = try await services.database.transact { txn in
            let old = try await Self.user(id, txn)
            guard old.address == address else { throw Self.linkExpired }
            guard !old.isEmailConfirmed else { return }
            let now = try await txn.now()
            if let holder = try await txn.userID(confirmed: address) {
                let previous = try await Self.user(holder, txn)
                var other = previous
                other.emailStatus = .unconfirmed
                other.updatedAt = now
                try await txn.save(other, replacing: previous)
                try await schedule(AddressTaken.self, for: holder, txn)
            }
            var user = old
            user.emailStatus = .confirmed
            user.addressConfirmedAt = now
            user.updatedAt = now
            try await withholdCorrectedGifts(from: &user, txn)
            try await saveProfile(of: &user, replacing: old, txn)
            let former = try await FormerAddresses.read(of: id, txn)
            AddressIndex.update(from: (old, former), to: (user, former), txn)
        }
    }

    // MARK: Changing

    /// Handles a new address in the transaction that stores it: ends the reset links, keeps the former address, and
    /// schedules the undo and confirmation emails.
    ///
    /// - Parameter wasVerified: Whether the user gave their password.
    func addressChanged(from old: User, to user: inout User, wasVerified: Bool, _ txn: Transaction) async throws {
        try await Self.endResets(of: user.id, txn)
        let start = try await txn.startTimestamp()
        let before = try await FormerAddresses.read(of: user.id, txn)
        var former = before
        let guarded = before.resetEntry(at: start.instant)
        if let guarded, wasVerified || FoldedAddress(guarded.address) == user.address {
            // The owner replaces an address that a mere token has set. An undo link would outlast the owner's own, and
            // let an intruder take the account back. A return to the address that gets the resets needs no undo link
            // either.
            if wasVerified { former.keep(through: guarded.id) }
        } else {
            var entry = FormerAddresses.Entry(
                id: start.rawValue,
                replacing: old,
                at: start.instant,
                wasVerified: wasVerified
            )
            // An intruder must not be able to silence the owner's email by using up their limit first. Later changes
            // count against it, or switching back and forth would flood a stranger.
            if before.entries.isEmpty || guarded == nil && !wasVerified {
                entry.isExempt = try await Allowance.undoMails(of: user.id).take(at: start.instant, txn)
            }
            former.append(entry)
            try await schedule(EmailWasChanged.self, for: user.id, txn)
            let expiry = AccountJob<FormerAddressExpired>(user.id, revision: entry.id)
            try txn.schedule(expiry, at: Home(of: user.id), due: entry.expiresAt)
        }
        user.emailStatus = .unconfirmed
        AddressIndex.update(from: (old, before), to: (user, former), txn)
        if try await Allowance.confirmationMails(of: user.id).take(at: start.instant, txn) {
            try await schedule(EmailConfirmationRequested.self, for: user.id, txn)
        }
    }

    /// Restores the address that a change replaced, and ends the user's sessions, reset links and each
    /// ``PersonalGrant``. The password stays, and the undo links of later changes stop working.
    ///
    /// - Returns: The revocation, which the node should apply immediately.
    /// - Throws: ``linkExpired``, or a store error.
    package func undoAddressChange(_ change: UInt64, of id: UserID) async throws -> Revocation {
        try await services.database.transact { txn in
            let former = try await FormerAddresses.read(of: id, txn)
            guard let entry = former.entry(change, at: try await txn.now()) else { throw Self.linkExpired }
            try await restoreAddress(entry, among: former, of: id, txn)
            return try await Self.recover(id, Self.credentials(id, txn), txn)
        }.value
    }

    /// Undoes the changes that led away from the address that got a reset link. An intruder may have made them, and
    /// would keep the user's email or an undo link. Whoever reads that address also has the link that undoes them.
    func undoAddressChanges(before reset: PasswordReset, _ txn: Transaction) async throws {
        let former = try await FormerAddresses.read(of: reset.user, txn)
        let current = try await Self.user(reset.user, txn).profile.email
        let proved = FoldedAddress(former.resetEntry(at: reset.createdAt)?.address ?? current)
        guard let entry = former.firstEntry(replacing: proved, at: reset.createdAt) else { return }
        try await restoreAddress(entry, among: former, of: reset.user, txn)
    }

    private func restoreAddress(
        _ entry: FormerAddresses.Entry,
        among before: FormerAddresses,
        of id: UserID,
        _ txn: Transaction
    ) async throws {
        let old = try await Self.user(id, txn)
        var user = old
        user.profile.email = entry.address
        let isStillConfirmed = old.isEmailConfirmed && user.address == old.address
        if !isStillConfirmed { user.emailStatus = entry.status }
        user.updatedAt = try await txn.now()
        let holder = try await txn.record(UsernameEntry.self, at: AddressIndex.holder(of: user.address))
        if user.isEmailConfirmed, let holder, holder.record.user != id { user.emailStatus = .unconfirmed }
        if user.isEmailConfirmed, !isStillConfirmed { try await withholdCorrectedGifts(from: &user, txn) }
        var former = before
        former.rewind(to: entry.id)
        try await saveProfile(of: &user, replacing: old, txn)
        AddressIndex.update(from: (old, before), to: (user, former), txn)
        try await Self.endResets(of: id, txn)
    }

    /// Invalidates a user's reset links. Their listings stay, because the hourly limit counts them.
    private static func endResets(of user: UserID, _ txn: Transaction) async throws {
        let listings: [Stored<PasswordResetListing>] = try await txn.allRecords(under: PasswordReset.keys(of: user))
        for listing in listings { txn.delete(PasswordReset.key(listing.record.name)) }
    }

    // MARK: Helpers

    /// Schedules a job for now. Its revision is the transaction's start timestamp.
    package func schedule<Kind: AccountJobKind>(_ kind: Kind.Type, for user: UserID, _ txn: Transaction) async throws {
        let job = AccountJob<Kind>(user, revision: try await txn.startTimestamp().rawValue)
        try txn.schedule(job, at: Home(of: user), due: services.now)
    }

    static func user(_ id: UserID, _ txn: Transaction) async throws -> User {
        guard let stored = try await txn.record(User.self, at: .user(id)) else { throw DomainError.notFound }
        return stored.record
    }
}

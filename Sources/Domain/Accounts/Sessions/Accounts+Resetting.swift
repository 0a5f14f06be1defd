public import DomainCore
import KVStore

/// Password reset through a link sent by email, which is valid for 30 minutes. After a change of address without the
/// password, the link goes to the former address for as long as the change can be undone.
extension Accounts {
    /// The reset link has expired, was used, or was superseded by a newer link or a change of password or address.
    public static let resetExpired = DomainError(
        .gone,
        "reset-expired",
        "The link is no longer valid. Request a new one."
    )

    /// Requests a reset link. The cost and the result are the same whether or not the username exists.
    public func askForReset(of username: Username) async throws {
        let id = try await services.ids.mint(1)[0]
        let home = Home(of: Bucket(of: username.folded))
        _ = try await services.database.transact { txn in
            try txn.schedule(PasswordResetRequested(username, id: id), at: home, due: services.now)
        }
    }

    /// Validates a reset token, so that no password is hashed for an invalid link.
    ///
    /// - Throws: ``resetExpired``, or a store error.
    public func checkReset(_ token: String) async throws {
        _ = try await currentReset(token, services.database.snapshot())
    }

    /// Sets a new password for the token's user, and ends all their sessions and each ``PersonalGrant`` that they have
    /// set up. The address that got the link becomes the user's again. A second factor stays.
    ///
    /// - Returns: The revocation, which the node should apply immediately.
    /// - Throws: ``resetExpired``, or a store error.
    public func completeReset(_ token: String, passwordHash: String) async throws -> Revocation {
        try await services.database.transact { txn in
            let (reset, name, credentials) = try await currentReset(token, txn)
            var changed = credentials
            changed.passwordHash = passwordHash
            let now = try await txn.now()
            txn.delete(PasswordReset.key(name))
            try await undoAddressChanges(before: reset, txn)
            try txn.schedule(PasswordWasChanged(reset.user, at: now), at: Home(of: reset.user), due: services.now)
            return try await Self.recover(reset.user, changed, txn)
        }.value
    }

    private func currentReset(
        _ token: String,
        _ view: some RecordView
    ) async throws -> (PasswordReset, name: String, Credentials) {
        guard let name = PasswordReset.name(of: token, secrets),
            let reset = try await view.record(PasswordReset.self, at: PasswordReset.key(name)),
            let credentials = try await view.record(Credentials.self, at: .credentials(reset.record.user))
        else { throw Self.resetExpired }
        let newest: Page<Stored<PasswordResetListing>> = try await view.records(
            under: PasswordReset.keys(of: reset.record.user),
            PageRequest(limit: 1)
        )
        let age = services.now.duration(since: reset.record.createdAt)
        guard newest.items.first?.record.name == name, age < PasswordReset.length,
            credentials.record.digest(secrets) == reset.record.replaces
        else { throw Self.resetExpired }
        return (reset.record, name, credentials.record)
    }
}

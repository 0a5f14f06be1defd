package import DomainCore
package import KVStore

extension AccountsCapability: PersonalDataProvider {
    package static let personalData: [PersonalDataPart] =
        account + addressesAndSecondFactor + organizations + PrivateProfiles.personalData + SecurityLog.personalData

    private static let account: [PersonalDataPart] = [
        .export("profile", at: DomainKey.user) { (user: User) in
            [
                "id": .init(user.id), "username": .text(user.username.description), "name": .text(user.profile.name),
                "email": .text(user.profile.email), "dateOfBirth": .init(user.profile.dateOfBirth?.description),
                "location": .init(user.profile.location), "roles": .list(user.roles.names.map { .text($0) }),
                "createdAt": .init(user.createdAt), "updatedAt": .init(user.updatedAt),
            ]
        },
        .export("sessions", under: DomainKey.sessions) { (family: SessionFamily) in
            ["id": .init(family.session), "usedAt": .init(family.usedAt), "expiresAt": .init(family.expiresAt)]
        },
        .export("passwordResets", under: PasswordReset.keys(of:)) { (reset: PasswordResetListing) in
            ["createdAt": .init(reset.createdAt)]
        },
        .export("block", at: UserBlock.key) { (block: UserBlock) in ["since": .init(block.since)] },
        .begin(forgetSignUp),
        // The erasure's first commit has not deleted this row if the release of feature level 3 ran it.
        .each("agents", under: AgentIndex.key(of:)) { (entry: Stored<UsernameEntry>, context) in
            context.delete(AgentIndex.key(of: entry.record.user))
        },
        .each("password-resets", under: PasswordReset.keys(of:)) { (reset: Stored<PasswordResetListing>, context) in
            context.delete(PasswordReset.key(reset.record.name))
        },
        .delete(under: PasswordReset.keys(of:)),
        .dropJobs(PasswordResetRequested.self) { job, context in
            job.username.folded == context.erasure.username?.lowercased()
        },
    ]

    private static let organizations: [PersonalDataPart] = [
        .export("memberships", under: DomainKey.memberships) { (membership: Membership) in
            [
                "organizationId": .init(membership.organization), "role": .text(membership.role.name),
                "since": .init(membership.since), "addedBy": .init(membership.addedBy),
            ]
        },
        .begin(leaveOwnedOrganizations),
        .each("memberships", under: DomainKey.memberships) { (stored: Stored<Membership>, context) in
            context.change { try await $0.leave(stored.record) }
        },
    ]

    /// Deletes the stored response of the sign-up. It is not among the user's requests, because it had no caller.
    @Sendable private static func forgetSignUp(_ id: UserID, _ snapshot: Snapshot) async throws -> JobChanges {
        guard let user = try await snapshot.user(id) else { throw DomainError.notFound }
        for try await item in snapshot.allEntries(under: Table.requests.rows(of: user.username.signUpScope))
        where try Stored<RequestRecord>(item.entry, at: item.key).record.subject == RequestSubject(.user, id) {
            return { $0.delete(item.key) }
        }
        return { _ in }
    }

    /// The maximum number of owned organizations from which the first commit removes the user. A step does the rest.
    private static let ownedLimit = 100

    /// Refuses a last owner. The check is repeated in the commit, because two owners may leave at the same time.
    @Sendable private static func leaveOwnedOrganizations(
        _ user: UserID,
        _ snapshot: Snapshot
    ) async throws -> JobChanges {
        let owned = try await snapshot.memberships(of: user).filter { $0.role == .owner }
        for membership in owned {
            try await snapshot.requireOtherOwner(than: user, among: snapshot.members(of: membership.organization))
        }
        return { txn in
            for membership in owned.prefix(ownedLimit) {
                try await txn.requireOtherOwner(than: user, among: txn.members(of: membership.organization))
                try await txn.leave(membership)
            }
        }
    }
}

extension Transaction {
    /// Removes a member. A job pauses the webhooks that they set up.
    fileprivate func leave(_ membership: Membership) async throws {
        var change = RoleChanged(membership, to: nil, by: membership.user)
        change.revision = membership.organization.rawValue
        if change.isDismissal { try await schedule(change, at: Home(of: membership.organization), due: now()) }
        try await remove(membership)
    }
}

extension Accounts {
    /// The placeholder for an erased user.
    package static let erasedName = "Deleted account"

    /// Deletes a user's record, credentials, sessions and block, and releases their user name.
    ///
    /// - Parameter passwordHash: The hash that the user must still have, or nil for any.
    /// - Returns: The erasure to store, and the revocation of the user's tokens.
    package static func remove(
        _ id: UserID,
        by requester: UserID,
        passwordHash: String?,
        _ txn: Transaction
    ) async throws -> (Erasure, Revocation) {
        guard let user = try await txn.user(id) else { throw DomainError.notFound }
        let credentials = try await credentials(id, txn)
        if let passwordHash, passwordHash != credentials.passwordHash { throw sessionEnded }

        let revocation = try await endSessions(of: id, credentials, txn)
        try await txn.remove(user)
        txn.delete(.credentials(id))
        try await txn.removeBlock(of: id)
        if user.roles.handlesCases {
            txn.delete(AgentIndex.key(of: id))
            try await txn.handOverWork(of: id, in: nil)
        }
        let now = try await txn.now()
        var erasure = Erasure(id, name: user.profile.name, username: user.username.description, by: requester, at: now)
        // Jobs for password reset requests wait in the home of the username.
        erasure.homes.insert(Home(of: Bucket(of: user.username.folded)))
        return (erasure, revocation)
    }
}

extension Username {
    /// The pseudo user under whom sign-ups for this name are recorded (FNV-1a). A collision is harmless, because the
    /// name is also part of a request's fingerprint.
    package var signUpScope: UserID {
        var hash: UInt64 = 0xCBF2_9CE4_8422_2325
        for byte in folded.utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3 }
        return UserID(hash >> 1 | 1)
    }
}

/// Checks that an erased user has no account.
struct ErasureRule: VerificationRule {
    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        guard item.table == .erasures else { return nil }
        let erasure = try item.record(Erasure.self)
        try item.require(erasure.key)
        if erasure.isPartial { return [] }
        let user = erasure.user
        return [
            Expectation("erased", nothingAt: .user(user), "the record of erased user \(user)"),
            Expectation("erased", nothingAt: .credentials(user), "the password of erased user \(user)"),
        ]
    }
}

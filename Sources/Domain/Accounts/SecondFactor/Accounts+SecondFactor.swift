package import DomainCore
import KVStore

/// Adding and removing a second factor. A ``Accounts/LoginCandidate`` parameter represents a verified password.
extension Accounts {
    package static let secondFactorExists = DomainError(
        .conflict,
        "second-factor-exists",
        "The account already has a second factor. Remove it before adding another."
    )

    package static let noSecondFactor = DomainError(
        .conflict,
        "no-second-factor",
        "The account has no second factor, and none is being set up in this session. Start the set-up again."
    )

    package struct SecondFactorStatus: Hashable, Sendable {
        package let isActive: Bool
        package let recoveryCodesLeft: Int
        /// Whether the user is an admin and the ledger is live, so that the role needs a second factor.
        package let isRequired: Bool
        /// The secret, if the given session is setting one up.
        package let pendingSecret: [UInt8]?
    }

    /// - Throws: `not-found`, or a store error.
    package func secondFactor(of id: UserID, in session: SessionID?) async throws -> SecondFactorStatus {
        let roles = try await user(id).record.roles
        let snapshot = try await services.database.snapshot()
        let factor = try await snapshot.record(SecondFactor.self, at: SecondFactor.key(of: id))?.record
        let isPending = session.flatMap { factor?.isPending(in: $0, at: snapshot.timestamp.instant) } == true
        return SecondFactorStatus(
            isActive: factor?.isActive == true,
            recoveryCodesLeft: factor?.recoveryDigests.count ?? 0,
            isRequired: policy.requiresAdminSecondFactor && roles.contains(.admin),
            pendingSecret: isPending ? factor?.secret : nil
        )
    }

    /// Starts a set-up, replacing an unfinished one, and returns the secret.
    ///
    /// - Throws: ``secondFactorExists`` or a store error.
    package func beginSecondFactor(_ candidate: LoginCandidate, in session: SessionID) async throws -> [UInt8] {
        let secret = secrets.random(TOTP.secretBytes)
        _ = try await services.database.transact { txn in
            try await Self.requireCurrent(candidate, txn)
            guard try await txn.activeFactor(of: candidate.user) == nil else { throw Self.secondFactorExists }
            let factor = SecondFactor(secret: secret, in: session, at: try await txn.now())
            txn.put(factor, at: SecondFactor.key(of: candidate.user))
        }
        return secret
    }

    /// Finishes a set-up with a first code, and ends the user's other sessions, which have not passed the factor.
    ///
    /// - Returns: The recovery codes, and the revocation, which the node should apply immediately.
    /// - Throws: `invalid`, ``secondFactorExists``, ``noSecondFactor``, or a store error.
    package func activateSecondFactor(
        _ code: OneTimeCode,
        of user: UserID,
        in session: SessionID
    ) async throws -> (recoveryCodes: [String], revocation: Revocation) {
        let codes = SecondFactor.makeRecoveryCodes(secrets)
        return try await services.database.transact { txn in
            let now = try await txn.now()
            let key = SecondFactor.key(of: user)
            let found = try await txn.record(SecondFactor.self, at: key)?.record
            guard found?.isActive != true else { throw Self.secondFactorExists }
            guard var factor = found, factor.isPending(in: session, at: now) else { throw Self.noSecondFactor }
            guard factor.activate(code, at: now.advanced(by: await clockSkew())) else {
                throw DomainError.invalid("/code", "wrong-code", "must be the code that the app shows now")
            }
            factor.setRecoveryCodes(codes, secrets)
            txn.put(factor, at: key)
            let families = try await Self.families(user, txn)
            guard var own = families.first(where: { $0.session == session }) else { throw Self.sessionEnded }
            for family in families where family.session != session { txn.delete(.session(family.session, of: user)) }
            own.recordLogin(at: now, withSecondFactor: true)
            txn.put(own, at: .session(session, of: user))
            try await services.recordSensitive(.secondFactorAdded, by: user, in: txn)
            try await schedule(SecondFactorAdded.self, for: user, txn)
            return (codes, try await Self.revokeTokens(of: user, txn) { $0.beginEpoch(keeping: session) })
        }.value
    }

    /// Replaces all recovery codes.
    ///
    /// - Throws: ``noSecondFactor``, or a store error.
    package func replaceRecoveryCodes(_ candidate: LoginCandidate) async throws -> [String] {
        let codes = SecondFactor.makeRecoveryCodes(secrets)
        _ = try await services.database.transact { txn in
            try await Self.requireCurrent(candidate, txn)
            guard var factor = try await txn.activeFactor(of: candidate.user) else { throw Self.noSecondFactor }
            try await services.recordSensitive(.recoveryCodesReplaced, by: candidate.user, in: txn)
            factor.setRecoveryCodes(codes, secrets)
            txn.put(factor, at: SecondFactor.key(of: candidate.user))
        }
        return codes
    }

    /// Removes a user's own second factor. Idempotent.
    ///
    /// - Returns: A revocation to apply immediately, if the user's tokens lose the admin role.
    package func removeSecondFactor(_ candidate: LoginCandidate) async throws -> Revocation? {
        let id = candidate.user
        return try await services.database.transact { txn -> Revocation? in
            try await Self.requireCurrent(candidate, txn)
            guard try await deleteFactor(of: id, txn) else { return nil }
            try await services.recordSensitive(.secondFactorRemoved, by: id, in: txn)
            for var family in try await Self.families(id, txn) {
                family.hasPassedSecondFactor = false
                txn.put(family, at: .session(family.session, of: id))
            }
            guard policy.requiresAdminSecondFactor, try await Self.user(id, txn).roles.contains(.admin) else {
                return nil
            }
            return try await Self.revokeTokens(of: id, txn) { $0.beginEpoch() }
        }.value
    }

    /// Removes the second factor of a user who has lost it, and ends their sessions. Requires another admin. Safe to
    /// repeat.
    ///
    /// - Returns: The revocation, which the node should apply immediately.
    /// - Throws: ``DomainError`` (`forbidden`, `not-found`, `own-role`), or a store error.
    package func resetSecondFactor(of user: UserID, _ actor: Actor) async throws -> Revocation {
        try actor.require(.admin)
        guard actor.user != user || actor.session == nil else {
            throw DomainError(.conflict, "own-role", "Admins need their password to remove their own second factor.")
        }
        return try await services.database.transact { txn in
            let credentials = try await Self.credentials(user, txn)
            if try await deleteFactor(of: user, txn) {
                try await services.recordSensitive(.secondFactorReset, by: actor.user, subject: user.rawValue, in: txn)
            }
            return try await Self.endSessions(of: user, credentials, txn)
        }.value
    }

    /// - Returns: Whether the factor was active.
    private func deleteFactor(of user: UserID, _ txn: Transaction) async throws -> Bool {
        let wasActive = try await txn.activeFactor(of: user) != nil
        txn.delete(SecondFactor.key(of: user))
        if wasActive { try await schedule(SecondFactorRemoved.self, for: user, txn) }
        return wasActive
    }

    /// Throws `unauthenticated` if the password has changed since it was verified.
    static func requireCurrent(_ candidate: LoginCandidate, _ txn: Transaction) async throws {
        guard try await credentials(candidate.user, txn).passwordHash == candidate.passwordHash else {
            throw sessionEnded
        }
    }

    private static func revokeTokens(
        of user: UserID,
        _ txn: Transaction,
        _ change: (inout Credentials) -> Void
    ) async throws -> Revocation {
        var credentials = try await credentials(user, txn)
        change(&credentials)
        txn.put(credentials, at: .credentials(user))
        let revocation = Revocation.epoch(of: user, credentials)
        try await RevocationLog.append(revocation, txn)
        return revocation
    }
}

package import DomainCore
import KVStore

/// The second step of a login, and the rights that depend on it.
///
/// While the ledger is live, the admin role applies only in sessions that have passed a second factor. An admin without
/// one signs in as an ordinary user and can set it up.
extension Accounts {
    package static let codeRequired = DomainError(
        .unauthenticated,
        "code-required",
        "The account has a second factor. Send its code, or a recovery code, as well."
    )

    package static let wrongCode = DomainError(
        .unauthenticated,
        "wrong-code",
        "The code is wrong or was already used. Wait for the next one."
    )

    /// How long after the password a code may be entered.
    private static let ticketLifetime = Duration.minutes(10)

    /// Returns the roles that apply in a session.
    func roles(_ roles: Roles, in family: SessionFamily) -> Roles {
        guard roles.contains(.admin), policy.requiresAdminSecondFactor, !family.hasPassedSecondFactor else {
            return roles
        }
        return roles.withholdingAdmin
    }

    enum SecondStep {
        case notNeeded
        case passed
        /// The transaction must still commit, to count the failure.
        case failed
    }

    /// Checks the code of a login, if the user has a second factor.
    ///
    /// - Throws: ``codeRequired``, ``TooManyAttempts``, or a store error.
    func secondStep(_ code: OneTimeCode?, of user: UserID, _ txn: Transaction) async throws -> SecondStep {
        guard var factor = try await txn.activeFactor(of: user) else { return .notNeeded }
        guard let code else { throw Self.codeRequired }
        let isRight = try factor.accept(code, at: await txn.now(), clockSkew: await clockSkew(), secrets)
        txn.put(factor, at: SecondFactor.key(of: user))
        return isRight ? .passed : .failed
    }

    /// Returns how far the nodes' clocks are ahead, while they are nearer than cluster time to the true time that an
    /// app's codes follow. After the restore of a backup from the future, cluster time takes hours to fall back to them.
    /// After a long outage it is late, and an admin has to sign in to learn why payments wait.
    func clockSkew() async -> Duration {
        guard let report = try? await services.database.clockReport(),
            report.isLate || (-report.maxStep..<0).contains(report.medianSkew)
        else { return .zero }
        return .milliseconds(report.medianSkew)
    }

    // MARK: Tickets

    /// Returns a short-lived proof that the password was verified, so that a form need not repeat the password. It can
    /// be used repeatedly until it expires, and a login with it still needs the code.
    ///
    ///     user: 8 │ expiry in milliseconds: 8 │ MAC of both and of the password hash: 32
    ///
    /// - Parameter key: A secret from outside the store, so that a copy of the data cannot be used to forge a ticket.
    package func loginTicket(_ candidate: LoginCandidate, key: [UInt8]) -> String {
        let numbers = [candidate.user.rawValue, services.now.advanced(by: Self.ticketLifetime).milliseconds]
        let payload = numbers.flatMap { number in withUnsafeBytes(of: number.bigEndian) { Array($0) } }
        return Base64.encodeForAddresses(payload + ticketMAC(payload, candidate, key))
    }

    /// Returns the credentials that a ticket represents, or nil if it is invalid, has expired, or the password has
    /// changed.
    package func loginCandidate(ticket: String, keys: [[UInt8]]) async throws -> LoginCandidate? {
        guard let bytes = Base64.decodeForAddresses(ticket), bytes.count == 48,
            let user = UserID(checking: bytes[..<8].reduce(0) { $0 << 8 | UInt64($1) })
        else { return nil }
        let snapshot = try await services.database.snapshot()
        guard snapshot.timestamp.milliseconds < bytes[8..<16].reduce(0, { $0 << 8 | UInt64($1) }),
            let candidate = try await Self.candidate(user, snapshot)
        else { return nil }
        let isValid = keys.contains { key in
            ticketMAC(Array(bytes[..<16]), candidate, key).equalsInConstantTime(bytes[16...])
        }
        return isValid ? candidate : nil
    }

    private func ticketMAC(_ payload: [UInt8], _ candidate: LoginCandidate, _ key: [UInt8]) -> [UInt8] {
        secrets.digest(payload + candidate.passwordHash.utf8, key: key)
    }
}

package import DomainCore
package import KVStore
import Synchronization  // impure: the tasks of one request share its findings

/// How the caller of the current request has authenticated, and what the request has to report to the log.
package final class ActingLogin: Sendable {
    /// Bound while a page or a route runs for a caller who is not a guest user. It is nil on the fast path, and in
    /// jobs, which act on a right that was checked earlier.
    @TaskLocal package static var current: ActingLogin?

    package enum Credential: Sendable {
        case session(SessionID, of: UserID)
        /// An operator account, which has no second factor. `isRecent` is whether its login counts as recent.
        case operatorAccount(isRecent: Bool)
        /// An API key needs no recent login: its scopes decide what it may do, and creating it was a sensitive action.
        case apiKey
    }

    package struct Findings: Sendable {
        /// The entries of all attempted transactions. They may not have committed.
        package var entries: [SecurityEntry] = []
        /// Whether the caller lacked a role only because they have no second factor.
        package var hasWithheldRole = false
    }

    let credential: Credential
    /// The client's IP address.
    let client: String?
    private let state = Mutex(Findings())

    package init(_ credential: Credential, client: String?) {
        self.credential = credential
        self.client = client
    }

    package var findings: Findings { state.withLock { $0 } }

    var isSession: Bool { if case .session = credential { true } else { false } }

    func note(_ entry: SecurityEntry) { state.withLock { $0.entries.append(entry) } }

    /// Records that a user lacks a role for want of a second factor, if that user is the caller.
    func noteWithheldRole(of user: UserID) {
        guard case .session(_, user) = credential else { return }
        state.withLock { $0.hasWithheldRole = true }
    }

    /// Returns whether a user is the caller, and lacks the second factor that an organization requires.
    private func withholdsRole(
        of user: UserID,
        in organization: OrganizationID,
        _ view: some RecordView
    ) async throws(TransactionError) -> Bool {
        guard case .session(_, user) = credential, organization != .personal(user),
            try await view.organization(organization)?.requiresSecondFactor == true,
            try await view.activeFactor(of: user) == nil
        else { return false }
        state.withLock { $0.hasWithheldRole = true }
        return true
    }

    /// Checks that the caller's login provides the proof that a sensitive action needs. The proof `password` means that
    /// the request itself carries the password, which the service checks.
    ///
    /// - Throws: `recent-login-needed`, `second-factor-needed`, `waiting-period`, or a store error.
    func require(_ proof: SensitiveAction.Proof, for organization: OrganizationID?, _ txn: Transaction) async throws {
        guard proof != .nothing else { return }
        switch credential {
        case .apiKey: return
        case .operatorAccount(let isRecent):
            if !isRecent { throw DomainError.recentLoginNeeded }
        case .session(let session, let user):
            // An admin acts for an organization without a role in it.
            if let organization, try await withholdsRole(of: user, in: organization, txn) {
                throw DomainError.organizationNeedsSecondFactor
            }
            if proof == .password, try await txn.activeFactor(of: user) == nil { return }
            if proof == .establishedFactor { try await Self.requireEstablished(user, in: organization, txn) }
            // Adding a factor ends the other sessions, so a session of a user with one has passed it.
            let family = try await txn.record(SessionFamily.self, at: .session(session, of: user))?.record
            guard try await family?.hasLoggedIn(within: StaffLogins.recency, of: txn.now()) == true else {
                throw DomainError.recentLoginNeeded
            }
        }
    }

    /// Requires that the caller's session has passed a second factor. Operator accounts and API keys have none.
    ///
    /// It reads the session, because the caller's token may be older than the rule that needs the factor.
    ///
    /// - Throws: `second-factor-needed`, or a store error.
    package func requirePassedSecondFactor(_ txn: Transaction) async throws {
        guard case .session(let session, let user) = credential,
            let family = try await txn.record(SessionFamily.self, at: .session(session, of: user))?.record,
            family.hasPassedSecondFactor
        else { throw DomainError.adminNeedsSecondFactor }
    }

    /// Requires that the second factor and the role have passed their waiting period. With a stolen password, an
    /// intruder could add a factor, or give the role to an account that has an old factor.
    private static func requireEstablished(_ user: UserID, in id: OrganizationID?, _ txn: Transaction) async throws {
        guard let factor = try await txn.activeFactor(of: user) else { throw DomainError.secondFactorNeeded }
        let now = try await txn.now()
        try StaffLogins.requireWaited(since: factor.createdAt, at: now, "You added your second factor")
        if let id, let member = try await txn.record(Membership.self, at: .members(id).appending(user))?.record,
            member.role == .owner
        {
            try StaffLogins.requireWaited(since: member.promotedAt, at: now, "You became an owner")
        } else {
            let credentials = try await txn.credentials(of: user)
            try StaffLogins.requireWaited(since: credentials?.promotedAt, at: now, "You became an admin")
        }
    }
}

package import DomainCore
package import KVStore

/// The limits on what a stolen password or session can do.
package enum StaffLogins {
    /// How long after a login sensitive actions are allowed.
    package static let recency = Duration.minutes(15)
    /// How long after its login a session of staff or of an operator ends.
    package static let sessionLifetime = Duration.days(1)
    /// How long a new second factor or role must wait before it can redirect money, so that its notification is read
    /// first.
    static let waitingPeriod = Duration.days(1)

    /// Throws `waiting-period` unless ``waitingPeriod`` has passed since `start`.
    ///
    /// - Parameter start: Nil for something that was stored below feature level 6.
    static func requireWaited(since start: Instant?, at now: Instant, _ reason: String) throws(DomainError) {
        guard let end = start?.advanced(by: waitingPeriod), now < end else { return }
        let hours = (end.duration(since: now).components.seconds + 3_599) / 3_600
        let wait = hours > 1 ? "\(hours) hours" : "an hour"
        throw DomainError(.forbidden, "waiting-period", "\(reason) less than a day ago. Try again in \(wait).")
    }
}

extension Accounts {
    /// Returns whether a session has reached its absolute end. Only those of admins, agents, owners and managers have
    /// one.
    func hasOutlived(_ family: SessionFamily, at now: Instant, _ view: some RecordView) async throws -> Bool {
        if family.hasLoggedIn(within: StaffLogins.sessionLifetime, of: now) { return false }
        return try await isStaff(family.user, view)
    }

    /// Returns whether a user is an admin, an agent, an owner or a manager, whether or not that role is in effect. A
    /// personal organization does not count, nor does a membership that the user has neither accepted nor used.
    func isStaff(_ user: UserID, _ view: some RecordView) async throws -> Bool {
        if try await view.user(user)?.roles.handlesCases == true { return true }
        // Anybody can add a user to a team, which must not shorten that user's sessions.
        return try await view.memberships(of: user).contains { $0.role >= .manager && $0.addedBy == nil }
    }
}

extension Transaction {
    /// Refuses an approval by a newly promoted admin, or by the admin who has just promoted the requester. Either pair
    /// of accounts may be one person.
    package func requireIndependent(approver: UserID, of requester: UserID) async throws {
        let now = try await now()
        let own = try await credentials(of: approver)
        try StaffLogins.requireWaited(since: own?.promotedAt, at: now, "You became an admin")
        guard let other = try await credentials(of: requester), other.promotedBy == approver else { return }
        try StaffLogins.requireWaited(since: other.promotedAt, at: now, "You made the requester an admin")
    }
}

extension DomainError {
    static let recentLoginNeeded = DomainError(
        .forbidden,
        "recent-login-needed",
        "Log in again, and repeat the request within 15 minutes. Refreshing a token is not enough."
    )

    static let secondFactorNeeded = DomainError(
        .forbidden,
        "second-factor-needed",
        "This change needs a second factor. Add one in your account's settings."
    )

    static let adminNeedsSecondFactor = DomainError(
        .forbidden,
        secondFactorNeeded.code,
        "Sign in as an admin with a second factor. Operator accounts have none."
    )

    package static let organizationNeedsSecondFactor = DomainError(
        .forbidden,
        secondFactorNeeded.code,
        "This organization requires a second factor. Add one in your account's settings."
    )
}

package import DomainCore
package import KVStore

/// A ``Grant`` that a user has set up, and that an intruder in their account could therefore have set up too.
///
/// An account is *recovered* by a password reset, by undoing a change of its address, and when an admin ends its
/// sessions. A recovery stores only its time. Each personal grant stores when it was set up or last renewed, and asks
/// `recovery(ending:of:grantedAt:)` at each use.
///
/// The raw values are the names of the grants that end with ``Grant/Ending/recovery``.
package enum PersonalGrant: String, CaseIterable, Sendable {
    case apiKey = "organization-api-keys"
    case teamInvitation = "team-invitations"
    case setupLink = "setup-links"
    case webhook = "webhooks"
    case calendarFeed = "calendar-feeds"
    case pushDevice = "push-devices"
    case phoneNumber = "phone-numbers"
    case reportSchedule = "report-schedules"
    case organizerMessage = "organizer-messages"
}

/// The last recovery of an account.
struct Recovery: Sendable {
    let time: Instant
    /// False if a release before feature level 9 has stored it. That ended only API keys, and an upgrade ends no more.
    let endsEveryGrant: Bool

    func ends(_ kind: PersonalGrant) -> Bool { endsEveryGrant || kind == .apiKey }
}

extension RecordView {
    /// Returns the time of the recovery that has ended a user's grant, or nil if none has. It checks no role or block.
    ///
    /// - Parameter grantedAt: Nil for a grant from a release that stored no time, which is older than any recovery.
    package func recovery(
        ending kind: PersonalGrant,
        of user: UserID,
        grantedAt: Instant?
    ) async throws(TransactionError) -> Instant? {
        guard let recovery = try await credentials(of: user)?.recovery, recovery.ends(kind) else { return nil }
        return grantedAt ?? recovery.time <= recovery.time ? recovery.time : nil
    }

    /// Returns whether a recovery has ended a user's grant. See `recovery(ending:of:grantedAt:)`.
    package func hasEnded(
        _ kind: PersonalGrant,
        of user: UserID,
        grantedAt: Instant?
    ) async throws(TransactionError) -> Bool {
        try await recovery(ending: kind, of: user, grantedAt: grantedAt) != nil
    }

    /// Returns the time of the last recovery that has ended all of a user's personal grants.
    package func lastRecovery(of user: UserID) async throws(TransactionError) -> Instant? {
        guard let recovery = try await credentials(of: user)?.recovery, recovery.endsEveryGrant else { return nil }
        return recovery.time
    }
}

extension Transaction {
    /// Returns the time to store in a personal grant that the caller sets up or renews.
    ///
    /// Access tokens work for some seconds after a recovery, so this checks the caller's session in the store. It also
    /// writes the session, so that a concurrent recovery starts again, and gets a later time than the grant.
    ///
    /// - Throws: `unauthenticated` if the session has ended, or a store error.
    package func timeOfGrant() async throws -> Instant {
        if case .session(let session, let user)? = ActingLogin.current?.credential {
            let key = DomainKey.session(session, of: user)
            guard let family = try await record(SessionFamily.self, at: key) else { throw Accounts.sessionEnded }
            put(family.record, at: key)
        }
        return try await now()
    }
}

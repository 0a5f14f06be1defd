package import DomainAccounts
package import DomainCore
import KVStore

/// An organization's team: its members by name, invitations, and the log of what they did. An admin passes every check
/// of a role, as an owner does.
package struct Teams: Sendable {
    private let services: Services
    private let secrets: any SecretMaker

    /// The maximum number of open invitations of an organization.
    package static let invitationLimit = 50

    init(_ services: Services, secrets: any SecretMaker) {
        self.services = services
        self.secrets = secrets
    }

    // MARK: Members

    package struct Member: Sendable {
        package let membership: Membership
        /// Nil until the member has accepted. An owner could otherwise learn any user's name by adding their id to the
        /// team.
        package let name: String?
    }

    /// Returns all members, by descending role. Requires a member.
    package func members(of id: OrganizationID, _ actor: Actor) async throws -> [Member] {
        let snapshot = try await services.database.snapshot()
        try await services.require(.member, in: id, actor, snapshot)
        let all = try await snapshot.members(of: id)
            .sorted { ($1.role, $0.since, $0.user) < ($0.role, $1.since, $1.user) }
        let people = try await snapshot.disclose(all.map { $0.user == actor.user ? .acting($0.user) : $0.namedUser })
        return zip(all, people).map { Member(membership: $0, name: $1.name) }
    }

    /// Returns whether owners and managers need a second factor. Requires a member.
    package func requiresSecondFactor(_ id: OrganizationID, _ actor: Actor) async throws -> Bool {
        let snapshot = try await services.database.snapshot()
        try await services.require(.member, in: id, actor, snapshot)
        return try await snapshot.organization(id)?.requiresSecondFactor == true
    }

    // MARK: Invitations

    /// Invites a person by email, and replaces any open invitation to the same address. Requires an owner.
    ///
    /// - Throws: `invalid`, `not-found`, `forbidden`, `too-many-invitations`, or a store error.
    package func invite(
        _ email: String,
        as role: OrganizationRole,
        to id: OrganizationID,
        _ actor: Actor,
        once key: RequestKey?,
        answer: (TeamInvitation) -> RecordedResponse
    ) async throws -> IdempotentResult {
        if let rule = Profile.violatedRule(ofNewAddress: email) { throw DomainError.invalid("/email", "invalid", rule) }
        let number: TeamInvitationID = try await services.ids.mint()
        let secret = secrets.random(16)
        return try await Requests(services).run(key, .init(.organizationChange, id)) { txn in
            try await services.requireOwner(of: id, actor, txn)
            try await txn.requireNotHidden(id)
            let open = try await txn.allRecords(TeamInvitation.self, under: TeamInvitation.keys(of: id)).map(\.record)
            let replaced = open.filter { FoldedAddress($0.email) == FoldedAddress(email) }
            guard open.count - replaced.count < Self.invitationLimit else { throw DomainError.tooManyInvitations }
            let now = try await txn.timeOfGrant()
            for old in replaced { try await txn.remove(old) }
            let new = TeamInvitation(number, to: id, email: email, role: role, by: actor, secret: secret, at: now)
            try await txn.insert(new)
            try txn.schedule(TeamInvitationJob(new, isExpiry: false), at: Home(of: id), due: services.now)
            try await services.recordSensitive(
                .invited(role),
                by: actor.user,
                for: id,
                subject: number.rawValue,
                in: txn
            )
            return answer(new)
        }
    }

    /// Returns the open invitations, oldest first. Requires an owner, because each contains a token that works for the
    /// caller.
    ///
    /// Show a token only in a `BulkRead`, which checks the caller's login.
    package func invitations(
        of id: OrganizationID,
        _ page: PageRequest,
        _ actor: Actor
    ) async throws -> Page<
        Stored<TeamInvitation>
    > {
        let snapshot = try await services.database.snapshot()
        try await services.require(.owner, in: id, actor, snapshot)
        let found: Page<Stored<TeamInvitation>> = try await snapshot.records(under: TeamInvitation.keys(of: id), page)
        var copies: [Stored<TeamInvitation>] = []
        for item in found.items {
            let copy = try await item.record.copy(for: actor.user, secrets, in: snapshot)
            copies.append(Stored(copy, version: item.version))
        }
        return Page(items: copies, places: found.places, next: found.next)
    }

    /// Withdraws an invitation, if it is still open. Requires an owner.
    package func withdraw(_ invitation: TeamInvitationID, of id: OrganizationID, _ actor: Actor) async throws {
        _ = try await services.database.transact { txn in
            try await services.requireOwner(of: id, actor, txn)
            let key = TeamInvitation.keys(of: id).appending(invitation)
            guard let found = try await txn.record(TeamInvitation.self, at: key)?.record else { return }
            txn.allowDiskReserve()
            try await txn.remove(found)
            try await services.recordActivity(
                .withdrawn,
                by: actor.user,
                for: id,
                subject: invitation.rawValue,
                in: txn
            )
        }
    }

    /// Returns the invitation that a token accepts.
    ///
    /// - Throws: `invitation-ended`.
    package func invitation(token: String, operators: any OperatorDirectory) async throws -> TeamInvitation {
        let snapshot = try await services.database.snapshot()
        return try await valid(token, at: snapshot.timestamp.instant, operators, snapshot)
    }

    /// Gives the caller the invitation's role, and ends the invitation. A member keeps a higher role. Any account that
    /// has the token can accept, whatever its email address.
    ///
    /// - Throws: `invitation-ended`, `too-many-members`, `forbidden` for an operator account or a guest, or a store
    ///   error.
    package func accept(
        token: String,
        operators: any OperatorDirectory,
        _ actor: Actor,
        once key: RequestKey?,
        answer: (Membership) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let id = token.split(separator: "-").first.flatMap { OrganizationID(String($0)) }
        guard let id else { throw DomainError.invitationEnded }
        return try await Requests(services).run(key, .init(.organizationChange, id)) { txn in
            let invitation = try await valid(token, at: txn.now(), operators, txn)
            guard !actor.user.isGuest, try await txn.userExists(actor.user) else {
                throw DomainError.forbidden
            }
            let member = try await Organizations(services)
                .admit(actor.user, as: invitation.role, to: id, invitedBy: invitation.inviter, txn)
            try await txn.remove(invitation)
            let subject = invitation.id.rawValue
            try await services.recordSensitive(.joined(member.role), by: actor.user, for: id, subject: subject, in: txn)
            return answer(member)
        }
    }

    private func valid(
        _ token: String,
        at now: Instant,
        _ operators: any OperatorDirectory,
        _ view: some RecordView
    ) async throws -> TeamInvitation {
        guard let key = TeamInvitation.key(ofToken: token),
            let found = try await view.record(TeamInvitation.self, at: key)?.record,
            now < found.expiresAt, try await !view.isHidden(found.organization)
        else { throw DomainError.invitationEnded }
        // The holder is the inviter, or the other owner or admin who listed this copy of the token. It is not the
        // invitee.
        let holder = found.holder(ofToken: token)
        let copy = try await found.copy(for: holder, secrets, in: view)
        guard copy.hasToken(token), !copy.hasEnded, try await isAuthorized(found.inviter, found, operators, view),
            try await isAuthorized(holder, found, operators, view)
        else { throw DomainError.invitationEnded }
        return copy
    }

    /// Returns whether a user could still make the invitation. A user who has lost that right must not regain it with a
    /// saved token.
    private func isAuthorized(
        _ user: UserID,
        _ invitation: TeamInvitation,
        _ operators: any OperatorDirectory,
        _ view: some RecordView
    ) async throws -> Bool {
        // An erased user and a removed operator have no roles, even while their memberships remain.
        guard try await view.userExists(user) || operators.roles(of: user) != nil else { return false }
        let roles = try await view.effectiveSiteRoles(of: user, for: .standingGrant, operators: operators)
        if roles.contains(.admin), invitation.isByAdmin || user != invitation.inviter { return true }
        return try await view.effectiveRole(of: user, in: invitation.organization, for: .standingGrant) == .owner
    }

    // MARK: Activity

    /// Returns the activity log, newest first. Requires a manager.
    package func activity(
        of id: OrganizationID,
        _ page: PageRequest,
        _ actor: Actor
    ) async throws -> Page<Stored<ActivityEntry>> {
        let snapshot = try await services.database.snapshot()
        try await services.require(.manager, in: id, actor, snapshot)
        return try await snapshot.records(under: ActivityEntry.keys(of: id), page)
    }
}

extension ActivityAction {
    fileprivate static let withdrawn = ActivityAction("invitation-withdrawn", "withdrew an invitation")
}

extension DomainError {
    fileprivate static let tooManyInvitations = DomainError(
        .conflict,
        "too-many-invitations",
        "The limit is \(Teams.invitationLimit) open invitations. Withdraw one first."
    )

    fileprivate static let invitationEnded = DomainError(
        .gone,
        "invitation-ended",
        "This invitation was used or withdrawn, or has expired. Ask for a new one."
    )
}

public import DomainCore
public import KVStore

/// Manages organizations and their members. An *owner* has that role in the organization, and an *admin* is an admin of
/// the site, who need not be a member.
public struct Organizations: Sendable {
    private let services: Services
    private let requests: Requests

    /// The maximum number of members per organization.
    public static let memberLimit = 900

    public init(_ services: Services) {
        self.services = services
        requests = Requests(services)
    }

    // MARK: Authorization

    /// Returns a user's effective role in an organization, or nil for a non-member and a blocked user. A manager or an
    /// owner who lacks a required second factor gets `member`. If `view` is a transaction, it commits only if the role
    /// is unchanged.
    public func role(
        of user: UserID,
        in organization: OrganizationID,
        _ view: some RecordView
    ) async throws(TransactionError) -> OrganizationRole? {
        try await view.effectiveRole(of: user, in: organization)
    }

    // MARK: Organizations

    /// Creates an organization owned by the caller.
    ///
    /// - Parameters:
    ///   - key: The idempotency key, if any. Retries with the same key create one organization and get the same
    ///     response.
    ///   - answer: Builds the response to record.
    /// - Throws: `invalid`, or a store error.
    public func create(
        name: String,
        _ actor: Actor,
        once key: RequestKey?,
        answer: (Organization) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try Organization.check(name: name)
        let id: OrganizationID = try await services.ids.mint()
        return try await requests.run(key, .init(.organization, id)) { transaction in
            answer(try await create(id, name: name, owner: actor.user, in: transaction))
        }
    }

    /// - Parameter name: Already validated.
    package func create(
        _ id: OrganizationID,
        name: String,
        owner: UserID,
        in transaction: Transaction
    ) async throws -> Organization {
        let now = try await transaction.now()
        let organization = Organization(id: id, name: name, createdAt: now)
        try transaction.insert(organization, at: .organization(id))
        try await transaction.save(Membership(organization: id, user: owner, role: .owner, since: now), replacing: nil)
        return organization
    }

    /// Returns an organization. Names are public, but a personal organization is only visible to its user.
    ///
    /// - Throws: `not-found`.
    public func organization(_ id: OrganizationID, _ actor: Actor) async throws -> Stored<Organization> {
        let snapshot = try await services.database.snapshot()
        if id == .personal(actor.user), let user = try await snapshot.record(User.self, at: .user(actor.user)) {
            let personal = Organization(id: id, name: user.record.profile.name, createdAt: user.record.createdAt)
            return Stored(personal, version: user.version)
        }
        guard let found = try await snapshot.record(Organization.self, at: .organization(id)) else {
            throw DomainError.notFound
        }
        return found
    }

    /// Renames an organization. Requires an owner or an admin.
    ///
    /// - Throws: `invalid`, `forbidden`, `not-found`, `precondition-failed`, or a store error.
    public func rename(
        _ id: OrganizationID,
        to name: String,
        ifVersion version: Timestamp,
        _ actor: Actor
    ) async throws -> Stored<Organization> {
        try Organization.check(name: name)
        let committed = try await services.database.transact { transaction in
            let found = try await found(id, transaction)
            try await requireOwner(id, actor, transaction)
            guard found.version == version else { throw DomainError.stale }
            var organization = found.record
            organization.name = name
            organization.updatedAt = try await transaction.now()
            transaction.put(organization, at: .organization(id))
            try await services.recordActivity(.organizationRenamed, by: actor.user, for: id, in: transaction)
            return organization
        }
        return Stored(committed.value, version: committed.timestamp)
    }

    /// Sets whether owners and managers need a second factor. Requires an owner or an admin. A caller with a session
    /// must have a second factor, also to waive the rule.
    ///
    /// - Throws: `forbidden`, `not-found`, `second-factor-needed`, or a store error.
    package func setSecondFactor(isRequired: Bool, of id: OrganizationID, _ actor: Actor) async throws {
        _ = try await services.database.transact { transaction in
            var organization = try await found(id, transaction).record
            try await requireOwner(id, actor, transaction)
            guard organization.requiresSecondFactor != isRequired else { return }
            if actor.session != nil, try await transaction.activeFactor(of: actor.user) == nil {
                throw DomainError.secondFactorNeeded
            }
            let action: SensitiveAction = isRequired ? .secondFactorRequired : .secondFactorWaived
            try await services.recordSensitive(action, by: actor.user, for: id, in: transaction)
            if isRequired { transaction.allowDiskReserve() }
            organization.requiresSecondFactor = isRequired
            transaction.put(organization, at: .organization(id))
        }
    }

    /// Lists a user's memberships, including those not yet accepted. Their personal organization is not among them.
    public func memberships(of user: UserID, _ page: PageRequest) async throws -> Page<Stored<Membership>> {
        try await services.database.snapshot().records(under: .memberships(user), page)
    }

    // MARK: Members

    /// Lists the members of an organization. Requires a member or an admin.
    ///
    /// - Throws: `not-found`, `forbidden`.
    public func members(
        of id: OrganizationID,
        _ page: PageRequest,
        _ actor: Actor
    ) async throws -> Page<Stored<Membership>> {
        let snapshot = try await services.database.snapshot()
        if id == .personal(actor.user), let user = try await snapshot.record(User.self, at: .user(actor.user)) {
            guard page.after == nil else { return Page(items: [], places: [], next: nil) }
            let owner = Membership(organization: id, user: actor.user, role: .owner, since: user.record.createdAt)
            let cursor = DomainKey.members(id).appending(actor.user).bytes
            return Page(items: [Stored(owner, version: user.version)], places: [cursor], next: nil)
        }
        guard try await snapshot.record(Organization.self, at: .organization(id)) != nil else {
            throw DomainError.notFound
        }
        let role = try await role(of: actor.user, in: id, snapshot)
        guard role != nil || actor.isAdmin else { throw DomainError.forbidden }
        return try await snapshot.records(under: .members(id), page)
    }

    /// Adds a member or changes a member's role. Requires an owner or an admin. A new member has the role at once,
    /// before they have accepted it.
    ///
    /// - Throws: `not-found`, `forbidden`, `unknown-user`, `last-owner`, `too-many-members`, or a store error.
    public func setRole(
        _ role: OrganizationRole,
        of user: UserID,
        in id: OrganizationID,
        _ actor: Actor
    ) async throws -> Membership {
        try await services.database.transact { transaction in
            _ = try await found(id, transaction)
            try await requireOwner(id, actor, transaction)
            let members = try await transaction.members(of: id)
            if !members.contains(where: { $0.user == user && $0.role == role }) {
                try await log(.roleSet(role), of: user, in: id, actor, transaction)
            }
            if let known = members.first(where: { $0.user == user }) {
                if role != .owner { try await transaction.requireOtherOwner(than: user, among: members) }
                try await announce(RoleChanged(known, to: role, by: actor.user), among: members, transaction)
                if role < known.role { transaction.allowDiskReserve() }
                var changed = known
                changed.role = role
                return try await save(changed, replacing: known, transaction)
            }
            guard try await transaction.account(user) != nil else {
                throw DomainError(.absent, "unknown-user", "There is no such user.")
            }
            guard members.count < Self.memberLimit else {
                throw DomainError(.conflict, "too-many-members", "The limit is \(Self.memberLimit) members.")
            }
            var new = Membership(organization: id, user: user, role: role, since: try await transaction.now())
            if user != actor.user { new.addedBy = actor.user }
            new = try await save(new, replacing: nil, transaction)
            try await announce(RoleChanged(added: new, by: actor.user), among: members, transaction)
            return new
        }.value
    }

    /// Removes a member. Requires an owner, an admin, or that member. Removing a non-member is a no-op.
    ///
    /// - Throws: `not-found`, `forbidden`, `last-owner`, or a store error.
    public func remove(_ user: UserID, from id: OrganizationID, _ actor: Actor) async throws {
        _ = try await services.database.transact { transaction in
            _ = try await found(id, transaction)
            if actor.user != user { try await requireOwner(id, actor, transaction) }
            let members = try await transaction.members(of: id)
            guard let member = members.first(where: { $0.user == user }) else { return }
            try await transaction.requireOtherOwner(than: user, among: members)
            try await announce(RoleChanged(member, to: nil, by: actor.user), among: members, transaction)
            if actor.user == user {
                let leaving: ActivityAction = member.namedUser.consent == .invited ? .memberDeclined : .memberLeft
                try await services.recordActivity(leaving, by: user, for: id, subject: user.rawValue, in: transaction)
            } else {
                try await log(.memberRemoved, of: user, in: id, actor, transaction)
            }
            transaction.allowDiskReserve()
            try await transaction.remove(member)
        }
    }

    /// Adds a user who has accepted an invitation. A member keeps a role that is higher than the invitation's.
    ///
    /// - Throws: `too-many-members`, or a store error.
    package func admit(
        _ user: UserID,
        as role: OrganizationRole,
        to id: OrganizationID,
        invitedBy inviter: UserID,
        _ transaction: Transaction
    ) async throws -> Membership {
        let members = try await transaction.members(of: id)
        let known = members.first { $0.user == user }
        guard known != nil || members.count < Self.memberLimit else {
            throw DomainError(.conflict, "too-many-members", "The limit is \(Self.memberLimit) members.")
        }
        let now = try await transaction.now()
        var member = known ?? Membership(organization: id, user: user, role: role, since: now)
        member.role = max(member.role, role)
        member.addedBy = nil
        member = try await save(member, replacing: known, transaction)
        let change =
            known.map { RoleChanged($0, to: member.role, by: inviter) } ?? RoleChanged(added: member, by: inviter)
        try await announce(change, among: members, transaction)
        return member
    }

    // MARK: Helpers

    /// Stores a membership, and records the time if the member becomes an owner.
    private func save(_ member: Membership, replacing old: Membership?, _ txn: Transaction) async throws -> Membership {
        var member = member
        if member.role == .owner, old?.role != .owner { member.promotedAt = try await txn.now() }
        try await txn.save(member, replacing: old)
        return member
    }

    private func log(
        _ action: SensitiveAction,
        of member: UserID,
        in id: OrganizationID,
        _ actor: Actor,
        _ transaction: Transaction
    ) async throws {
        try await services.recordSensitive(action, by: actor.user, for: id, subject: member.rawValue, in: transaction)
    }

    /// Schedules a ``RoleChanged`` job if the change needs a notification or a handover.
    ///
    /// - Parameter members: The members before the change.
    private func announce(
        _ change: RoleChanged,
        among members: [Membership],
        _ transaction: Transaction
    ) async throws(TransactionError) {
        guard change.isPromotion || change.isDismissal || change.endsOwnership || change.newRole == nil else { return }
        var change = change
        let concerned = members.filter { $0.role == .owner || ($0.user == change.user && !change.isPromotion) }
        change.witnesses = concerned.filter { $0.addedBy == nil }.map(\.user)
        change.revision = try await transaction.startTimestamp().rawValue
        try transaction.schedule(change, at: Home(of: change.organization), due: services.now)
    }

    private func found(_ id: OrganizationID, _ transaction: Transaction) async throws -> Stored<Organization> {
        guard let found = try await transaction.record(Organization.self, at: .organization(id)) else {
            throw DomainError.notFound
        }
        return found
    }

    private func requireOwner(_ id: OrganizationID, _ actor: Actor, _ transaction: Transaction) async throws {
        guard try await role(of: actor.user, in: id, transaction) == .owner || actor.isAdmin else {
            throw DomainError.forbidden
        }
        try await transaction.recordAction(of: actor.user, for: id)
    }
}

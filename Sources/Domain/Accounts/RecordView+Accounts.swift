package import DomainCore
package import KVStore

/// The readers of users and organizations. An erased user and a personal organization have no record.
extension RecordView {
    package func user(_ id: UserID) async throws(TransactionError) -> User? {
        try await record(at: .user(id))?.record
    }

    package func userExists(_ id: UserID) async throws(TransactionError) -> Bool {
        try await get(DomainKey.user(id).bytes) != nil
    }

    package func userID(named name: Username) async throws(TransactionError) -> UserID? {
        try await record(UsernameEntry.self, at: .username(name))?.record.user
    }

    /// Returns the user for whom an address is confirmed.
    package func userID(confirmed address: FoldedAddress) async throws(TransactionError) -> UserID? {
        try await record(UsernameEntry.self, at: AddressIndex.holder(of: address))?.record.user
    }

    package func credentials(of user: UserID) async throws(TransactionError) -> Credentials? {
        try await record(at: .credentials(user))?.record
    }

    func activeFactor(of user: UserID) async throws(TransactionError) -> SecondFactor? {
        let factor = try await record(SecondFactor.self, at: SecondFactor.key(of: user))?.record
        return factor?.isActive == true ? factor : nil
    }

    package func block(of user: UserID) async throws(TransactionError) -> Stored<UserBlock>? {
        try await record(at: UserBlock.key(user))
    }

    package func isBlocked(_ user: UserID) async throws(TransactionError) -> Bool { try await block(of: user) != nil }

    package func organization(_ id: OrganizationID) async throws(TransactionError) -> Organization? {
        try await record(at: .organization(id))?.record
    }

    /// Returns an organization's name or, for a personal organization, its user's name.
    package func displayName(of id: OrganizationID) async throws(TransactionError) -> String? {
        if let found = try await organization(id) { return found.name }
        return try await user(UserID(id.rawValue))?.profile.name
    }

    package func profile(of id: OrganizationID) async throws(TransactionError) -> OrganizationProfile? {
        try await record(at: OrganizationProfile.key(id))?.record
    }

    /// Returns the day on which the organization's year begins.
    package func yearStart(of id: OrganizationID) async throws(TransactionError) -> TaxYearStart {
        try await profile(of: id)?.taxYearStart ?? .january
    }

    /// Returns all members, in the order of their ids. Their roles decide no access: see `staff(of:atLeast:for:)`.
    package func members(of id: OrganizationID) async throws(TransactionError) -> [Membership] {
        try await allRecords(under: .members(id)).map(\.record)
    }

    /// Returns all memberships, in the order of their organizations' ids.
    func memberships(of user: UserID) async throws(TransactionError) -> [Membership] {
        try await allRecords(under: .memberships(user)).map(\.record)
    }

    func membership(of user: UserID, in id: OrganizationID) async throws(TransactionError) -> Membership? {
        try await record(at: .members(id).appending(user))?.record
    }

    /// Returns the time at which a user's present membership began.
    package func joinTime(of user: UserID, in id: OrganizationID) async throws(TransactionError) -> Instant? {
        try await membership(of: user, in: id)?.since
    }

    /// Returns the organizations in which a user has accepted a role, even if they cannot exercise it now. A block or a
    /// missing second factor ends no responsibility, such as that for debts.
    package func responsibilities(
        of user: UserID,
        atLeast least: OrganizationRole
    ) async throws(TransactionError) -> [OrganizationID] {
        try await memberships(of: user).filter { $0.role >= least && $0.addedBy == nil }.map(\.organization)
    }
}

/// Batch readers. Each takes one round trip per thousand keys, and returns one element per argument, in order.
extension Snapshot {
    package func users(_ ids: [UserID]) async throws(TransactionError) -> [User?] {
        try await optionalRecords(at: ids.map(DomainKey.user))
    }

    package func userIDs(named names: [Username]) async throws(TransactionError) -> [UserID?] {
        let found: [UsernameEntry?] = try await optionalRecords(at: names.map(DomainKey.username))
        return found.map { $0?.user }
    }

    package func organizations(_ ids: [OrganizationID]) async throws(TransactionError) -> [Organization?] {
        try await optionalRecords(at: ids.map(DomainKey.organization))
    }

    /// The batch form of `displayName(of:)`.
    package func displayNames(of ids: [OrganizationID]) async throws(TransactionError) -> [String?] {
        let keys = ids.map(DomainKey.organization) + ids.map { .user(UserID($0.rawValue)) }
        let found = try await entries(at: keys)
        return try ids.indices.map { index throws(TransactionError) in
            if let entry = found[index] { return try Stored<Organization>(entry, at: keys[index].bytes).record.name }
            guard let entry = found[ids.count + index] else { return nil }
            return try Stored<User>(entry, at: keys[ids.count + index].bytes).record.profile.name
        }
    }
}

package import DomainCore

extension Table {
    package static let users = Table(0x10)
    static let usernames = Table(0x11)
    package static let credentials = Table(0x12)
    package static let sessions = Table(0x13)
    static let revocations = Table(0x14)
    static let userList = Table(0x15)
    static let addressHolders = Table(0x16)
    static let addressListings = Table(0x17)
    package static let organizations = Table(0x18)
    package static let members = Table(0x19)
    static let memberships = Table(0x1A)
    static let formerAddresses = Table(0x1B)
    static let secondFactors = Table(0x1C)
    static let userAllowances = Table(0x1D)
    package static let userBlocks = Table(0x1E)
    package static let passwordResets = Table(0x45)
    package static let resetsOfUsers = Table(0x46)
    static let addressBackfill = Table(0x4A)
    static let addressAllowances = Table(0x4C)
    package static let blockList = Table(0x4F)
    package static let organizationProfiles = Table(0x55)
    package static let activity = Table(0x57)
    package static let guestAddresses = Table(0x72)
    package static let reservedGuestIDs = Table(0x75)
    package static let agentBackfill = Table(0xAB)
    package static let agentIndex = Table(0xAF)
}

extension AccountsCapability {
    package static let tables: [any DeclaredTables] = [
        User.table, Membership.table, UserBlock.table, PrivateProfiles.table, HiddenOrganization.table,
        StorageCharge.files, StorageCharge.sums, SiteOwners.table, SecurityEntry.table,
        TableDeclaration(
            .credentials,
            "credentials",
            key: "user",
            value: .record(Credentials.self),
            personalData: .erased("deleted in the first commit"),
            references: leadingUser
        ),
        TableDeclaration(
            .sessions,
            "sessions",
            key: "user │ session",
            value: .record(SessionFamily.self),
            personalData: .erased("deleted in the first commit")
        ),
        TableDeclaration(
            .revocations,
            "revocations",
            key: "time │ user │ session or epoch",
            value: .record(Revocation.self),
            personalData: .none
        ),
        // Not a `TableIndex`: the rows depend on two records, the user and their former addresses.
        TableDeclaration(
            .addressListings,
            "address-listings",
            key: "folded address │ user",
            value: .record(UsernameEntry.self),
            personalData: .erased("deleted in the first commit"),
            references: UsernameEntry.userKey
        ),
        TableDeclaration(
            .addressBackfill,
            "address-backfill",
            key: "",
            value: .bytes("whether the backfill is complete"),
            personalData: .none
        ),
        TableDeclaration(
            .formerAddresses,
            "former-addresses",
            key: "user",
            value: .record(FormerAddresses.self),
            personalData: .erased("deleted in the first commit")
        ),
        TableDeclaration(
            .secondFactors,
            "second-factors",
            key: "user",
            value: .record(SecondFactor.self),
            personalData: .deleted
        ),
        TableDeclaration(
            .userAllowances,
            "user-allowances",
            key: "user │ kind",
            value: .record(Allowance.Usage.self),
            personalData: .deleted
        ),
        TableDeclaration(
            .addressAllowances,
            "address-allowances",
            key: "hash of a mailbox or phone number",
            value: .record(Allowance.Usage.self),
            personalData: .retained("a count under a hash; erasing an account must not renew a stranger's limit")
        ),
        TableDeclaration(
            .passwordResets,
            "password-resets",
            key: "digest of the token",
            value: .record(PasswordReset.self),
            personalData: .erased("deleted through the user's list")
        ),
        // Not a `TableIndex`: a row outlives its reset, because the hourly limit counts it.
        TableDeclaration(
            .resetsOfUsers,
            "password-resets-of-users",
            key: "user │ newest reset first",
            value: .record(PasswordResetListing.self),
            personalData: .deleted
        ),
        // Not a `TableIndex`: an erasure by the release of feature level 3 deletes the row later than the user.
        TableDeclaration(
            .agentIndex,
            "agents",
            key: "user",
            value: .record(UsernameEntry.self),
            personalData: .erased("deleted in the first commit")
        ),
        TableDeclaration(
            .agentBackfill,
            "agent-backfill",
            key: "2",
            value: .bytes("whether the backfill is complete"),
            personalData: .none,
            where: .byte(2...2, at: 0)
        ),
        TableDeclaration(
            .organizations,
            "organizations",
            key: "organization",
            value: .record(Organization.self),
            personalData: .retained("an organization's own name; a personal organization has no record")
        ),
    ]

    package static let backfillScans = [AddressIndex.scan, AgentIndex.scan]

    @Sendable private static func leadingUser(_ row: ScannedEntry) throws -> DomainKey {
        var key = row.key
        return .user(UserID(try key.number()))
    }
}

extension User: TableRecord {
    package static let table = RecordTable<User>(
        TableDeclaration(
            .users,
            "users",
            key: "user",
            value: .record(User.self),
            personalData: .erased("deleted in the first commit")
        ),
        indexes: [byName, newestFirst, byConfirmedAddress],
        key: { .user($0.id) }
    )

    /// A guest user does not hold their user name, so an account may have it.
    private static let byName = TableIndex<User>(
        .usernames,
        "user-names",
        key: "folded user name",
        value: .record(UsernameEntry.self),
        isUnique: true,
        entries: { $0.id.isGuest ? [] : [IndexEntry(.username($0.username), UsernameEntry($0.id))] },
        record: UsernameEntry.userKey
    )

    static let newestFirst = TableIndex<User>(
        .userList,
        "user-list",
        key: "newest user first",
        value: .record(UsernameEntry.self),
        entries: { $0.id.isGuest ? [] : [IndexEntry(UserList.key(of: $0.id), UsernameEntry($0.id))] },
        record: UsernameEntry.userKey
    )

    private static let byConfirmedAddress = TableIndex<User>(
        .addressHolders,
        "address-holders",
        key: "folded address",
        value: .record(UsernameEntry.self),
        entries: { $0.isEmailConfirmed ? [IndexEntry(AddressIndex.holder(of: $0.address), UsernameEntry($0.id))] : [] },
        record: UsernameEntry.userKey
    )
}

extension UsernameEntry {
    @Sendable fileprivate static func userKey(_ row: ScannedEntry) throws -> DomainKey {
        .user(try row.record(Self.self).user)
    }
}

extension Membership: TableRecord {
    package static let table = RecordTable<Membership>(
        TableDeclaration(
            .members,
            "members",
            key: "organization │ user",
            value: .record(Membership.self),
            personalData: .erased("the user's rows are deleted"),
            references: { .organization(try $0.record(Membership.self).organization) }
        ),
        indexes: [ofUser],
        key: { $0.key }
    )

    private static let ofUser = TableIndex<Membership>(
        .memberships,
        "memberships",
        key: "user │ organization",
        value: .record(Membership.self),
        entries: { [IndexEntry(.memberships($0.user).appending($0.organization), $0)] },
        record: { try $0.record(Membership.self).key }
    )

    private var key: DomainKey { .members(organization).appending(user) }
}

extension UserBlock: TableRecord {
    package static let table = RecordTable<UserBlock>(
        TableDeclaration(
            .userBlocks,
            "user-blocks",
            key: "user",
            value: .record(UserBlock.self),
            personalData: .erased("deleted in the first commit")
        ),
        indexes: [listed],
        key: { key($0.user) }
    )

    private static let listed = TableIndex<UserBlock>(
        .blockList,
        "blocked-users",
        key: "user",
        value: .record(UserBlock.self),
        entries: { [IndexEntry(list.appending($0.user), $0)] },
        record: { key(try $0.record(UserBlock.self).user) }
    )
}

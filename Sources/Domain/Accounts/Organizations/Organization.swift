public import DomainCore

/// A non-profit organization, which owns events, meetings and reports. Its members act on its behalf.
///
/// Every user also has an implicit personal organization. It has the user's id, and the user is its only member and
/// owner.
public struct Organization: Record, Hashable {
    public let id: OrganizationID
    /// The name, which is public.
    public internal(set) var name: String
    public let createdAt: Instant
    public internal(set) var updatedAt: Instant
    /// Whether owners and managers have their role only with a second factor. Without one, they act as members.
    package internal(set) var requiresSecondFactor = false
    public var unknownFields = UnknownFields()

    init(id: OrganizationID, name: String, createdAt: Instant) {
        self.id = id
        self.name = name
        self.createdAt = createdAt
        updatedAt = createdAt
    }

    public init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        name = try reader.text(2)
        createdAt = try reader.instant(3)
        updatedAt = try reader.instant(4)
        requiresSecondFactor = try reader.flag(ifPresent: 5) ?? false
    }

    public func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.text(2, name)
        writer.instant(3, createdAt)
        writer.instant(4, updatedAt)
        writer.flag(5, requiresSecondFactor ? true : nil)
    }

    package static func check(name: String) throws(DomainError) {
        var faults = ValidationErrorCollector()
        faults.check("/name", name, characters: 1...200)
        try faults.finish()
    }
}

extension OrganizationID {
    /// Returns the id of a user's personal organization.
    public static func personal(_ user: UserID) -> OrganizationID { OrganizationID(user.rawValue) }
}

/// A user's membership in an organization.
public struct Membership: Record, Hashable {
    public let organization: OrganizationID
    public let user: UserID
    public internal(set) var role: OrganizationRole
    /// The time at which the user joined.
    public let since: Instant
    /// The user who added this member, until the member accepts or first acts for the organization. Anybody can be
    /// added without being asked, so such a member has not consented yet. The role applies even so. Nil means accepted,
    /// which includes the founder and memberships from before feature level 3.
    package internal(set) var addedBy: UserID?
    /// When the member was last made an owner. Nil for the founder, and if that was below feature level 6.
    var promotedAt: Instant?
    public var unknownFields = UnknownFields()

    init(organization: OrganizationID, user: UserID, role: OrganizationRole, since: Instant) {
        self.organization = organization
        self.user = user
        self.role = role
        self.since = since
    }

    public init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        user = try reader.id(2)
        role = try reader.choice(3)
        since = try reader.instant(4)
        addedBy = try reader.id(ifPresent: 5)
        promotedAt = try reader.instant(ifPresent: 6)
    }

    public func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.id(2, user)
        writer.choice(3, role)
        writer.instant(4, since)
        writer.id(5, addedBy)
        writer.instant(6, promotedAt)
    }
}

extension DomainKey {
    package static func organization(_ id: OrganizationID) -> DomainKey {
        DomainKey(.organizations, in: Bucket(of: id)).appending(id)
    }

    /// Returns the prefix of an organization's members.
    static func members(_ id: OrganizationID) -> DomainKey {
        DomainKey(.members, in: Bucket(of: id)).appending(id)
    }

    /// Returns the prefix of a user's memberships.
    static func memberships(_ id: UserID) -> DomainKey {
        DomainKey(.memberships, in: Bucket(of: id)).appending(id)
    }
}

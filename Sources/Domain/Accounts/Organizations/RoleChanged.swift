package import DomainCore

/// Follows up on a member who gained or lost the right to act for an organization.
///
/// It also runs when any member is removed, and when ownership is given or taken away. It sends the notifications and,
/// after a dismissal, pauses the member's webhooks and hands over their work. Giving the role back does not resume the
/// webhooks.
package struct RoleChanged: Job {
    package static let kind = JobKind(105, "role-changed")
    package let organization: OrganizationID
    package let user: UserID
    /// The user who made the change.
    package let actor: UserID
    /// Nil if the user was not a member.
    let oldRole: OrganizationRole?
    /// Nil if the user was removed.
    package let newRole: OrganizationRole?
    /// The users who are notified even if they have left by then: the owners before the change, and the user if they
    /// lose a role. It omits members who never accepted. Empty in a job that was stored below feature level 4.
    package internal(set) var witnesses: [UserID] = []
    /// Distinguishes changes that are due at the same time. Stored only in the job's key.
    package internal(set) var revision: UInt64 = 0
    package var subject: UInt64 { user.rawValue }
    package var unknownFields = UnknownFields()

    /// Whether the user's role has risen to manager or owner.
    package var isPromotion: Bool { (newRole ?? .member) > (oldRole ?? .member) }
    /// Whether the user was a manager or an owner, and is now neither.
    package var isDismissal: Bool { (oldRole ?? .member) >= .manager && (newRole ?? .member) < .manager }
    package var endsOwnership: Bool { oldRole == .owner && newRole != .owner }

    init(added member: Membership, by actor: UserID) {
        organization = member.organization
        user = member.user
        self.actor = actor
        oldRole = nil
        newRole = member.role
    }

    init(_ member: Membership, to role: OrganizationRole?, by actor: UserID) {
        organization = member.organization
        user = member.user
        self.actor = actor
        oldRole = member.role
        newRole = role
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        user = try reader.id(2)
        actor = try reader.id(3)
        oldRole = try reader.choice(ifPresent: 4)
        newRole = try reader.choice(ifPresent: 5)
        witnesses = try reader.numbers(6).map { UserID($0) }
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.id(2, user)
        writer.id(3, actor)
        writer.choice(4, oldRole)
        writer.choice(5, newRole)
        writer.numbers(6, witnesses.map(\.rawValue))
    }
}

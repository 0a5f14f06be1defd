/// A user's platform-wide roles. For roles within an organization, see ``OrganizationRole``.
///
/// Only ``agent`` and ``admin`` give access; no permission check reads the others. The roles are stored as a bit set,
/// so that an older version preserves roles added by a newer one.
public struct Roles: OptionSet, Hashable, Sendable {
    public let rawValue: UInt64

    public init(rawValue: UInt64) { self.rawValue = rawValue }

    /// Every user has this role, and it cannot be removed.
    public static let donor = Roles(rawValue: 1 << 0)
    /// A label. The right to run events and meetings comes from an ``OrganizationRole``.
    public static let organizer = Roles(rawValue: 1 << 1)
    /// A label. The right to work as a helper comes from an organization's engagement.
    public static let associate = Roles(rawValue: 1 << 2)
    /// Handles support cases.
    public static let agent = Roles(rawValue: 1 << 3)
    /// Runs the site, and assigns these roles.
    public static let admin = Roles(rawValue: 1 << 4)

    /// All roles with their API names.
    public static let names: [(role: Roles, name: String)] = [
        (.donor, "donor"), (.organizer, "organizer"), (.associate, "associate"), (.agent, "agent"), (.admin, "admin"),
    ]

    /// Looks up a role by name. Returns nil if the name is unknown.
    public init?(named name: String) {
        guard let found = Self.names.first(where: { $0.name == name }) else { return nil }
        self = found.role
    }

    /// The names of the roles, always in the same order.
    public var names: [String] { Self.names.filter { contains($0.role) }.map(\.name) }
}

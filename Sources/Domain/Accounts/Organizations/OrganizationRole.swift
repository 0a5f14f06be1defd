/// A member's role in an organization.
public enum OrganizationRole: UInt64, Hashable, Comparable, Sendable, CaseIterable {
    /// Can check tickets at the door, and view data that is restricted to members. Pages call this role "door staff".
    case member = 1
    /// Can manage the organization's events, donors, books, meetings and reports.
    case manager = 2
    /// Can also manage its members, and change its profile, saved bank account and receipt settings.
    case owner = 3

    /// Looks up a role by name. Returns nil if the name is unknown.
    public init?(named name: String) {
        guard let found = Self.allCases.first(where: { $0.name == name }) else { return nil }
        self = found
    }

    /// The name used in the API.
    public var name: String {
        switch self {
        case .member: "member"
        case .manager: "manager"
        case .owner: "owner"
        }
    }

    /// Orders by privilege, lowest first.
    public static func < (a: OrganizationRole, b: OrganizationRole) -> Bool { a.rawValue < b.rawValue }
}

package import APISiteServices
import KVStore

/// A visit to the pages of the organization in the path, by a member or by an admin, who counts as an owner.
package struct OrganizationVisit: Sendable {
    package let id: OrganizationID
    package let actor: Actor
    package let role: OrganizationRole
    /// Nil for the caller's personal organization.
    package let identity: OrganizationIdentity?

    /// - Throws: 404 if the organization does not exist or is another user's personal one, even for an admin. 403 if
    ///   the caller has no role or a lower one than `least`.
    package init(_ call: PageCall, as least: OrganizationRole, _ platform: Platform) async throws {
        id = try call.id("organization")
        actor = try call.actor()
        let snapshot = try await platform.services.database.snapshot()
        role = try await platform.services.require(least, in: id, actor, snapshot)
        identity = try await snapshot.identity(of: id)
    }

    package var name: String { identity?.name ?? "Your personal events" }

    package var home: String { "/organizations/\(id)" }
}

/// The organizations that a user belongs to, for the partial `your-organizations`.
package struct YourOrganizations: Sendable {
    struct Row: Sendable {
        let address: String
        let name: String
        let role: String
    }

    let rows: [Row]
    let personal: String

    package init(of user: UserID, _ platform: Platform) async throws {
        let snapshot = try await platform.services.database.snapshot()
        let roles = try await snapshot.effectiveRoles(of: user)
        let identities = try await snapshot.identities(of: roles.map(\.organization))
        rows = roles.compactMap { held in
            identities[held.organization].map {
                Row(address: "/organizations/\($0.id)", name: $0.name, role: held.role.label)
            }
        }
        personal = "/organizations/\(user)"
    }
}

extension OrganizationRole {
    /// The title at the start of a line.
    package var label: String { title.prefix(1).uppercased() + title.dropFirst() }
}

package import APIRequestHandling
import APISiteServices
import HTTPTypes
import KVStore

/// `/v1/organizations`: organizations and their members. The site's admins can also rename any organization, and list
/// and manage its members. An added member has their role at once, before they accept it.
package struct OrganizationRoutes: RouteGroup {
    static let title = "Organizations"
    static let about = """
        Organizations own events and reports. The creator becomes an owner, and owners manage the members. Each user \
        also has a personal organization, which has the user's ID and cannot have other members.
        """
    static let problems = [lastOwner, tooManyMembers]

    static let lastOwner = ProblemKind("last-owner", 409, "An organization needs an owner.")
    package static let tooManyMembers = ProblemKind("too-many-members", 409, "The organization has too many members.")

    private let organizations: Organizations

    init?(_ services: APIServices) {
        guard let users = services.users else { return nil }
        organizations = users.organizations
    }

    var routes: [Route] { ofOrganizations + ofMembers }

    private var ofOrganizations: [Route] {
        [
            Route(
                .get("/v1/organizations"),
                "Lists the organizations that the caller is a member of, without their personal one.",
                for: .users,
                reply: .page(OrganizationSchemas.membership.stored, .unspecified)
            ) { call in
                try await organizations.memberships(of: call.user(), call.page)
            },
            Route(
                .createOrganization,
                "Creates an organization. The caller becomes its owner.",
                for: .users,
                key: .optional,
                body: OrganizationSchemas.name,
                reply: .recorded(OrganizationSchemas.organization, hasVersion: true)
            ) { call in
                try await organizations.create(
                    name: call.body,
                    call.actor(),
                    once: call.key,
                    answer: OrganizationSchemas.created
                )
            },
            Route(
                .get("/v1/organizations/{id}"),
                "Returns an organization. For any authenticated user, but a personal one only for its user.",
                for: .users(foreign: 200),
                reply: .stored(OrganizationSchemas.organization.stored)
            ) { call in
                try await organizations.organization(call.id("id"), call.actor())
            },
            Route(
                .patch("/v1/organizations/{id}"),
                "Renames an organization. For its owners.",
                for: .users(foreign: 403),
                hasVersion: true,
                body: OrganizationSchemas.name,
                reply: .stored(OrganizationSchemas.organization.stored)
            ) { call in
                try await organizations.rename(call.id("id"), to: call.body, ifVersion: call.version, call.actor())
            },
        ]
    }

    private var ofMembers: [Route] {
        [
            Route(
                .get("/v1/organizations/{id}/members"),
                "Lists the members of an organization. For members.",
                for: .users(foreign: 403),
                reply: .page(OrganizationSchemas.member.stored, .unspecified)
            ) { call in
                try await organizations.members(of: call.id("id"), call.page, call.actor())
            },
            Route(
                .put("/v1/organizations/{id}/members/{user}"),
                "Adds a member, or changes a member's role. For owners.",
                for: .users(foreign: 403),
                body: OrganizationSchemas.role,
                reply: .value(OrganizationSchemas.member, .unspecified),
                problems: [.unknownUser, Self.lastOwner, Self.tooManyMembers]
            ) { call in
                try await organizations.setRole(call.body, of: call.id("user"), in: call.id("id"), call.actor())
            },
            Route(
                .delete("/v1/organizations/{id}/members/{user}"),
                "Removes a member. Owners can remove any member, and members can remove themselves.",
                for: .users(foreign: 403),
                reply: .nothing,
                problems: [Self.lastOwner]
            ) { call in
                let actor = try call.actor()
                let user: UserID = try call.id("user")
                do {
                    try await organizations.remove(user, from: call.id("id"), actor)
                } catch let error as TransactionError where user == actor.user {
                    // A user who has left can no longer list the members, so point to their own memberships.
                    throw Problem(error, location: "/v1/organizations")
                }
            },
        ]
    }
}

extension Endpoint {
    package static let createOrganization = Endpoint.post("/v1/organizations")
}

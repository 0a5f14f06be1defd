package import APIRequestHandling
package import APISiteServices

/// Request and response schemas for organizations and their members. A member has their role even while their `consent`
/// is only `invited`.
package enum OrganizationSchemas {
    static let organization = ResponseSchema<Organization>(
        "Organization",
        about: "A non-profit organization: it owns events, and users act for it as its members.",
        [
            .id("id") { $0.id },
            .text("name") { $0.name },
            .time("createdAt") { $0.createdAt },
            .time("updatedAt") { $0.updatedAt },
        ]
    )

    /// A membership from the organization's side.
    static let member = ResponseSchema<Membership>(
        "Member",
        [
            .id("userId") { $0.user },
            .role { $0.role },
            .time("since") { $0.since },
            .consent,
        ]
    )

    /// A membership from the user's side.
    package static let membership = ResponseSchema<Membership>(
        "Membership",
        [
            .id("organizationId") { $0.organization },
            .role { $0.role },
            .time("since") { $0.since },
            .consent,
        ]
    )

    @Sendable static func name(_ body: inout Body) -> String {
        body.required("name", .text(1...200), "The organization's public name.")
    }

    @Sendable static func role(_ body: inout Body) -> OrganizationRole { body.required("role", .choice()) }
}

extension OrganizationRole: NamedCase {}

extension ResponseSchema<Membership>.Member {
    fileprivate static var consent: Self {
        .choice("consent", Consent.allCases.map(\.rawValue), "An added member is invited until they accept or act.") {
            $0.namedUser.consent.rawValue
        }
    }

    fileprivate static func role(_ part: @escaping @Sendable (Membership) -> OrganizationRole) -> Self {
        .choice(
            "role",
            OrganizationRole.allCases.map(\.name),
            "Managers act for the organization; owners also manage its members."
        ) { part($0).name }
    }
}

extension OrganizationSchemas {
    package static func created(_ made: Organization) -> RecordedResponse {
        organization.recorded(made, location: "/v1/organizations/\(made.id)")
    }
}

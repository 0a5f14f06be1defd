package import APIRequestHandling
package import APISiteServices

/// The caller's invitations of all kinds.
package struct ConsentRoutes: PlatformRouteGroup {
    package static let title = "Consent"
    package static let about = """
        An organization can add any user to its team, engage them, invite them to a meeting or give them a ticket. It \
        learns their name, address and position only after they have accepted or acted.
        """
    package static let problems: [ProblemKind] = []

    private let invitations: Invitations

    package init(_ services: APIServices, _ platform: Platform) {
        invitations = Invitations(platform.registry)
    }

    package var routes: [Route] {
        [
            Route(
                .get("/v1/users/me/invitations"),
                "Lists the invitations that the caller has not answered, by kind.",
                for: .users,
                reply: .page(Self.invitation)
            ) { call in
                try await invitations.list(of: call.user(), call.page)
            },
            Route(
                .post("/v1/users/me/invitations/accept"),
                "Accepts an invitation. Safe to repeat.",
                for: .users,
                body: Self.choice,
                reply: .nothing,
                problems: [.notFound]
            ) { call in
                try await invitations.source(of: call.body.kind).accept(call.body.subject, call.actor())
            },
            Route(
                .post("/v1/users/me/invitations/decline"),
                "Declines an invitation, if it is still open.",
                details: """
                    A membership, an engagement or a complimentary ticket ends. A ticket that was passed on returns to \
                    its buyer, or to the organization if the buyer has no address.
                    """,
                for: .users,
                body: Self.choice,
                reply: .nothing
            ) { call in
                try await invitations.source(of: call.body.kind).decline(call.body.subject, call.actor())
            },
        ]
    }

    private static let subject = "The id of the meeting or the ticket, or else of the organization."

    private static let invitation = ResponseSchema<Invitations.Entry>(
        "OpenInvitation",
        [
            .choice("kind", Invitation.Kind.allCases.map(\.rawValue)) { $0.kind.rawValue },
            .member("id", .id, subject) { $0.invitation.subject },
            .id("organizationId") { $0.invitation.organization },
            .text("title") { $0.invitation.title },
        ]
    )

    @Sendable private static func choice(_ body: inout Body) -> (kind: Invitation.Kind, subject: UInt64) {
        (
            body.required("kind", .choice(Invitation.Kind.self)),
            body.required("id", .id(SubjectID.self), subject).rawValue
        )
    }
}

extension Invitation.Kind: NamedCase {
    package var name: String { rawValue }
}

private struct SubjectID: Identifier {
    let rawValue: UInt64

    init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

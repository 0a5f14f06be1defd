import APIRequestHandling
import APISiteServices
import DomainDispatch
import HTTPTypes
import KVStore

/// The routes for associates (helpers): their engagement by an organization, their shifts, and their offers.
///
/// An associate gets automatic offers even before they accept the engagement. One who leaves an organization cannot be
/// engaged by it again until they delete their *refusal*.
struct AssociateRoutes: PlatformRouteGroup {
    static let title = "Associates"
    static let about = """
        An associate is a helper whom an organization has engaged. While they are online and their position is known, \
        they get offers, one at a time over all organizations. Skills and zones are compared without case and accents.
        """
    static let problems: [ProblemKind] = []

    private static let list = "/v1/organizations/{id}/associates"

    let associates: Associates
    let authentication: Authentication
    private let offers: DispatchOffers
    private let platform: Platform

    init(_ services: APIServices, _ platform: Platform) {
        self.platform = platform
        associates = platform.associates
        offers = platform.dispatchOffers
        authentication = services.sessions.authentication
    }

    var routes: [Route] { engagementRoutes + ownRoutes + offerRoutes }

    private var engagementRoutes: [Route] {
        [
            Route(
                .get(Self.list),
                "Lists an organization's associates. For managers.",
                for: .users(foreign: 404),
                reply: .page(AssociateSchemas.engaged)
            ) { call in
                try await associates.list(of: call.id("id"), for: call.user(), call.page)
            },
            Route(
                .put(Self.list + "/{user}"),
                "Engages a user, or replaces their skills and zones. For managers.",
                details: """
                    A user who is on shift for another organization can get offers at once. The user appears offline \
                    to the organization until they accept the engagement. After that, the list of free associates can \
                    reveal their position. An associate who has left cannot be engaged again without their consent.
                    """,
                for: .users(foreign: 404),
                bodyBytesLimit: 128 << 10,
                body: AssociateSchemas.Terms.read,
                reply: .value(AssociateSchemas.engaged),
                problems: [.unknownUser, .engagementRefused, .organizationHidden]
            ) { call in
                try await associates.engage(
                    call.id("user"),
                    in: call.id("id"),
                    skills: call.body.skills,
                    zones: call.body.zones,
                    by: call.user()
                )
            },
            Route(
                .delete(Self.list + "/{user}"),
                "Ends an engagement. For managers, and for the associate.",
                details: "Idempotent. An offer is withdrawn, an order searches again, and started work is billed. "
                    + "An order whose start is overdue may be `interrupted`, and then waits for `correct` or `waive`.",
                for: .users(foreign: 404),
                reply: .nothing
            ) { call in
                try await associates.dismiss(call.id("user"), from: call.id("id"), by: call.user())
            },
        ]
    }

    private var ownRoutes: [Route] {
        [
            Route(
                .get("/v1/associates/me"),
                "Returns the caller's shift, offer, order and balances.",
                details: "404 if no organization has ever engaged the caller.",
                for: .users,
                reply: .value(AssociateSchemas.status),
                problems: [.notFound]
            ) { call in
                try await associates.status(of: call.user())
            },
            feedRoute,
            Route(
                .delete("/v1/associates/me/refusals/{organization}"),
                "Lets an organization that the caller has left engage them again.",
                details: "Idempotent.",
                for: .users(foreign: 204),
                reply: .nothing
            ) { call in
                try await associates.allow(call.id("organization"), by: call.user())
            },
            Route(
                .put("/v1/associates/me/shift"),
                "Begins or ends the caller's shift.",
                details: """
                    Going online accepts the caller's engagement, if they have only one. Going offline declines an \
                    open offer, and an order goes on. Three expired offers in a row end the shift too.
                    """,
                for: .users,
                body: AssociateSchemas.shift,
                reply: .value(AssociateSchemas.status),
                problems: [.notFound]
            ) { call in
                try await associates.setShift(online: call.body, of: call.user())
            },
        ]
    }

    private var offerRoutes: [Route] {
        [
            Route(
                .acceptOffer,
                "Accepts an offer and the engagement with its organization, and returns the order.",
                details: "Repeating it returns the same order. 409 once the offer has expired, or has ended otherwise.",
                for: .users(foreign: 404),
                key: .optional,
                reply: .recorded(OrderSchemas.order, statuses: [200]),
                problems: [.illegalTransition]
            ) { call in
                try await DispatchResponses.order.run(storing: AssociateSchemas.accepted) {
                    try await offers.accept(
                        call.id("offer"),
                        by: call.user(),
                        once: call.key,
                        answer: $0
                    )
                }
            },
            Route(
                .declineOffer,
                "Declines an offer.",
                details: "The request is offered to the next free associate.",
                for: .users(foreign: 404),
                key: .optional,
                reply: .recorded(AssociateSchemas.offer, statuses: [200]),
                problems: [.illegalTransition]
            ) { call in
                try await offers.decline(
                    call.id("offer"),
                    by: call.user(),
                    once: call.key,
                    answer: AssociateSchemas.declined
                )
            },
        ]
    }
}

import APIGiving
import APIRequestHandling
package import APISiteServices
package import DomainDispatch
import HTTPTypes

/// The routes that create, list and cancel requests for an associate, and erase a telephone caller's details.
struct DispatchRequestRoutes: PlatformRouteGroup {
    static let title = "Dispatch requests"
    static let about = """
        A request is offered to one free associate after another, nearest first, until one accepts or `searchUntil` \
        has passed. Its requester and the managers of the service's organization may read and cancel it.
        """
    static let problems: [ProblemKind] = []

    private static let organization = QueryParameter(
        "organizationId",
        .id(OrganizationID.self),
        "Only the requests to this organization. For its managers."
    )

    private let requests: DispatchRequests
    private let creation: DispatchRequestCreation
    private let platform: Platform

    init(_ services: APIServices, _ platform: Platform) {
        self.platform = platform
        requests = platform.dispatchRequests
        creation = DispatchRequestCreation(services, platform)
    }

    var routes: [Route] {
        [
            Route(
                .createDispatchRequest,
                "Requests an associate.",
                details: """
                    The response shows the request before its first offer.

                    A request for a later time, up to 366 days ahead, is a booking. A user may have 200 requests that \
                    are scheduled or searching, including those for callers. They can make none for themselves while a \
                    bill of their own has been unpaid for more than `paymentSeconds`. Wrong promo codes have the same \
                    limit as for tickets.

                    The oldest request is served first. The search skips an associate whose accepted booking, of any \
                    organization, overlaps the request. Each of the two takes 30 minutes for the journey, which begins \
                    now at the earliest, and then its `minutes`, or without `minutes` at least an hour. When no other \
                    associate is left, those who let their offer expire are asked again. One search makes at most \
                    1,000 offers, and ends as `no-associate` after `searchSeconds`. A booking ends without a search if \
                    an outage lasts until an hour after its start.
                    """,
                for: .users,
                key: .required,
                body: DispatchRequestSchemas.Draft.read,
                reply: .recorded(DispatchRequestSchemas.request),
                problems: [
                    .outsideZones, .unknownService, .unknownPromoCode, ProblemKind.promoExhausted, .unpaidOrder,
                    .tooManyOpenRequests, .termsChanged, .servicePaused, .forbidden,
                ]
            ) { call in
                try await DispatchResponses.request.run(storing: DispatchRequestSchemas.created) {
                    try await creation.create(call.body, by: call.user(), once: call.requiredKey, answer: $0)
                }
            },
            Route(
                .get("/v1/dispatch/requests"),
                "Lists the caller's requests and those to the organizations that they manage, newest first.",
                for: .users,
                query: [Self.organization],
                reply: .page(DispatchRequestSchemas.request),
                problems: [.notFound]
            ) { call in
                let scope = try call.parameter(Self.organization).map(DispatchRequests.Scope.organization)
                return try await requests.list(scope ?? .readable, for: call.user(), call.page)
            },
            Route(
                .get("/v1/dispatch/requests/{request}"),
                "Returns a request.",
                for: .users(foreign: 404),
                reply: .value(DispatchRequestSchemas.request)
            ) { call in
                try await requests.request(call.id("request"), for: call.user())
            },
            Route(
                .delete("/v1/dispatch/requests/{request}/caller"),
                "Erases a caller's details from their request and its orders. For managers.",
                details: """
                    Idempotent. An open request is cancelled. Invoices keep the name. The request's order must be \
                    closed or cancelled first. Feedback and the reasons of refunds are erased shortly afterwards.
                    """,
                for: .users(foreign: 404),
                reply: .nothing,
                problems: [.openOrders]
            ) { call in
                try await requests.eraseCaller(of: call.id("request"), by: call.user())
            },
            Route(
                .cancelDispatchRequest,
                "Cancels a request, with its offer or order.",
                details: """
                    The requester can until the work starts, and may owe `cancelFee`. If a step is overdue, a manager \
                    may bill the time instead. Managers can cancel until the work ends.

                    The fee is due after a timely arrival, and between `freeCancelSeconds` after `acceptedAt` and \
                    `arriveBy`. A manager's cancellation bills nothing; to bill work that has started, a manager stops \
                    the order instead.
                    """,
                for: .users(foreign: 404),
                key: .optional,
                reply: .recorded(DispatchRequestSchemas.request, statuses: [200]),
                problems: [.illegalTransition]
            ) { call in
                try await DispatchResponses.request.run(storing: DispatchRequestSchemas.cancelled) {
                    try await requests.cancel(
                        call.id("request"),
                        by: call.user(),
                        once: call.key,
                        answer: $0
                    )
                }
            },
        ]
    }
}

/// Makes requests for routes and pages. Wrong promo codes count against the same quota as for tickets.
package struct DispatchRequestCreation: Sendable {
    private let requests: DispatchRequests
    private let wrongCodes: RateLimiter

    package init(_ services: APIServices, _ platform: Platform) {
        requests = platform.dispatchRequests
        wrongCodes = services.wrongPromoCodes
    }

    /// - Throws: `rate-limited`, or the errors of `DispatchRequests.create`.
    package func create(
        _ draft: DispatchRequestSchemas.Draft,
        by user: UserID,
        once key: RequestKey,
        answer: (DispatchRequestView) -> RecordedResponse = DispatchRequestSchemas.created
    ) async throws -> IdempotentResult {
        if draft.details.promoCode != nil { try Self.require(wrongCodes.peek(user.description)) }
        do {
            return try await requests.create(
                draft.details,
                service: draft.service,
                seen: draft.seen,
                by: user,
                once: key,
                answer: answer
            )
        } catch let error as DomainError where error.matches(.unknownPromoCode) {
            try Self.require(wrongCodes.take(user.description))
            throw error
        }
    }

    @inline(never) private static func require(_ allowance: RateLimiter.Allowance) throws {
        guard allowance.isGranted else { throw Problem.rateLimited(allowance) }
    }
}

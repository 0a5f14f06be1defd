import APIRequestHandling
import APISiteServices
import DomainDispatch
import HTTPTypes

/// The routes with which a manager offers a request to a chosen associate, and the associate accepts or declines it.
struct AssignmentRoutes: SimpleRouteGroup {
    static let title = "Assignments"
    static let about = """
        A manager offers a request to one associate, who may be offline. An accepted assignment becomes an order 30 \
        minutes before the start, and until then leaves the associate free for work that does not overlap it. If they \
        are still on another order, the assignment waits for them, until 30 minutes after the start or after a later \
        acceptance. Associates find theirs in `GET /v1/associates/me`. Every operation is idempotent.
        """
    static let problems: [ProblemKind] = []

    private static let managed = "/v1/dispatch/requests/{request}/assignment"
    private static let own = "/v1/associates/me/assignments/{request}"

    let platform: Platform
    private var assignments: Assignments { platform.assignments }

    var routes: [Route] {
        [
            Route(
                .put(Self.managed),
                "Offers a request to an associate. For managers.",
                details: """
                    Replaces its offer or assignment. A request that found nobody can be assigned for 24 hours. That \
                    reopens it without a `cancelFee`, and is refused if its promo code's budget has run out.

                    The associate must have accepted the engagement, have the skills and the zone, and owe no more \
                    than `dispatch.debtLimit`. These conditions are checked only now. An associate has at most 50 \
                    assignments. `answerBy` is 24 hours after the assignment or 30 minutes before the start, whichever \
                    comes first, but the associate always has at least 10 minutes. If they decline, withdraw, leave, \
                    are blocked, stay busy or miss `answerBy`, the managers are notified and the automatic search \
                    takes over.
                    """,
                for: .users(foreign: 404),
                body: AssignmentSchemas.associate,
                reply: .value(DispatchRequestSchemas.request),
                problems: [.illegalTransition, .associateUnavailable, .unknownPromoCode, ProblemKind.promoExhausted]
            ) { call in
                try await assignments.assign(call.id("request"), to: call.body, by: call.user())
            },
            Route(
                .delete(Self.managed),
                "Returns an assigned request to the automatic search. For managers.",
                details: "409 once it has an order: reassign that instead.",
                for: .users(foreign: 404),
                reply: .nothing,
                problems: [.illegalTransition]
            ) { call in
                try await assignments.unassign(call.id("request"), by: call.user())
            },
            Route(
                .post(Self.own + "/accept"),
                "Accepts an assignment.",
                details: "404 once it has expired or was taken back.",
                for: .users(foreign: 404),
                reply: .value(AssignmentSchemas.own)
            ) { call in
                try await assignments.accept(call.id("request"), by: call.user())
            },
            Route(
                .delete(Self.own),
                "Declines an assignment, or withdraws from an accepted one.",
                details: "409 once it has become an order: cancel that instead.",
                for: .users(foreign: 204),
                reply: .nothing,
                problems: [.illegalTransition]
            ) { call in
                try await assignments.decline(call.id("request"), by: call.user())
            },
        ]
    }
}

import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird

/// `/v1/deliveries`: the delivery log, for administrators.
struct DeliveryRoutes: SimpleRouteGroup {
    static let title = "Deliveries"
    static let about = """
        The log of mail, text message, push and webhook deliveries, without their content. Deliveries are kept for 90 \
        days.
        """
    static let problems: [ProblemKind] = []

    private static let status = QueryParameter(
        "status",
        .choice(Delivery.Status.self),
        "Only deliveries with this status."
    )
    private static let channel = QueryParameter("channel", .choice(Channel.self), "Only deliveries on this channel.")
    private static let user = QueryParameter(
        "userId",
        .id(UserID.self),
        "Only deliveries to this user, except those about anonymous donations."
    )

    let platform: Platform
    private var deliveries: Deliveries { platform.notifications.deliveries }
    private var donations: Donations { platform.donations }

    var routes: [Route] {
        [
            Route(
                .get("/v1/deliveries"),
                "Lists deliveries, newest first.",
                for: .admins,
                query: [Self.status, Self.channel, Self.user],
                reply: .page(NotificationSchemas.delivery)
            ) { call in
                var filter = Deliveries.Filter()
                filter.status = try call.parameter(Self.status)
                filter.channel = try call.parameter(Self.channel)
                filter.user = try call.parameter(Self.user)
                let found = try await deliveries.list(filter, call.page)
                return try await filter.user == nil ? found : donations.withoutAnonymous(found)
            },
            Route(
                .post("/v1/deliveries/{delivery}/redeliver"),
                "Resends a delivery.",
                details: "Mail to an address rather than a user, such as a team invitation, must be `dead`.",
                for: .admins,
                reply: .value(NotificationSchemas.delivery, status: .accepted),
                problems: [.illegalTransition]
            ) { call in
                try await deliveries.redeliver(call.id("delivery"))
            },
        ]
    }
}

import APIRequestHandling
import APISiteServices
import DomainAnalytics
import HTTPTypes
import Hummingbird
import KVStore

/// The dashboard of an organization and the analytics of an event.
///
/// A user who is not an organizer gets 403, or 404 for a hidden event or another user's personal organization.
struct AnalyticsRoutes: PlatformRouteGroup {
    static let title = "Analytics"
    static let about = """
        Figures for the managers and owners of an organization. They are read from one snapshot, `at`, except that \
        the `ages` of a large event can be ten minutes old. A user's personal organization has the user's id.
        """
    static let problems: [ProblemKind] = []

    private let analytics: Analytics
    private let authentication: Authentication

    init(_ services: APIServices, _ platform: Platform) {
        analytics = platform.analytics
        authentication = services.sessions.authentication
    }

    var routes: [Route] {
        [
            Route(
                .get("/v1/organizations/{id}/dashboard"),
                "Returns the current figures of an organization's events.",
                for: .users(foreign: 403),
                reply: .value(AnalyticsSchemas.dashboard)
            ) { call in
                try await analytics.dashboard(of: call.id("id"), for: call.user())
            },
            Route(
                .get("/v1/organizations/{id}/dashboard/feed"),
                "Streams an organization's dashboard.",
                details: """
                    A `dashboard` event is sent at once, also after a reconnect, and usually within two seconds of a \
                    change. Each has the whole dashboard. The feed ends after 15 minutes, or if the caller is no \
                    longer an organizer. If the dashboard exceeds 256 KiB, the feed closes without sending it, and the \
                    client must poll.
                    """,
                for: .users(foreign: 403),
                reply: Reply.events(AnalyticsSchemas.dashboard)
            ) { call in
                let organization: OrganizationID = try call.id("id")
                let user = try call.user()
                let first = try await analytics.dashboard(of: organization, for: user)
                // The feed also ends with a revoked session or an ended API key, but not when an access token expires.
                return Feed { client in try await follow(organization, for: user, from: first, client) }
                    .ending(with: call.context.caller, authentication)
            },
            Route(
                .get("/v1/events/{event}/analytics"),
                "Returns an event's activity by day, its attendance, and the ages of its people.",
                details: """
                    `days` lists the days with activity, in the organization's time zone or else in UTC, and their \
                    figures add up to the event's totals. An offline gift counts on the day on which it was received. \
                    Online refunds count on their own day, but a returned, unused ticket leaves `tickets` on the day \
                    of its sale. For an event with more than 10,000 gifts and tickets, `ages` can be ten minutes old.
                    """,
                for: .users(foreign: 403),
                reply: .value(AnalyticsSchemas.analytics)
            ) { call in
                try await analytics.analytics(of: call.id("event"), for: call.user())
            },
        ]
    }

    private func follow(
        _ organization: OrganizationID,
        for user: UserID,
        from first: OrganizationDashboard,
        _ client: FeedClient
    ) async throws {
        var sent: [EventFigures]?
        try await PollingFeed.run {
            let dashboard = sent == nil ? first : try await analytics.dashboard(of: organization, for: user)
            guard dashboard.events != sent else { return }
            sent = dashboard.events
            try client.send(
                dashboard,
                as: AnalyticsSchemas.dashboard,
                id: "\(dashboard.at.rawValue)",
                event: "dashboard"
            )
        }
    }
}

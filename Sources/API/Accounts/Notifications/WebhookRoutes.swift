package import APIRequestHandling
package import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// Organizations' webhooks and their deliveries.
struct WebhookRoutes: SimpleRouteGroup {
    static let title = "Webhooks"
    static let about = """
        A webhook receives activity in an organization's events as signed requests that follow Standard Webhooks: \
        `POST {type, timestamp, data}` with `webhook-id`, `webhook-timestamp` and `webhook-signature`. A request is \
        retried with the same ID until it gets a 2xx response, for up to three days. Its body stays the same, unless \
        an erasure removes personal data from it. Requests about the same object arrive in order, except for \
        redeliveries and for a refund that overtakes its donation. Respond quickly, and deduplicate by `webhook-id`. \
        Respond with 2xx to types that you do not need. If a request gets 410, or still fails after three days, the \
        webhook is disabled, and the organization's owners are notified.
        """
    static let problems = [tooMany]

    private static let tooMany = ProblemKind("too-many-webhooks", 409, "The organization has too many webhooks.")
    private static let status = QueryParameter(
        "status",
        .choice(Delivery.Status.self),
        "Only deliveries with this status."
    )

    let platform: Platform
    private var webhooks: Webhooks { platform.notifications.webhooks }

    var routes: [Route] { ofOrganizations + ofWebhooks + ofDeliveries }

    private var ofOrganizations: [Route] {
        [
            Route(
                .get("/v1/organizations/{id}/webhooks"),
                "Lists the webhooks of an organization. For its managers.",
                for: .users(foreign: 403),
                reply: .page(NotificationSchemas.webhook.stored)
            ) { call in
                try await webhooks.list(of: call.id("id"), by: call.user(), call.page)
            },
            Route(
                .post("/v1/organizations/{id}/webhooks"),
                "Creates a webhook. For the organization's managers.",
                for: .users(foreign: 403),
                body: NotificationSchemas.webhookDraft,
                reply: .made(NotificationSchemas.webhookWithSecret) { "/v1/webhooks/\($0.id)" },
                problems: [Self.tooMany]
            ) { call in
                try await webhooks.make(
                    url: call.body.url,
                    events: call.body.events,
                    for: call.id("id"),
                    by: call.user()
                )
            },
        ]
    }

    /// These routes are for managers too. After a rotation, the previous key also signs requests for one day.
    private var ofWebhooks: [Route] {
        [
            Route(
                .get("/v1/webhooks/{webhook}"),
                "Returns a webhook.",
                for: .users(foreign: 404),
                reply: .stored(NotificationSchemas.webhook.stored)
            ) { call in
                try await webhooks.webhook(call.id("webhook"), by: call.user())
            },
            Route(
                .patch("/v1/webhooks/{webhook}"),
                "Updates a webhook.",
                for: .users(foreign: 404),
                hasVersion: true,
                body: NotificationSchemas.webhookChange,
                reply: .stored(NotificationSchemas.webhook.stored)
            ) { call in
                try await webhooks.change(call.id("webhook"), call.body, ifVersion: call.version, by: call.user())
            },
            Route(
                .delete("/v1/webhooks/{webhook}"),
                "Deletes a webhook and abandons its pending deliveries.",
                for: .users(foreign: 404),
                hasVersion: true,
                reply: .nothing
            ) { call in
                try await webhooks.remove(call.id("webhook"), ifVersion: call.version, by: call.user())
            },
            Route(
                .post("/v1/webhooks/{webhook}/secret"),
                "Rotates a webhook's signing key.",
                for: .users(foreign: 404),
                reply: .value(NotificationSchemas.secret)
            ) { call in
                try await webhooks.replaceKey(of: call.id("webhook"), by: call.user()).record
            },
        ]
    }

    private var ofDeliveries: [Route] {
        [
            Route(
                .post("/v1/webhooks/{webhook}/test"),
                "Sends a request of type `webhook.test`.",
                for: .users(foreign: 404),
                reply: .value(NotificationSchemas.delivery, status: .accepted)
            ) { call in
                try await webhooks.test(call.id("webhook"), by: call.user())
            },
            Route(
                .get("/v1/webhooks/{webhook}/deliveries"),
                "Lists a webhook's deliveries, newest first.",
                for: .users(foreign: 404),
                query: [Self.status],
                reply: .page(NotificationSchemas.delivery)
            ) { call in
                try await webhooks.deliveries(
                    to: call.id("webhook"),
                    call.parameter(Self.status),
                    by: call.user(),
                    call.page
                )
            },
            Route(
                .post("/v1/webhooks/{webhook}/deliveries/{delivery}/redeliver"),
                "Resends a delivery.",
                for: .users(foreign: 404),
                reply: .value(NotificationSchemas.delivery, status: .accepted),
                problems: [.illegalTransition]
            ) { call in
                try await webhooks.redeliver(call.id("delivery"), to: call.id("webhook"), by: call.user())
            },
        ]
    }
}

extension Reply {
    /// A newly created record: 201, with its version in `ETag` and its URL in `Location`.
    package static func made<Record>(
        _ responseSchema: ResponseSchema<Record>,
        _ location: @escaping @Sendable (Record) -> String
    ) -> Reply where Result == Stored<Record> {
        let success = ResponseDescription(
            status: 201,
            about: "Created.",
            schema: responseSchema.schema,
            headers: [.location, .eTag]
        )
        return Reply([success]) { stored, _ in
            .json(
                responseSchema.text(stored.record),
                status: .created,
                headers: [
                    .eTag: Versions.tag(stored.version), .location: location(stored.record), .cacheControl: "no-store",
                ]
            )
        }
    }
}

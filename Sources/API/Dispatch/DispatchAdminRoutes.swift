import APIRequestHandling
import APISiteServices
import DomainDispatch
import HTTPTypes

/// The admins' routes that hide services, and list a user's unpaid orders so that an admin can waive them.
///
/// When a service is hidden, work that has started is billed. Showing it again restores no order or booking.
struct DispatchAdminRoutes: SimpleRouteGroup {
    static let title = "Dispatch moderation"
    static let about =
        "Admins can hide any service, and waive other users' unpaid orders without seeing their place or notes."
    static let problems: [ProblemKind] = []

    let platform: Platform
    private var services: DispatchServices { platform.dispatchServices }
    private var orders: Orders { platform.orders }

    var routes: [Route] {
        [
            Route(
                .get("/v1/dispatch/services"),
                "Lists the services of all organizations, also the hidden ones.",
                details: "A page may be short or empty and still have a `nextCursor`.",
                for: .admins,
                reply: .page(DispatchServiceSchemas.service)
            ) { call in
                try await services.all(for: call.actor(), call.page)
            },
            visibility("hide", "Hides a service, ends its ongoing orders and bookings, and notifies its owners."),
            visibility("show", "Makes a hidden service public again."),
            Route(
                .get("/v1/users/{id}/unpaid-orders"),
                "Lists the orders that a user has yet to pay, newest first.",
                for: .admins,
                reply: .page(OrderSchemas.order)
            ) { call in
                try await orders.unpaid(of: call.id("id"), for: call.actor(), call.page)
            },
        ]
    }

    private func visibility(_ step: String, _ summary: String) -> Route {
        Route(
            .post("/v1/services/{service}/\(step)"),
            summary,
            details: "Idempotent.",
            for: .admins,
            reply: .value(DispatchServiceSchemas.service)
        ) { call in
            try await services.setHidden(step == "hide", call.id("service"), by: call.actor())
        }
    }
}

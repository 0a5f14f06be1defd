import APIPositions
import APIRequestHandling
import APISiteServices
import DomainDispatch
import DomainPositions
import HTTPTypes

/// An organization's services, and the services at a place.
struct DispatchServiceRoutes: SimpleRouteGroup {
    static let title = "Dispatch services"
    static let about = """
        A service is a kind of help that an organization offers in some zones, with its prices and time limits. The \
        organization's managers write it. Anyone may read it, unless it is hidden or its organization is suspended. A \
        request keeps the terms that it began with.
        """
    static let problems: [ProblemKind] = []

    private static let list = "/v1/organizations/{id}/services"
    private static let one = list + "/{service}"
    private static let bodyBytesLimit = 128 << 10
    private static let latitude = QueryParameter("latitude", .latitude, "Required.")
    private static let longitude = QueryParameter("longitude", .longitude, "Required.")
    private static let minutes = QueryParameter("minutes", MatchingRules.minutes, "The duration to estimate.")

    let platform: Platform
    private var services: DispatchServices { platform.dispatchServices }

    var routes: [Route] { reading + writing }

    private var reading: [Route] {
        [
            Route(
                .get("/v1/services"),
                "Lists the services at a place, with their free associates and an estimate.",
                details: "Omits paused services, and reserves nothing. A page has at most 100 services.",
                for: .users,
                query: [Self.latitude, Self.longitude, Self.minutes],
                reply: .page(DispatchServiceSchemas.nearby)
            ) { call in
                try await services.nearby(
                    Self.place(call),
                    minutes: call.parameter(Self.minutes),
                    for: call.user(),
                    call.page
                )
            },
            Route(
                .get(Self.list),
                "Lists an organization's services, oldest first.",
                for: .nobody,
                reply: .page(DispatchServiceSchemas.service.stored)
            ) { call in
                try await services.publicServices(of: call.id("id"), call.page)
            },
            Route(
                .get(Self.one),
                "Returns a service.",
                for: .nobody,
                reply: .stored(DispatchServiceSchemas.service.stored, .shared)
            ) { call in
                try await services.publicService(call.id("service"), in: call.id("id") as OrganizationID)
            },
        ]
    }

    @inline(never) private static func place(_ call: Call<Void>) throws -> GeoPoint {
        guard let north = try call.parameter(latitude) else {
            throw Problem.invalid(parameter: "latitude", "is required")
        }
        guard let east = try call.parameter(longitude), let point = GeoPoint(latitude: north, longitude: east) else {
            throw Problem.invalid(parameter: "longitude", "is required")
        }
        return point
    }

    private var writing: [Route] {
        [
            Route(
                .createService,
                "Creates a service. For managers.",
                details: "On a charity's own site, only that charity can.",
                for: .users(foreign: 404),
                key: .optional,
                bodyBytesLimit: Self.bodyBytesLimit,
                body: DispatchServiceSchemas.draft,
                reply: .recorded(DispatchServiceSchemas.service, hasVersion: true),
                problems: [.forbidden]
            ) { call in
                try await services.create(
                    call.body,
                    in: call.id("id"),
                    by: call.user(),
                    once: call.key,
                    answer: DispatchServiceSchemas.created
                )
            },
            Route(
                .patch(Self.one),
                "Changes a service. For managers.",
                details: "`zones` and `skills` are replaced as a whole.",
                for: .users(foreign: 404),
                hasVersion: true,
                bodyBytesLimit: Self.bodyBytesLimit,
                body: DispatchServiceSchemas.change,
                reply: .stored(DispatchServiceSchemas.service.stored)
            ) { call in
                let id: DispatchServiceID = try call.id("service")
                let organization: OrganizationID = try call.id("id")
                return try await services.change(id, in: organization, seen: call.version, by: call.user(), call.body)
            },
        ]
    }
}

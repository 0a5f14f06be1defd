import APIRequestHandling
package import APISiteServices
import HTTPTypes
import KVStore

/// Routes that return the site's kind and owner, and create the link to the first-run page.
struct SiteRoutes: PlatformRouteGroup {
    static let title = "Site"
    static let about = """
        A site is a platform unless the setting `site.organization` gives it to one charity. A platform names its \
        operator in `site.operator`.
        """
    static let problems = [alreadySetUp, .otherOrganizers, .payoutsOpen]

    private static let alreadySetUp = ProblemKind("site-already-set-up", 409, "The site has a charity or an operator.")

    let platform: Platform
    private let firstRun: FirstRun

    init?(_ services: APIServices, _ platform: Platform) {
        guard let firstRun = services.firstRun else { return nil }
        self.platform = platform
        self.firstRun = firstRun
    }

    var routes: [Route] {
        [
            Route(
                .get("/v1/site"),
                "Returns the site's kind and name.",
                for: .nobody,
                reply: .value(Self.site, .shared)
            ) { _ in
                try await platform.services.database.snapshot().site()
            },
            Route(
                .post("/v1/site/setup-link"),
                "Creates a single-use link to the first-run page.",
                details:
                    """
                    It is valid for 24 hours while its author is an admin, and replaces any earlier link. Its user \
                    becomes the charity's owner.
                    """,
                for: .admins,
                reply: .value(Self.link),
                problems: [Self.alreadySetUp]
            ) { call in
                try await firstRun.makeLink(call.actor())
            },
        ]
    }

    private static let site = ResponseSchema<SiteIdentity>(
        "Site",
        [
            .choice("kind", ["charity", "platform"]) { $0.isCharity ? "charity" : "platform" },
            .text("name") { $0.name },
            .id("organizationId", .orNull, "The charity, or the platform's operator.") { $0.owner?.id },
        ]
    )

    private static let link = ResponseSchema<FirstRun.Link>(
        "SetupLink",
        [
            .text("path", "Append it to the site's URL.") { $0.path },
            .time("expiresAt") { $0.expiresAt },
        ]
    )
}

extension APIServices {
    package var firstRun: FirstRun? {
        platform.map { FirstRun($0.registry, configuration: $0.configuration, operators: sessions.operators) }
    }
}

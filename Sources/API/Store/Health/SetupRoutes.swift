package import APIRequestHandling
package import APISharedServices
import HTTPTypes

/// `/v1/cluster/checks`: the set-up checks of all route groups.
package struct SetupRoutes {
    package static let title = "Setup"
    package static let about =
        "Checks of a node's configuration and of the services it depends on, as `galactl doctor` shows."

    private static let check = ResponseSchema<SetupCheck>(
        "SetupCheck",
        [
            .text("name") { $0.name },
            .choice("status", SetupCheck.Status.allCases.map(\.rawValue)) { $0.status.rawValue },
            .text("detail", "What was found and, unless the status is `ok`, what to do.") { $0.detail },
        ]
    )

    private static let report = ResponseSchema<[SetupCheck]>(
        "SetupChecks",
        [.member("checks", .list(of: check)) { $0 }]
    )

    package let platform: any CorePlatform
    package let groups: [any RouteChapter]
    private let hasSite: Bool

    package init(platform: any CorePlatform, groups: [any RouteChapter], hasSite: Bool) {
        self.hasSite = hasSite
        self.platform = platform
        self.groups = groups
    }

    package var routes: [Route] {
        [
            Route(
                .get("/v1/cluster/checks"),
                "Checks this node's set-up for real payments and mail.",
                for: .admins,
                reply: .value(Self.report)
            ) { _ in
                await platform.setupChecks(of: groups, hasSite: hasSite)
            }
        ].map { $0.allowingKeys(.cluster) }
    }
}

extension CorePlatform {
    /// Runs the set-up checks of the platform and of `groups`. Some of them call external services.
    package func setupChecks(of groups: [any RouteChapter], hasSite: Bool) async -> [SetupCheck] {
        var checks = await siteHooks.setupChecks(hasSite: hasSite)
        for group in groups { checks += await group.setupChecks() }
        return checks + (await namespaceChecks())
    }
}

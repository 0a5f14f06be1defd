package import APIRequestHandling
package import APISiteServices
package import DomainPositions

/// The body of `PUT /v1/users/me/position`.
package struct PositionReport: Sendable {
    package let point: GeoPoint
    package let accuracyMeters: Int
    package let at: Instant

    package init(point: GeoPoint, accuracyMeters: Int, at: Instant) {
        self.point = point
        self.accuracyMeters = accuracyMeters
        self.at = at
    }

    private static let accuracy = NumberRule(range: 0...PositionLimits.maxAccuracyMeters, unit: "meters", sample: 15)

    @Sendable package static func read(_ body: inout Body) -> Self {
        Self(
            point: GeoPoint.read(&body),
            accuracyMeters: Int(body.required("accuracyMeters", accuracy, "Rounded up.").rounded(.up)),
            at: body.required("at", .time, "When the position was measured, on a clock set by the Date header.")
        )
    }
}

/// `PUT /v1/users/me/position`, for any authenticated user. ``DirectPositionHandler`` serves most of these requests
/// without the router, and shares this type's validation.
package struct PositionRoutes: PlatformRouteGroup {
    package static let title = "Positions"
    package static let about = """
        Devices report their user's position every 5 to 60 seconds while the user is on shift or waits for a helper. \
        A position is held in memory for 120 seconds and is never stored. It normally reaches every node within 2 \
        seconds.
        """
    package static let problems = [stale, future]

    package static let endpoint = Endpoint.put("/v1/users/me/position")
    package static let stale = ProblemKind("stale-position", 422, "The position is too old.")
    package static let future = ProblemKind("future-position", 422, "The position's time is in the future.")

    private let positions: Positions

    package init(_ services: APIServices, _ platform: Platform) {
        positions = platform.positions
    }

    package var routes: [Route] {
        [
            Route(
                Self.endpoint,
                "Reports the caller's position.",
                details: """
                    The position with the newest `at` counts; an older one is ignored. `at` may be up to 120 seconds \
                    in the past and 60 in the future. More than one report a second gives 429. A node holds at most \
                    200,000 positions, and refuses further users with 503.
                    """,
                for: .users,
                bodyBytesLimit: Self.bodyBytesLimit,
                body: PositionReport.read,
                reply: .nothing,
                problems: Self.problems
            ) { call in
                try Self.report(call.body, of: call.user(), to: positions)
            }
        ]
    }

    package func metrics() async -> [MetricFamily] {
        let counts = positions.counts
        return [
            MetricFamily(
                "gala_positions",
                .gauge,
                help: "Users whose position this node holds.",
                value: Double(counts.users)
            ),
            MetricFamily(
                "gala_positions_unsent",
                .gauge,
                help: "Positions that wait to be sent to other nodes.",
                value: Double(counts.unsent)
            ),
        ]
    }

    package static let bodyBytesLimit = 1 << 10

    /// Records a position, for the route and for pages. It does not touch the store.
    ///
    /// - Throws: A `DomainError` for the position's time, or a `Problem` for a limit.
    @inline(never)
    package static func report(_ report: PositionReport, of user: UserID, to positions: Positions) throws {
        guard positions.now.milliseconds > 0 else { throw Problem.overloaded("The node is starting.") }
        let outcome = try positions.report(
            report.point,
            accuracyMeters: report.accuracyMeters,
            at: report.at,
            of: user,
            isRateLimited: true
        )
        switch outcome {
        case .applied, .ignored: return
        case .tooFrequent: throw Problem.rateLimited(retryAfterSeconds: 1)
        case .full: throw Problem.overloaded("The node holds as many positions as it can.")
        }
    }
}

extension PositionsCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [PositionRoutes.self]
}

extension Platform {
    package var positions: Positions { registry[Positions.self] }
}

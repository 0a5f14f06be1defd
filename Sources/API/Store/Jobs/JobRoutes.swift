import APIRequestHandling
import APISharedServices
import HTTPTypes
import Hummingbird

/// `/v1/jobs`: administration of background jobs.
package struct JobRoutes: CoreRouteGroup {
    static let title = "Jobs"
    static let about = """
        Follow-up work such as receipts, webhooks and timers is stored as a job in the same commit as the change, and \
        runs later. A failed job is retried with backoff. After the last retry it is dead until it is replayed or \
        dropped.
        """
    static let problems: [ProblemKind] = []

    private static let status = QueryParameter("status", .choice(Jobs.Status.self), "Defaults to `waiting`.")
    private static let kind = QueryParameter("kind", .text(1...64), "Only jobs of this kind.")
    private static let id = Schema.string(length: 7...100)

    static let job = ResponseSchema<Jobs.Item>(
        "Job",
        [
            .text("id") { $0.id.description },
            .text("kind") { $0.kind },
            .choice("status", Jobs.Status.allCases.map(\.rawValue)) { $0.status.rawValue },
            .time("dueAt", .orAbsent) { $0.due },
            .integer("tries") { Int64($0.tries) },
            .text("lastError", .orAbsent) { $0.lastError },
            .member("held", .flag, .orAbsent, "True if the job is paused until `effects` is set to `run`.") {
                $0.isHeld ? true : nil
            },
        ]
    )

    private let jobs: Jobs
    private let maintenance: MaintenanceService
    private let sessions: Sessions

    init?(_ services: CoreServices) {
        guard let platform = services.platform else { return nil }
        jobs = platform.jobs
        maintenance = platform.maintenance
        sessions = services.sessions
    }

    func setupChecks() async -> [SetupCheck] { maintenance.checks() }

    var routes: [Route] {
        [
            Route(
                .get("/v1/jobs"),
                "Lists jobs by shard. Within a shard, waiting jobs are ordered by due time.",
                for: .admins,
                query: [Self.status, Self.kind],
                reply: .page(Self.job)
            ) { call in
                let name = try call.parameter(Self.kind)
                let kind = name.flatMap { jobs.kind(named: $0) }
                guard name == nil || kind != nil else {
                    throw Problem.invalid(parameter: "kind", "must be a kind of job")
                }
                return try await jobs.list(call.parameter(Self.status) ?? .waiting, kind: kind, call.page)
            },
            Route(
                .delete("/v1/jobs/{job}"),
                "Deletes a job without running it.",
                details: "Only an operator's token deletes a job that is not dead.",
                for: .admins,
                texts: ["job": Self.id],
                reply: .nothing
            ) { call in
                let id = try Self.id(call.context)
                try sessions.requireMayDrop(id, call.context)
                try await jobs.drop(id)
            },
            Route(
                .post("/v1/jobs/{job}/replay"),
                "Schedules a job to run now.",
                for: .admins,
                texts: ["job": Self.id],
                reply: .nothing
            ) { call in
                try await jobs.replay(Self.id(call.context))
            },
        ]
    }

    private static func id(_ context: APIContext) throws(Problem) -> JobID {
        guard let id = context.parameters.get("job").flatMap({ JobID($0) }) else { throw .notFound() }
        return id
    }
}

extension Jobs.Status: NamedCase { var name: String { rawValue } }

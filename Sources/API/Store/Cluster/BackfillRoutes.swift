import APIRequestHandling
import APISharedServices
import KVStore

/// The progress of building new indexes for existing data.
package struct BackfillRoutes: CoreRouteGroup {
    static let title = "Backfills"
    static let about = """
        A backfill derives new rows, such as an index, from the data of an earlier release. Those up to level 8 are \
        complete before a node serves users. Those of a later level run after the upgrade is finalized.
        """
    static let problems: [ProblemKind] = []

    private static let backfill = ResponseSchema<BackfillStatus>(
        "Backfill",
        [
            .text("name") { $0.backfill.name },
            .integer("level") { Int64($0.backfill.level.rawValue) },
            .choice("state", Backfill.State.allCases.map(\.rawValue)) { $0.state.rawValue },
            .integer("percent") { Int64($0.percent) },
            .integer("rows", .orAbsent) { $0.rows.map(Int64.init(clamping:)) },
            .text("lastError", .orAbsent) { $0.lastError },
        ]
    )
    private static let list = ResponseSchema<[BackfillStatus]>(
        "Backfills",
        [.member("items", .list(of: backfill)) { $0 }]
    )

    private let backfills: Backfills

    init?(_ services: CoreServices) {
        guard let platform = services.platform else { return nil }
        backfills = platform.restoreGate.backfills
    }

    var routes: [Route] {
        [
            Route(.get("/v1/cluster/backfills"), "Lists all backfills.", for: .admins, reply: .value(Self.list)) { _ in
                try await backfills.statuses()
            }
        ].map { $0.allowingKeys(.cluster) }
    }

    func setupChecks() async -> [SetupCheck] {
        let statuses = (try? await backfills.statuses()) ?? []
        return statuses.compactMap { status in
            status.lastError.map {
                SetupCheck("backfill", .warning, "\(status.backfill.name) fails: \($0). Run galactl verify")
            }
        }
    }
}

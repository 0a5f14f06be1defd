import APIRequestHandling
import APISharedServices
import HTTPTypes
import KVStore

/// The routes behind `galactl partition compare`.
package struct ComparisonRoutes: CoreRouteGroup {
    static let title = "Comparison of replicas"
    static let about = """
        Once a day, each partition's replicas compute a checksum of their data at the same log index. A replica that \
        differs from the majority is rebuilt from the others.
        """
    static let problems = [refused]

    private static let refused = ProblemKind("comparison-refused", 409, "The replicas cannot be compared now.")

    private let database: Database

    init?(_ services: CoreServices) {
        guard let platform = services.platform else { return nil }
        database = platform.services.database
    }

    var routes: [Route] {
        [
            Route(
                .get("/v1/cluster/comparison"),
                "Returns the latest comparison of each partition that this node has seen since it started.",
                for: .admins,
                reply: .value(Self.results)
            ) { _ in
                try await database.comparisonResults()
            },
            Route(
                .post("/v1/cluster/comparison"),
                "Starts a comparison in every partition.",
                for: .admins,
                reply: .nothing,
                problems: [Self.refused]
            ) { _ in
                try Self.check(try await database.compareReplicas())
            },
        ].map { $0.allowingKeys(.cluster) }
    }

    private static let results = ResponseSchema<[ComparisonResult]>(
        "Comparisons",
        [.member("items", ResponseSchema<[ComparisonResult]>.list(of: result)) { $0 }]
    )

    private static let result = ResponseSchema<ComparisonResult>(
        "Comparison",
        [
            .text("partition") { "\($0.partition)" },
            .text("state", "One of `unknown`, `running`, `equal`, `different` and `repaired`.") { $0.state.rawValue },
            .text("detail") { detail($0) },
        ]
    )

    @inline(never)
    private static func check(_ outcome: AdminOutcome) throws {
        switch outcome {
        case .done: return
        case .refused(let reason), .notFound(let reason):
            throw Problem(status: .conflict, code: refused.code, title: refused.title, detail: reason)
        case .noLeader: throw TransactionError.noLeader
        case .unfinished: throw TransactionError.unknown
        }
    }

    static func detail(_ result: ComparisonResult) -> String {
        switch result.state {
        case .unknown: "not compared since this node started"
        case .running: "the replicas are reading their data"
        case .equal: "compared on \(text(result.compared))"
        case .different where result.outvoted.isEmpty:
            "the replicas on \(text(result.compared)) differ, and no majority agrees: see \"Repair a damaged disk\""
        case .different: "the data on \(text(result.outvoted)) differs from the majority's, and is being rebuilt"
        case .repaired:
            "the data on \(result.outvoted.isEmpty ? "a node" : text(result.outvoted)) differed, and was replaced: "
                + "check that machine's memory and disk"
        }
    }

    private static func text(_ nodes: [UInt64]) -> String {
        (nodes.count == 1 ? "node " : "nodes ") + nodes.map { "\($0)" }.joined(separator: ", ")
    }

    func setupChecks() async -> [SetupCheck] {
        let results = (try? await database.comparisonResults()) ?? []
        return results.filter { $0.state == .different || $0.state == .repaired }.map { result in
            let detail = "partition \(result.partition): \(Self.detail(result))"
            return SetupCheck("replicas", result.state == .different ? .failed : .warning, detail)
        }
    }
}

import APIRequestHandling
import APISharedServices
import DomainBackup
import HTTPTypes
import KVStore

/// The route behind `galactl partition recover`. It is under `/v1/cluster`, which a node serves without a majority.
package struct RecoveryRoutes: CoreRouteGroup {
    static let title = "Recovery"
    static let about = """
        After a majority of a partition's voters is lost for good, the surviving nodes can go on alone. Writes that \
        only the lost nodes had are lost. Without a majority, only operator accounts can sign in.
        """
    static let problems = [refused]

    private static let refused = ProblemKind("recovery-refused", 409, "The cluster cannot be recovered like this.")

    private struct Order: Sendable {
        let lost: [Int64]
        let code: String?
    }

    private let database: Database
    private let effects: Effects
    private let continuousBackups: ContinuousBackups

    init?(_ services: CoreServices) {
        guard let platform = services.platform else { return nil }
        database = platform.services.database
        effects = platform.effects
        continuousBackups = platform.backupMonitor.continuousBackups
    }

    var routes: [Route] {
        [
            Route(
                .post("/v1/cluster/recovery"),
                "Reports what a recovery would keep or, given that report's code, carries it out.",
                details: """
                    Without `confirm`, nothing changes. With it, the lost nodes are gone for good, cluster time steps \
                    forward, and effects are held. Repeat the request until `state` is `done`.
                    """,
                for: .admins,
                body: Self.order,
                reply: .value(Self.report),
                problems: [Self.refused]
            ) { call in
                let result = try await database.recover(lost: call.body.lost.map { UInt64($0) }, code: call.body.code)
                let report = try Self.check(result)
                guard report.state == .done else { return report }
                try await effects.holdAfterRecovery()
                try await continuousBackups.endHistoriesAfterRecovery()
                return report
            }
        ]
    }

    private static let lostNodes = ListRule<IntegerRule>.list(
        of: IntegerRule(range: 1...2_147_483_647, unit: ""),
        1...1_000,
        unit: "nodes"
    )

    @Sendable private static func order(_ body: inout Body) -> Order {
        Order(
            lost: body.required(
                "lost",
                lostNodes,
                "The numbers of the nodes that are off for good."
            ),
            code: body.optional("confirm", .bytes(1...64, example: "5f0c21d7"), "The `code` of a report.")
        )
    }

    private static let report = ResponseSchema<RecoveryReport>(
        "Recovery",
        [
            .choice("state", ["planned", "running", "done"]) { $0.state.rawValue },
            .text("code", "Confirms this loss. It changes if a best survivor's log does.") { $0.code },
            .member("lost", ResponseSchema<[UInt64]>.list(of: .id)) { $0.lost },
            .member("survivors", ResponseSchema<[UInt64]>.list(of: .id)) { $0.survivors },
            .member("partitions", ResponseSchema<[RecoveryReport.Partition]>.list(of: partition)) { $0.partitions },
            .text("waitingFor", .orNull, "What a running recovery waits for.") { $0.waitingFor },
        ]
    )

    private static let partition = ResponseSchema<RecoveryReport.Partition>(
        "PartitionWithoutMajority",
        [
            .text("partition") { "\($0.id)" },
            .text("node", "The node with the best surviving replica.") { "\($0.node)" },
            .text("lastIndex", "The end of that replica's log. Later entries are lost.") { "\($0.lastIndex)" },
            .integer("undecidedEntries", "Its entries that are not known to be committed. They take effect.") {
                Int64($0.undecidedEntries)
            },
            .time("lastWrite", .orNull, "About when its last write was made, if its log still shows that.") {
                $0.lastWrite?.instant
            },
        ]
    )

    @inline(never)
    private static func check(_ result: Result<RecoveryReport, OrderFailure>) throws -> RecoveryReport {
        switch result {
        case .success(let report): return report
        case .failure(let failure):
            switch failure.outcome {
            case .refused(let reason), .notFound(let reason):
                throw Problem(status: .conflict, code: refused.code, title: refused.title, detail: reason)
            case .noLeader: throw TransactionError.noLeader
            case .done, .unfinished: throw TransactionError.unknown
            }
        }
    }
}

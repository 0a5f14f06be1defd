import APIRequestHandling
import APISiteServices
import HTTPTypes
import KVStore

struct QuotaRoutes: PlatformRouteGroup {
    static let title = "Quotas"
    static let about = """
        An account has one daily quota of mail to others and one quota of stored files, across all its organizations. \
        Most mail beyond the quota is delayed, for up to a week. A file beyond it is refused.
        """
    static let problems: [ProblemKind] = []

    private let quotas: Quotas
    private let database: Database

    init(_ services: APIServices, _ platform: Platform) {
        quotas = platform.registry[Quotas.self]
        database = platform.services.database
    }

    var routes: [Route] {
        [
            Route(
                .get("/v1/users/me/quotas"),
                "Returns the caller's quotas and their usage.",
                for: .users,
                reply: .value(Self.usage)
            ) { call in
                try await quotas.usage(of: call.user(), in: database.snapshot())
            }
        ]
    }

    private static let usage = ResponseSchema<QuotaUsage>(
        "Quotas",
        [
            .choice("tier", Quotas.Tier.allCases.map(\.rawValue), "`approved`: manages an approved organization.") {
                $0.tier.rawValue
            },
            .integer("mailsPerDay") { Int64($0.mailsPerDay) },
            .integer("usedMails") { Int64($0.usedMails) },
            .time("renewsAt", .orAbsent, "When `usedMails` returns to 0.") { $0.renewsAt },
            .integer("delayedMails", "Counted up to \(QuotaUsage.maxDelayedMails).") { Int64($0.delayedMails) },
            .integer("storageBytes") { Int64($0.storageBytes) },
            .integer("usedBytes") { Int64($0.usedBytes) },
        ]
    )
}

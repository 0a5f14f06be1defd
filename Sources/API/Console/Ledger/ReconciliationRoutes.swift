import APIGiving
import APIRequestHandling
import APISiteServices
import HTTPTypes
import KVStore

/// Reconciliation of the ledger with the payment gateway, for administrators.
struct ReconciliationRoutes: SimpleRouteGroup {
    static let title = "Reconciliation"
    static let about = """
        Every five minutes, one node reads the gateway's balance transactions, books what the ledger lacks, and \
        compares `gateway-clearing` with the gateway's balance. While the two agree and no transaction is new or \
        waiting, it compares them only every six hours.
        """
    static let problems = [chargeDecided, refundRefused]

    private static let chargeDecided = ProblemKind(
        "charge-decided",
        409,
        "The charge is a gift already, or has gone back to its payer."
    )
    private static let refundRefused = ProblemKind("refund-refused", 409, "The payment gateway has refused the refund.")

    private static let work = PeriodicWork(
        "reconciliation",
        "a run",
        limit: .hours(1),
        remedy: "run galactl ledger reconcile"
    )

    let platform: Platform
    private var services: Services { platform.services }
    private var reconciliation: Reconciliation { platform.reconciliation }

    var routes: [Route] {
        [
            Route(
                .get("/v1/ledger/reconciliation"),
                "Returns the state of reconciliation, without asking the gateway.",
                for: .admins,
                reply: .value(Self.report)
            ) { _ in
                try await reconciliation.report()
            },
            Route(
                .post("/v1/ledger/reconciliation"),
                "Reconciles now.",
                details: "Idempotent. A run stops after about 20 seconds; repeat the request while `hasMore` is true.",
                for: .admins,
                reply: .value(Self.report),
                problems: [.gatewayUnavailable]
            ) { _ in
                try await reconciliation.run()
            },
            Route(
                .post("/v1/ledger/reconciliation/accept"),
                "Accepts a difference. A charge stays in `suspense`, and a difference of the balances is booked there.",
                details: "Idempotent. A difference of the kind `unbooked` cannot be accepted.",
                for: .admins,
                body: Self.differenceID,
                reply: .value(Self.report)
            ) { call in
                try await reconciliation.accept(difference: call.body)
                return try await reconciliation.report()
            },
            Route(
                .post("/v1/ledger/reconciliation/assign"),
                "Turns an unmatched charge into an anonymous gift to an event.",
                details: "Idempotent. The charge may have been accepted before, but must have no refund or dispute.",
                for: .admins,
                body: Assignment.read,
                reply: .value(Self.report),
                problems: [.notFound, Self.chargeDecided, .eventClosed, .gatewayUnavailable]
            ) { call in
                let body = call.body
                try await reconciliation.assign(charge: body.id, to: body.event, address: body.email, by: call.user())
                return try await reconciliation.report()
            },
            Route(
                .post("/v1/ledger/reconciliation/refund"),
                "Refunds what is left of an unmatched charge, and reconciles.",
                details: "Idempotent.",
                for: .admins,
                body: Self.differenceID,
                reply: .value(Self.report),
                problems: [.notFound, Self.chargeDecided, Self.refundRefused, .gatewayUnavailable]
            ) { call in
                try await reconciliation.refund(charge: call.body)
            },
        ]
    }

    private struct Assignment: Sendable {
        let id: String
        let event: EventID
        let email: String?

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                id: ReconciliationRoutes.differenceID(&body),
                event: body.required("eventId", .id(), "The event that gets the money."),
                email: body.optional("email", .email, "The donor's address. Required if the payer is not known.")
            )
        }
    }

    @Sendable private static func differenceID(_ body: inout Body) -> String {
        body.required("id", .text(1...255), "The difference's id.")
    }

    // MARK: Checks and metrics

    func setupChecks() async -> [SetupCheck] {
        guard reconciliation.isSupported else { return [] }
        let (status, detail) = await check()
        // No run starts while effects are held or cluster time is late, and those have checks of their own.
        let isHeld = (try? await platform.effects.setting().record.mode).map { $0 != .run } ?? false
        return [SetupCheck("reconciliation", status, detail).tolerated(if: isHeld || services.database.isTimeLate)]
    }

    private func check() async -> (SetupCheck.Status, String) {
        guard let report = try? await reconciliation.report() else { return (.failed, "its state cannot be read") }
        if let failure = report.failure { return (.failed, "the last run failed: \(failure)") }
        guard report.differences.isEmpty else {
            let count = (report.hasMoreDifferences ? "more than " : "") + String(report.differences.count)
            return (.failed, "differences from the gateway: \(count); run galactl ledger reconcile")
        }
        guard let completed = report.completedAt else {
            return (.ok, "no run has completed yet; runs begin with the first payment")
        }
        if let overdue = Self.work.warning(lastSuccess: completed, at: services.now) {
            return (overdue.status, overdue.detail)
        }
        return (.ok, "the ledger agrees with the gateway")
    }

    func metrics() async -> [MetricFamily] {
        guard let report = await reconciliation.latest.report else { return [] }
        let differences = ReconciliationReport.Difference.Kind.allCases.map { kind in
            MetricFamily.Sample(
                labels: [.init("kind", kind.rawValue)],
                value: Double(report.differences.count { $0.kind == kind })
            )
        }
        let completed = report.completedAt.map { MetricFamily.Sample(value: Double($0.milliseconds / 1_000)) }
        return [
            MetricFamily(
                "gala_reconciliation_differences",
                .gauge,
                help: "Open differences between the ledger and the payment gateway.",
                samples: differences
            ),
            MetricFamily(
                "gala_reconciliation_completed_timestamp_seconds",
                .gauge,
                help: "When a run last reached the end of the gateway's balance transactions.",
                samples: completed.map { [$0] } ?? []
            ),
            MetricFamily(
                "gala_reconciliation_failing",
                .gauge,
                help: "1 if the latest run failed, as when the gateway did not respond or refused it.",
                value: report.failure == nil ? 0 : 1
            ),
            MetricFamily(
                "gala_reconciliation_foreign_transactions",
                .gauge,
                help: "Balance transactions of other systems on the gateway account. They are not booked.",
                value: Double(report.totals.foreignCount)
            ),
        ]
    }

    // MARK: Schemas

    private static let report = ResponseSchema<ReconciliationReport>(
        "Reconciliation",
        [
            .time("completedAt", .orAbsent, "When a run last reached the end of the gateway's list.") {
                $0.completedAt
            },
            .text("failure", .orAbsent, "The error that ended the latest run.") { $0.failure },
            .flag("hasMore", "Whether this run has left work for another. Always false for a GET.") { $0.hasMore },
            .integer("transactions", "All balance transactions read so far.") { $0.totals.count },
            .integer("foreign", "Those of other systems or a minimum balance, which are not booked.") {
                $0.totals.foreignCount
            },
            .integer("waiting", "Pending refunds, and those that could not be booked.") { $0.totals.waitingCount },
            .time("comparedAt", .orAbsent, "When the balances were last compared while no money moved.") {
                $0.comparedAt
            },
            .member("balances", .list(of: balance)) { $0.balances },
            .member("differences", .list(of: difference), "At most \(ReconciliationReport.listLimit) of each kind.") {
                $0.differences
            },
            .flag("hasMoreDifferences", "Whether others are listed once these are resolved.") { $0.hasMoreDifferences },
            .member("gap", gap, .orAbsent, "The latest period of which data were lost.") { $0.gap },
        ]
    )

    private static let gap = ResponseSchema<DataGap>(
        "DataGap",
        [
            .time("since", .orAbsent, "The time of the backup, if one was restored.") { $0.isExact ? $0.since : nil },
            .time("until", "When the cluster went on.") { $0.until },
            .integer("rebuiltPayments", "Its card payments that were rebuilt from the gateway.") {
                Int64(clamping: $0.rebuiltPayments)
            },
            .text("detail") { $0.text },
        ]
    )

    private static let balance = ResponseSchema<BalanceComparison>(
        "ReconciledBalance",
        [
            .currency("currency") { $0.gateway.currency },
            .integer("gateway", "The gateway's available and pending funds, in minor units.") { $0.gateway.amount },
            .integer("ledger", "The posted balance of `gateway-clearing`, negated.") { $0.ledger },
            .integer("builtIn", "The part of `ledger` that the built-in gateway made.") { $0.builtIn },
            .integer("foreign") { $0.foreign },
            .integer("converted", "Converted into this currency, minus converted out of it.") { $0.converted },
            .integer("waiting") { $0.waiting },
            .integer("difference", "gateway − (ledger − builtIn + foreign + converted + waiting).") { $0.difference },
        ]
    )

    private static let difference = ResponseSchema<ReconciliationReport.Difference>(
        "ReconciliationDifference",
        [
            .text("id", "Unless the kind is `balance`, the id to search for in the gateway's dashboard.") { $0.id },
            .choice("kind", ReconciliationReport.Difference.Kind.allCases.map(\.rawValue)) { $0.kind.rawValue },
            .integer("amount", .orAbsent) { $0.money?.amount },
            .text("currency", .orAbsent) { $0.money?.currency.code },
            .time("since", .orAbsent) { $0.since },
            .text("detail", "What it means, and what to do.") { $0.detail },
            .id("eventId", .orAbsent, "The event that an unmatched charge was meant for.") { $0.event },
        ]
    )
}

import APIRequestHandling
import APISharedServices
import HTTPTypes
import KVStore

/// The difference between the nodes' clocks and cluster time, and the confirmation of a jump.
package struct ClockRoutes: CoreRouteGroup {
    static let title = "Clock"
    static let about = """
        Timers and expiry follow cluster time, which never goes back. It follows a large jump of the nodes' clocks, or \
        a long time during which the cluster was off, only after an admin or an operator has confirmed the date. \
        After such an outage, payments wait for that confirmation too.
        """
    static let problems = [refused]

    private static let refused = ProblemKind("clock-refused", 409, "Cluster time cannot follow this date.")

    private let database: Database

    init?(_ services: CoreServices) {
        guard let platform = services.platform else { return nil }
        database = platform.services.database
    }

    var routes: [Route] {
        [
            Route(
                .post("/v1/cluster/clock/confirm"),
                "Makes cluster time step forward to the nodes' clocks, if they show the given date.",
                details: "This cannot be undone. Everything that has become due or has expired meanwhile takes effect.",
                for: .admins,
                body: Self.date,
                reply: .nothing,
                problems: [Self.refused]
            ) { call in
                try Self.check(try await database.confirmClocks(within: Self.span(of: call.body)))
                try await awaitPayments()
            }
        ]
    }

    /// Waits until this node takes payments again, so that a script can make one next. That takes about four seconds.
    private func awaitPayments() async throws {
        let deadline = ContinuousClock.now + .seconds(6)
        while database.isTimeLate, ContinuousClock.now < deadline { try await Task.sleep(for: .milliseconds(100)) }
    }

    @Sendable private static func date(_ body: inout Body) -> CalendarDate {
        body.required("date", .date, "Today's date, in any time zone.")
    }

    /// The milliseconds since 1970 in which it is this date somewhere: from UTC+14 to UTC−12.
    static func span(of date: CalendarDate) -> ClosedRange<UInt64> {
        let hours = 24 * date.daysSince1970
        return UInt64(clamping: (hours - 14) * 3_600_000)...UInt64(clamping: (hours + 36) * 3_600_000)
    }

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

    // MARK: Doctor

    func setupChecks() async -> [SetupCheck] {
        guard let report = try? await database.clockReport() else { return [] }
        return [Self.check(report)]
    }

    /// A skew is how far a node's clock is ahead of cluster time, in milliseconds. Cluster time follows the median.
    static func check(_ report: ClockReport) -> SetupCheck {
        let median = report.medianSkew
        let shown = day(Int64(report.time.milliseconds) + median)
        let own = day(Int64(report.time.milliseconds))
        if report.needsConfirmation {
            let effect = report.isLate ? "no payment starts" : "timers and expiry do not follow them"
            let detail =
                "the nodes' clocks show \(shown), but cluster time is at \(own), and \(effect). "
                + "If the clocks are wrong, correct them. If they are right, run galactl clock confirm \(shown)"
            return SetupCheck("clock", .failed, detail)
        }
        if report.isLate {
            let detail = "no payment starts until most nodes have compared their clocks, which takes a few seconds"
            return SetupCheck("clock", .failed, detail)
        }
        let outliers = report.clocks.filter { $0.skew.distance(to: median).magnitude > ClockReport.toleratedSkew }
        if !outliers.isEmpty {
            let list = outliers.map { "node \($0.node) is \(words($0.skew - median))" }.joined(separator: ", ")
            return SetupCheck("clock", .warning, "the nodes' clocks differ: \(list). Synchronize them with NTP")
        }
        guard median.magnitude > ClockReport.toleratedSkew else {
            return SetupCheck("clock", .ok, "the nodes' clocks agree with cluster time")
        }
        let remedy =
            if median > 0 {
                "It catches up by 6 minutes an hour, or at once with galactl clock confirm \(shown)"
            } else if -median <= report.maxStep {
                "It falls back by 6 minutes an hour"
            } else {
                "It is at \(own) and cannot go back. If the clocks are wrong, correct them"
            }
        // This much is corrected within an hour. A recovery, for example, puts cluster time a minute ahead.
        let isPassing = median.magnitude <= 6 * 60_000
        return SetupCheck("clock", .warning, "cluster time is \(words(-median)). \(remedy)").tolerated(if: isPassing)
    }

    private static func day(_ milliseconds: Int64) -> CalendarDate {
        CalendarDate(
            daysSince1970: Int(Instant(milliseconds: UInt64(clamping: milliseconds)).milliseconds / .millisecondsPerDay)
        )
    }

    /// Coarse, so that all nodes usually say the same.
    private static func words(_ skew: Int64) -> String {
        let minutes = (skew.magnitude + 30_000) / 60_000
        let amount =
            minutes < 120 ? "\(minutes) min" : minutes < 2_880 ? "\(minutes / 60) h" : "\(minutes / 1_440) days"
        return amount + (skew > 0 ? " ahead" : " behind")
    }
}

import APIPageFramework
import APISiteServices
import APIStore

/// The console's first page, and the page of this node's `galactl doctor` findings. Both work during an outage: they
/// then use nothing that needs the store.
struct ConsoleOverviewPages: PageGroup {
    /// How long the first page waits for checks that call a provider.
    private static let checksTimeout = Duration.seconds(3)

    private let inspector: any ClusterInspector
    private let platform: Platform?
    private let cache: SetupCheckCache?
    private let payouts = OpenPayouts()
    private let hasSite: Bool

    init?(_ services: PageServices) {
        inspector = services.inspector
        platform = services.platform
        hasSite = services.api.hasSite
        cache = services.platform.map { platform in
            SetupCheckCache(
                now: { platform.services.now },
                run: { await platform.setupChecks(of: services.groups, hasSite: services.api.hasSite) }
            )
        }
    }

    var routes: [PageRoute] {
        [
            PageRoute("/console", for: .admins, show: showOverview).readingAfresh,
            PageRoute("/console/checks", for: .admins, show: showChecks, send: checkAgain).readingAfresh,
        ]
    }

    private struct Overview: Sendable {
        let isAvailable: Bool
        let cluster: ClusterView
        var incidents: [FindingRow] = []
        var queues: [AdminQueue.Row] = []
        var findings: [FindingRow] = []
        var checkedAt: String?
    }

    @Sendable private func showOverview(_ call: PageCall) async throws -> PageReply {
        let report = await inspector.report()
        var view = Overview(isAvailable: report.isAvailable, cluster: ClusterView(report))
        var checks = await nodeChecks(report)
        if let platform, let cache, report.isAvailable {
            let queues = AdminQueue.all(platform, payouts, for: try? call.actor())
                .filter { hasSite || ClusterPaths.contains($0.link) }
            async let rows = AdminQueue.rows(of: queues)
            let results = await cache.current(timeout: Self.checksTimeout)
            let incidents = await platform.notifications.incidents.open()
            // An open incident also appears as a check. Such checks are dropped, so that the page shows it once.
            checks += (results?.checks ?? []).filter { check in !incidents.contains { $0.name == check.name } }
            checks.removeAll { check in incidents.contains { $0.detail.contains(check.detail) } }
            view.checkedAt = results?.at.consoleText
            view.incidents = incidents.map { FindingRow($0) }
            view.queues = await rows
        }
        view.findings = FindingRow.rows(checks.filter { $0.status != .ok })
        return .page("console-overview", view, title: "Console")
    }

    private struct Checks: Sendable {
        let isAvailable: Bool
        let findings: [FindingRow]
        let checkedAt: String?
    }

    @Sendable private func showChecks(_ call: PageCall) async throws -> PageReply {
        let report = await inspector.report()
        let results = report.isAvailable ? await cache?.current() : await cache?.latest
        let view = Checks(
            isAvailable: report.isAvailable,
            findings: FindingRow.rows(await nodeChecks(report) + (results?.checks ?? [])),
            checkedAt: results?.at.consoleText
        )
        return .page("console-checks", view, title: "Checks")
    }

    @Sendable private func checkAgain(_ call: PageCall) async throws -> PageReply {
        if await inspector.report().isAvailable { await cache?.refresh() }
        return .redirect("/console/checks")
    }

    /// Returns the findings that do not need the store.
    private func nodeChecks(_ report: ClusterReport) async -> [SetupCheck] {
        let unready = await inspector.readiness().filter { !$0.holds }.map { SetupCheck($0.name, .failed, $0.detail) }
        let down = report.nodes.filter { $0.state == .down }.map {
            SetupCheck("node-\($0.id)", .failed, "it is not responding: restart it")
        }
        let diagnostics = await (inspector as? any NodeDiagnostics)?.diagnostics() ?? []
        return unready + down + diagnostics
    }
}

import APIRequestHandling
import Domain

/// One node's results of the checks of `galactl doctor`, except those that call a provider.
///
/// The set-up installs no monitoring, so each node runs the checks itself. Every warning or failure that lasts becomes
/// an incident, except those about the operator's choices. An incident is stored, which gives one email for all nodes,
/// and ``IncidentSender`` sends it directly if it cannot be stored.
struct Findings: Sendable {
    let node: UInt64
    /// Whether this node has the lowest id among the nodes that are up. It then sends what only one node should send.
    var isFirstNode = true
    /// False if the checks that need the store were left out.
    var isComplete = true
    var checks: [SetupCheck]
}

extension Findings {
    init(_ inspector: any ClusterInspector, _ platform: Platform, groups: [any RouteChapter], hasSite: Bool) async {
        let report = await inspector.report()
        let others = report.nodes.filter { $0.id != report.answeredBy }
        var checks = others.filter { $0.state == .down }.map {
            SetupCheck("peers", .failed, "node \($0.id) is not responding: start it, or replace it").about(node: $0.id)
        }
        checks += await inspector.readiness().map {
            SetupCheck("ready-" + $0.name, $0.holds ? .ok : .failed, $0.detail)
        }
        checks += await (inspector as? any NodeDiagnostics)?.diagnostics() ?? []
        var isAvailable = report.isAvailable
        for group in groups where isAvailable && !(group is any ProbesProvider) {
            let start = ContinuousClock.now
            checks += await group.setupChecks()
            // If the store has failed meanwhile, each further check would wait for its timeout.
            if ContinuousClock.now > start + .seconds(1) { isAvailable = await inspector.report().isAvailable }
        }
        if isAvailable {
            checks += await platform.setupChecks(of: [], hasSite: hasSite)
            if let dead = try? await platform.jobs.list(.dead, PageRequest(limit: 1)).items.first {
                checks.append(SetupCheck("jobs", .failed, "a job of kind \(dead.kind) is dead: run galactl jobs list"))
            }
        } else {
            checks.append(SetupCheck("leaders", .failed, "a partition has no leader: run galactl status"))
        }
        self.init(
            node: report.answeredBy,
            isFirstNode: !others.contains { $0.id < report.answeredBy && $0.state == .up },
            isComplete: isAvailable,
            checks: checks
        )
    }
}

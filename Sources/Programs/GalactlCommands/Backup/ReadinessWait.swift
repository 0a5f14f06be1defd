import DomainCore
import NIOHTTP1

/// Waits until a cluster serves after a restore or an upgrade, so that the next request finds it open.
///
/// The nodes first have to notice the change. They then migrate any data of an earlier release, and the wait lasts as
/// long as that advances. A node that is not ready for another reason holds the wait up for only a few seconds.
struct ReadinessWait {
    private enum NodeState: Equatable {
        case ready
        case restoring
        /// With the progress or the error that the node reports.
        case migrating(String)
        case notReady
        case unreachable

        var migration: String? { if case .migrating(let report) = self { report } else { nil } }
    }

    let cluster: ClusterConnection
    var pollInterval = Duration.milliseconds(250)
    /// The shortest time between two lines of progress.
    var reportInterval = Duration.seconds(3)
    /// How long to wait for a node that is not ready, and reports no migration.
    var gracePeriod = Duration.seconds(5)
    /// Replaces the grace period while the whole cluster may still be closed, as when its nodes restart.
    var outageTimeout = Duration.minutes(2)
    /// How long the reports of a migration may stay the same, as they do while one of its steps keeps failing.
    var stallTimeout = Duration.minutes(2)
    var say: (String) -> Void = { printError($0) }

    /// - Throws: ``Failure`` if a migration stalls, or all nodes disappear during it.
    func run() async throws {
        var quietSince = ContinuousClock.now
        var shown: (report: String, at: ContinuousClock.Instant)?
        var lastChange: (reports: [String], at: ContinuousClock.Instant) = ([], quietSince)
        while true {
            var states: [NodeState] = []
            for endpoint in cluster.endpoints { states.append(await state(of: endpoint)) }
            let now = ContinuousClock.now
            let reports = states.compactMap(\.migration)
            if reports != lastChange.reports { lastChange = (reports, now) }
            if let report = reports.first {
                guard now - lastChange.at <= stallTimeout else {
                    throw Failure.failed("the migration does not advance (\(report)): see galactl upgrade status")
                }
                quietSince = now
                if shown.map({ $0.report != report && now - $0.at >= reportInterval }) ?? true {
                    say("The cluster is \(report)")
                    shown = (report, now)
                }
            } else if !states.contains(.ready), shown != nil || states.contains(.restoring) {
                if now - quietSince >= outageTimeout {
                    guard states.allSatisfy({ $0 == .unreachable }) else { return }
                    throw Failure.unreachable(
                        "no node responds, and the migration may be incomplete: start the nodes, and repeat this command"
                    )
                }
            } else if now - quietSince >= gracePeriod || states.allSatisfy({ $0 == .ready || $0 == .unreachable }) {
                return
            }
            try await Task.sleep(for: pollInterval)
        }
    }

    private func state(of endpoint: String) async -> NodeState {
        guard let response = try? await cluster.request(endpoint, .GET, "/readyz?verbose") else { return .unreachable }
        if response.status == 200 { return .ready }
        let text = String(decoding: response.body, as: UTF8.self)
        // A failed check is the line "[-] NAME: DETAIL".
        if let match = text.firstMatch(of: #/(?m)^\[-\] (migrating.*)$/#) {
            return .migrating(String(match.1))
        }
        return text.contains("[-] restore:") ? .restoring : .notReady
    }
}

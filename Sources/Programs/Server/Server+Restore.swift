import API
import ServiceLifecycle

/// Starts a service once the cluster is open, so that it neither reads nor writes a store that is partly restored or
/// migrated.
struct AfterRestore: Service {
    let gate: RestoreGate
    let service: any Service

    func run() async throws {
        try? await cancelWhenGracefulShutdown {
            while !gate.isOpen {
                let isLongWait = gate.isRestoring || gate.migration != nil
                try await Task.sleep(for: .milliseconds(isLongWait ? 100 : 10))
            }
        }
        if gate.isOpen { try await service.run() }
    }
}

/// Fails readiness until the gate is open, and until the ``SiteGuard`` has checked the data.
struct RestoreInspector: ClusterInspector {
    let node: any ClusterInspector
    let gate: RestoreGate?
    let siteGuard: SiteGuard?

    func report() async -> ClusterReport {
        var report = await node.report()
        report.migration = gate?.migration
        return report
    }

    func metrics() async -> [MetricFamily] { await node.metrics() }

    func readiness() async -> [ReadinessCheck] {
        let checks = await node.readiness()
        if let migration = gate?.migration {
            return [ReadinessCheck(HealthRoutes.migrationCheck, holds: false, detail: migration)] + checks
        }
        if gate?.isRestoring == true {
            return [ReadinessCheck("restore", holds: false, detail: "run galactl backup restore")] + checks
        }
        if gate?.isOpen == false { return checks + [ReadinessCheck("data", holds: false, detail: "not read yet")] }
        guard siteGuard?.hasPassed == false else { return checks }
        return checks + [ReadinessCheck("site", holds: false, detail: "not checked for payments yet")]
    }
}

import APISharedServices
import KVService
import KVStore

extension CorePlatform {
    /// The share of its quota from which a namespace is reported, as in the alert `GalaNamespaceNearQuota`.
    private static var nearQuotaPercent: Int64 { 80 }

    /// Returns nothing for a cluster without namespaces.
    func namespaceChecks() async -> [SetupCheck] {
        guard let all = try? await namespaces.namespaces() else {
            return [SetupCheck("namespaces", .warning, "they cannot be read now: try again")]
        }
        let warnings = all.flatMap(Self.warnings)
        if warnings.isEmpty, !all.isEmpty {
            return [SetupCheck("namespaces", .ok, "none uses \(Self.nearQuotaPercent) % of its quota")]
        }
        return warnings
    }

    private static func warnings(about namespace: Namespace) -> [SetupCheck] {
        let name = namespace.name
        var checks: [SetupCheck] = []
        if namespace.usage.bytes >= namespace.quotaBytes * nearQuotaPercent / 100 {
            let detail =
                "namespace \(name) uses \(namespace.usage.bytes) of its \(namespace.quotaBytes) bytes"
                + (namespace.isOverQuota ? ", and refuses new data" : "")
                + ": delete keys, or raise its quota at /console/namespaces/\(name)"
            checks.append(SetupCheck("namespace-quota", .warning, detail).about(name))
        }
        if namespace.usage.outcomeBytes >= namespace.outcomeQuotaBytes * nearQuotaPercent / 100 {
            let detail =
                "the outcomes of transactions in namespace \(name) use \(namespace.usage.outcomeBytes) of their "
                + "\(namespace.outcomeQuotaBytes) bytes: send idSeconds, or raise its quota at /console/namespaces/\(name)"
            checks.append(SetupCheck("namespace-quota", .warning, detail).about(name))
        }
        if let end = namespace.waitsUntil {
            let detail =
                "namespace \(name) grants no lease or lock until \(end.instant), after a restore or recovery: "
                + "once its earlier holders have stopped, run galactl namespace resume \(name)"
            checks.append(SetupCheck("namespace-waiting", .warning, detail))
        }
        return checks
    }
}

import APIRequestHandling
package import APISharedServices

extension ClusterInspector {
    /// Returns all readiness checks of this node, as reported by `/readyz`.
    package func checks() async -> [ReadinessCheck] { await readiness() + Self.leaders(await report().partitions) }

    private static func leaders(_ partitions: [ClusterReport.Partition]) -> [ReadinessCheck] {
        let known = ReadinessCheck("partitions", holds: !partitions.isEmpty, detail: "\(partitions.count) known")
        return [known]
            + partitions.map { partition in
                ReadinessCheck(
                    "partition-\(partition.id)-leader",
                    holds: partition.leader != nil,
                    detail: partition.leader.map { "node \($0), term \(partition.term)" } ?? "none known"
                )
            }
    }

    /// Returns cluster health metrics from this node's point of view.
    func healthMetrics() async -> [MetricFamily] {
        let report = await report()
        let isReady = (await readiness() + Self.leaders(report.partitions)).allSatisfy(\.holds)
        func gauge(_ name: String, _ help: String, _ value: Int) -> MetricFamily {
            MetricFamily("gala_" + name, .gauge, help: help, value: Double(value))
        }
        return [
            gauge("ready", "1 if this node is ready for requests. See /readyz?verbose.", isReady ? 1 : 0),
            gauge("nodes_down", "Nodes that this node considers down.", report.nodes.count { $0.state == .down }),
            gauge("partitions", "Partitions known to this node.", report.partitions.count),
            gauge(
                "partitions_leaderless",
                "Partitions with no leader known to this node.",
                report.partitions.count { $0.leader == nil }
            ),
        ]
    }
}

import API
import KVStore
import Raft

extension MetricFamily {
    static func ofClocks(_ report: ClockReport, at node: NodeID) -> [MetricFamily] {
        [
            MetricFamily(
                "gala_clock_skew_seconds",
                .gauge,
                help: "How far this node's clock is ahead of cluster time; negative if it is behind.",
                value: Double(report.clocks.first { $0.node == node.rawValue }?.skew ?? 0) / 1_000
            ),
            MetricFamily(
                "gala_clock_unconfirmed",
                .gauge,
                help: "1 while the nodes' clocks are so far ahead that cluster time waits for a confirmation.",
                value: report.needsConfirmation || report.isLate ? 1 : 0
            ),
        ]
    }
}

import TestAssertions
import Testing

@testable import APIConsole
@testable import APISiteServices

@Suite struct ClusterViewTests {
    /// Returns the view of four nodes, of which node 2 is down, and of one partition with the given voters.
    private func view(voters: [UInt64]) -> ClusterView {
        var report = ClusterReport(
            cluster: "test",
            answeredBy: 1,
            nodes: (1...4).map { .init(id: $0, address: "127.0.0.1:710\($0)", state: $0 == 2 ? .down : .up, level: 3) },
            partitions: [
                .init(id: 1, keys: nil, replicas: voters, leader: 1, term: 1, committedIndex: 1, appliedIndex: 1)
            ],
            level: 3,
            upgrade: nil
        )
        report.underWay = []
        return ClusterView(report)
    }

    @Test func aDownVoterLeavesNoMargin() {
        let view = view(voters: [1, 2, 3])
        expectContains(view.lead, "no other node may stop")
        expectEqual(view.advice?.contains("galactl node replace"), true)
    }

    @Test func aDownNodeWhoseReplicasWereRebuiltCanBeDecommissioned() {
        let view = view(voters: [1, 3, 4])
        expectEqual(view.lead, "Every partition has all its replicas on the other nodes.")
        expectEqual(view.advice?.contains("galactl node decommission"), true)
    }
}

import API
import NIOConcurrencyHelpers

/// A fake cluster that reports a configured state and records operations.
final class FixedCluster: ClusterInspector, ClusterOperator {
    struct State {
        var leaders: [UInt64?] = [1, 2]
        var readiness: [ReadinessCheck] = [ReadinessCheck("started", holds: true)]
        var metrics: [MetricFamily] = []
        var failure: ClusterOperationError?
        var orders: [String] = []
        var tickets: [UInt64] = []
    }

    let state = NIOLockedValueBox(State())

    func report() async -> ClusterReport {
        let leaders = state.withLockedValue { $0.leaders }
        return ClusterReport(
            cluster: "test",
            answeredBy: 1,
            nodes: [
                .init(id: 1, address: "127.0.0.1:7101", state: .up, level: 2),
                .init(id: 2, address: "127.0.0.1:7102", state: .draining, level: nil),
            ],
            partitions: leaders.enumerated().map { position, leader in
                .init(
                    id: UInt64(position + 1),
                    keys: position == 0 ? nil : .init(lower: [1, 0x61], upper: [0x10], epoch: 3),
                    replicas: [1, 2],
                    leader: leader,
                    term: 7,
                    committedIndex: 41,
                    appliedIndex: 40
                )
            },
            level: 1,
            upgrade: .init(level: 2, isUnderWay: false, obstacles: ["node 2 is down: start it"])
        )
    }

    func readiness() async -> [ReadinessCheck] { state.withLockedValue { $0.readiness } }

    func metrics() async -> [MetricFamily] { state.withLockedValue { $0.metrics } }

    func transferLeadership(of partition: UInt64, to node: UInt64?) async throws(ClusterOperationError) {
        try note("transfer \(partition) to \(node.map(String.init) ?? "any")")
    }

    func setDraining(_ isDraining: Bool, node: UInt64) async throws(ClusterOperationError) {
        try note("\(isDraining ? "drain" : "undrain") \(node)")
    }

    func finalizeUpgrade() async throws(ClusterOperationError) { try note("finalize") }

    func finalizeUpgrade(lost: [UInt64]) async throws(ClusterOperationError) { try note("finalize without \(lost)") }

    func addNode(_ origin: NewNode.Origin, ticket: UInt64) async throws(ClusterOperationError) -> NewNode {
        try note("add \(origin)")
        state.withLockedValue { $0.tickets.append(ticket) }
        let peers: [UInt64: String] = [1: "127.0.0.1:7101", 3: "127.0.0.1:7103"]
        return NewNode(id: 3, cluster: "test", peers: peers, http: nil, zone: nil, usesCertificates: true)
    }

    func setLeaving(_ isLeaving: Bool, node: UInt64) async throws(ClusterOperationError) {
        try note("\(isLeaving ? "decommission" : "recommission") \(node)")
    }

    func moveReplica(of partition: UInt64, from source: UInt64, to target: UInt64) async throws(ClusterOperationError) {
        try note("move \(partition) from \(source) to \(target)")
    }

    func split(_ partition: UInt64, at cut: [UInt8]?) async throws(ClusterOperationError) -> PartitionPair {
        try note("split \(partition) at \(cut ?? [])")
        return PartitionPair(left: partition, right: 9, boundary: cut ?? [0x10, 0x80, 0])
    }

    func merge(_ partition: UInt64) async throws(ClusterOperationError) -> PartitionPair {
        try note("merge \(partition)")
        return PartitionPair(left: partition, right: 9, boundary: [0x10, 0x80, 0])
    }

    private func note(_ order: String) throws(ClusterOperationError) {
        let failure = state.withLockedValue { state -> ClusterOperationError? in
            state.orders.append(order)
            return state.failure
        }
        if let failure { throw failure }
    }
}

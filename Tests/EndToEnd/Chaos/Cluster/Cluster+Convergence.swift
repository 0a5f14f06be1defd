import NIOHTTP1

/// Invariants of partitions and replicas after the faults have stopped.
extension Cluster {
    // MARK: Partitions

    /// Waits until every change is complete and all nodes report the same partitions.
    ///
    /// - Returns: Nil, or the remaining obstacle on timeout.
    func settle(within maxWait: Duration) async -> String? {
        let end = ContinuousClock.now + maxWait
        while let obstacle = await obstacleToSettling() {
            guard ContinuousClock.now < end, await pause(.milliseconds(250)) else { return obstacle }
        }
        return nil
    }

    private func obstacleToSettling() async -> String? {
        var first: ClusterView?
        for node in nodes {
            guard let view = await view(from: node) else { return "node \(node) does not report the cluster" }
            if let flaw = flaw(in: view) { return "node \(node) reports: \(flaw)" }
            let isSame = (first ?? view).partitions.elementsEqual(view.partitions) { one, other in
                (one.id, one.keys, one.voters, one.members) == (other.id, other.keys, other.voters, other.members)
            }
            guard isSame else { return "nodes \(nodes[0]) and \(node) report different partitions" }
            first = first ?? view
        }
        return nil
    }

    private func flaw(in view: ClusterView) -> String? {
        if let line = view.underWay?.first { return line }
        guard view.partition(ClusterView.metaPartition)?.members == nodes else {
            return "not every node has a replica of the meta partition"
        }
        if let partition = view.partitions.first(where: { $0.leader == nil }) {
            return "partition \(partition.id) has no leader"
        }
        let partitions = view.partitions.filter { $0.id != ClusterView.metaPartition }
        for partition in partitions {
            if partition.keys == nil { return "partition \(partition.id) has no keys" }
            if partition.voters.count != ClusterFiles.founders.count || partition.members != partition.voters {
                return "partition \(partition.id) is on nodes \(partition.members), with voters \(partition.voters)"
            }
        }
        let ranges = partitions.compactMap(\.keys).sorted { $0.lower < $1.lower }
        let seam = zip(ranges, ranges.dropFirst()).first { $0.upper != $1.lower }
        return seam.map { "one range ends at \($0.upper.hexadecimal), and the next begins at \($1.lower.hexadecimal)" }
    }

    // MARK: Replicas

    private struct Comparisons: Decodable {
        struct Item: Decodable {
            let partition: String
            let state: String
            /// "compared on nodes 1, 2, 4" if the state is `equal`.
            let detail: String

            var hasDiffered: Bool { state == "different" || state == "repaired" }
            var comparedNodes: [Int] { detail.split { !$0.isNumber }.compactMap { Int($0) } }
            var text: String { "partition \(partition): \(state), \(detail)" }
        }

        let items: [Item]
    }

    private static let comparisonPath = "/v1/cluster/comparison"

    /// Has the cluster compare the checksums of all replicas of every partition, and returns the violations.
    ///
    /// A comparison that leaves out a replica, because that was moving, is repeated.
    func compareReplicas(within maxWait: Duration) async -> [String] {
        let end = ContinuousClock.now + maxWait
        var incomplete = ["no comparison has ended"]
        var isOrdered = false
        repeat {
            let outcome = await nodeClient.sendRequest(endpoint(of: 1), .GET, Self.comparisonPath, timeout: .seconds(5))
            guard let items = outcome.decoded(Comparisons.self)?.items, let view = await view(from: 1) else { continue }
            // This includes differences that the cluster's periodic comparison found and repaired during the run.
            let different = items.filter(\.hasDiffered)
            guard different.isEmpty else { return different.map { "replicas differ in \($0.text)" } }
            if items.contains(where: { $0.state == "running" }) { continue }
            if isOrdered {
                incomplete = items.filter { item in
                    item.state != "equal" || item.comparedNodes != view.partition(item.partition)?.members
                }.map(\.text)
                if incomplete.isEmpty, items.count == view.partitions.count { return [] }
            }
            isOrdered = await nodeClient.sendRequest(endpoint(of: 1), .POST, Self.comparisonPath, timeout: .seconds(10))
                .isSuccess
        } while await pause(.milliseconds(500)) && ContinuousClock.now < end
        return ["not all replicas were compared: \(incomplete.joined(separator: "; "))"]
    }
}

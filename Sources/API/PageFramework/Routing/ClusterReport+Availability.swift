import APISiteServices

extension ClusterReport {
    /// Whether every partition has a live leader. Otherwise reads would wait for their timeouts.
    package var isAvailable: Bool {
        let down = nodes.filter { $0.state == .down }.map(\.id)
        return !partitions.isEmpty && partitions.allSatisfy { $0.leader.map { !down.contains($0) } ?? false }
    }
}

import API
import GalaNode
import KVStore
import Raft

/// Orders that change the cluster's partitions.
extension NodeControl {
    /// How long an order waits for the meta partition's leader, and for a replica to measure its data.
    private static let partitionOrderTicks = 500

    func split(_ partition: UInt64, at cut: [UInt8]?) async throws(ClusterOperationError) -> PartitionPair {
        try await begin(.split(PartitionID(partition), at: cut))
    }

    func merge(_ partition: UInt64) async throws(ClusterOperationError) -> PartitionPair {
        try await begin(.merge(PartitionID(partition)))
    }

    func abandonChange(of partition: UInt64) async throws(ClusterOperationError) -> PartitionPair {
        try await begin(.abandon(PartitionID(partition)))
    }

    private func begin(_ order: PartitionOrder) async throws(ClusterOperationError) -> PartitionPair {
        let result: Result<PartitionChange, OrderFailure>? = try? await node.asking { loop, reply in
            loop.order(order, timeoutTicks: Self.partitionOrderTicks, reply: reply)
        }
        return try Self.pair(of: result)
    }

    @inline(never) private static func pair(
        of result: Result<PartitionChange, OrderFailure>?
    ) throws(ClusterOperationError) -> PartitionPair {
        switch result {
        case .success(let change)?:
            return PartitionPair(
                left: change.left.id.rawValue,
                right: change.right.id.rawValue,
                boundary: change.right.range.lower
            )
        case .failure(let failure)?: throw ClusterOperationError(failure.outcome) ?? .outcomeUnknown
        case nil: throw .outcomeUnknown
        }
    }
}

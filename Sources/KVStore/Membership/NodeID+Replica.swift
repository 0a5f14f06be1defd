package import Raft

/// A Raft id names one replica: its generation × 2³² + the number of its node.
///
/// The replicas that a cluster begins with have generation 0, so their ids are node numbers. Each later replica of a
/// partition takes the partition's next generation. A node that holds a partition again therefore has a new id, which
/// has cast no vote and acknowledged no entry.
extension NodeID {
    package init(node: NodeID, generation: UInt32) { self.init(UInt64(generation) << 32 | node.rawValue) }

    /// The node that holds the replica.
    package var node: NodeID { NodeID(rawValue & 0xFFFF_FFFF) }

    package var generation: UInt32 { UInt32(rawValue >> 32) }
}

extension Configuration {
    /// Returns the id of the voter on a node, or the node's number if it has none.
    func voter(on node: NodeID) -> NodeID {
        voters.first { $0.node == node } ?? outgoingVoters.first { $0.node == node } ?? node
    }
}

package import Raft

/// The reason a node must not take part in its cluster. A node that has forgotten votes or acknowledged entries could
/// help to elect a leader that lacks committed writes.
package enum NodeRefusal: Hashable, Sendable {
    /// The data directory was created by this other node.
    case otherNode(NodeID)
    /// The node's number belongs to another disk.
    case otherDisk
    /// The disk has been further than it is now.
    case olderCopy
    /// The node was decommissioned, replaced or declared lost.
    case gone
    /// The partition's leader contradicts entries that this node has committed or acknowledged.
    case contradiction(PartitionID)

    /// The problem and its remedy, for an operator.
    package func advice(for node: NodeID) -> String {
        let replace = "run `galactl node replace \(node)` and start the new node that it prepares"
        return switch self {
        case .otherNode(let owner):
            "the data directory belongs to node \(owner), not to node \(node). Correct node.id or data.directory. If "
                + "the data of node \(node) is lost, \(replace)"
        case .otherDisk:
            "the cluster knows node \(node) with other data: its data directory was wiped or exchanged. Put back the "
                + "directory exactly as the node left it, or \(replace)"
        case .olderCopy:
            "the data directory of node \(node) is an older copy: it lacks writes that the node has made. Put back the "
                + "directory exactly as the node left it, or \(replace). If all nodes start from copies, give them "
                + "another cluster.id or --hold-effects"
        case .gone:
            "node \(node) is gone: it was decommissioned, replaced or declared lost. Delete its data directory. To use "
                + "the machine again, run `galactl node join`"
        case .contradiction(let partition):
            "the leader of partition \(partition) contradicts entries that node \(node) has committed or acknowledged: "
                + "this node or another one has run on an older copy of its data, and acknowledged writes may be "
                + "lost. Keep this data directory. To continue with the other nodes' data, \(replace)"
        }
    }
}

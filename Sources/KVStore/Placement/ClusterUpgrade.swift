public import Raft

/// A node's view of the cluster's feature level, and its part in an upgrade.
///
///     operator command ──▶ record: level 1, next 2      every node is up and supports level 2
///                             │
///                             ▼  each node applies the record
///                          every log's headers say 2      from here on no older program opens that log
///                             │
///                             ▼  all nodes have reported that to the meta partition's leader
///                          record: level 2              new entries and formats may be written
///
/// Each step is polled and retried until it is done, so a crash only delays the upgrade. A node that is downgraded
/// before it writes the new level holds the cluster at the old one until it is upgraded again.
struct ClusterUpgrade {
    /// The newest level that this node's program supports.
    let program: FeatureLevel
    /// The level of this node's log.
    private(set) var log: FeatureLevel
    /// The cluster record, as applied on this node.
    private(set) var record = ClusterRecord.first
    /// The error from decoding the record, if any.
    private(set) var decodingError: String?
    /// The meta partition's applied position when the record was last read.
    private(set) var readAt: LogPosition?
    /// Whether an update of the record is in flight.
    var isWriting = false

    /// The highest cluster level that another node has reported.
    private var heard = FeatureLevel.first
    /// The levels last reported by each peer.
    private var others: [NodeID: NodeLevels] = [:]

    init(program: FeatureLevel, log: FeatureLevel) {
        self.program = program
        self.log = log
    }

    /// The cluster's level as known to this node, even if this program does not support it.
    var cluster: FeatureLevel { max(record.level, heard) }

    /// The levels that this node advertises.
    var levels: NodeLevels { NodeLevels(program: program, log: log, cluster: cluster) }

    /// Returns the levels that a peer has advertised, or nil if none were received yet.
    func levels(of other: NodeID) -> NodeLevels? { others[other] }

    // MARK: Input

    mutating func note(_ levels: NodeLevels, of other: NodeID) {
        others[other] = levels
        heard = max(heard, levels.cluster)
    }

    /// Records that the log is durably at `level`.
    mutating func wrote(_ level: FeatureLevel) { log = max(log, level) }

    /// Decodes the value read from the record's key.
    mutating func read(_ bytes: [UInt8]?, at position: LogPosition) {
        readAt = position
        do throws(FieldError) {
            record = try bytes.map { bytes throws(FieldError) in try ClusterRecord(encoded: bytes) } ?? .first
            decodingError = nil
        } catch {
            decodingError = "the cluster record cannot be read: \(error)"
        }
    }

    // MARK: Decisions

    /// Whether this node may process messages. They can use any format of the cluster's level, and an older program
    /// must not find them in its log.
    var mayTakePart: Bool { log >= cluster }

    /// The level that this node must write to its log; nil if the log has it or the program does not support it.
    var due: FeatureLevel? {
        let wanted = max(cluster, record.next ?? .first)
        return wanted > log && wanted <= program ? wanted : nil
    }

    /// Returns the next value of the record, or nil if no update is due.
    ///
    /// - Parameters:
    ///   - ordered: The level that an operator requested, after all nodes were found to support it.
    ///   - isLeader: Whether this node leads the meta partition.
    ///   - peers: All other nodes.
    func change(ordered: FeatureLevel?, isLeader: Bool, peers: [NodeID]) -> ClusterRecord? {
        guard !isWriting, decodingError == nil else { return nil }
        guard let next = record.next else {
            return ordered.flatMap { $0 > record.level ? record.agreeing(on: $0) : nil }
        }
        let isWritten = log >= next && peers.allSatisfy { others[$0]?.log ?? .first >= next }
        return isLeader && isWritten ? record.raised(to: next) : nil
    }

    /// Returns the record that orders an upgrade without the lost nodes, or nil if it needs no such update.
    func declaring(_ lost: [NodeID], ordered: FeatureLevel?) -> ClusterRecord? {
        guard !isWriting, decodingError == nil, let ordered, ordered > record.level,
            !lost.allSatisfy(record.lost.contains)
        else { return nil }
        return record.agreeing(on: record.next ?? ordered).declaringLost(lost)
    }

    /// The record of a new cluster, at the newest level that all nodes seen so far support. Nodes that join later are
    /// rejected if they do not support it. Nil if this program supports only level 1.
    var firstRecord: ClusterRecord? {
        guard program > .first else { return nil }
        let level = others.sorted { $0.key < $1.key }.reduce(log) { min($0, $1.value.program, $1.value.log) }
        return ClusterRecord(revision: 1, level: level)
    }
}

/// An obstacle to raising the cluster's level.
public enum UpgradeObstacle: Hashable, Sendable, CustomStringConvertible {
    /// A node is unreachable, so its supported level is unknown.
    case down(NodeID)
    /// A node's program does not support the level.
    case outdated(NodeID, program: FeatureLevel)

    var node: NodeID {
        switch self {
        case .down(let node), .outdated(let node, _): node
        }
    }

    /// The obstacle and its remedy.
    public var description: String {
        switch self {
        case .down(let node): "node \(node) is down: start it"
        case .outdated(let node, let program):
            "node \(node) runs a program that knows levels up to \(program): start the newer one there"
        }
    }
}

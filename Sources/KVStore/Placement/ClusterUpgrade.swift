public import Raft

/// A node's view of the cluster's feature level, and its part in an upgrade.
///
///     operator command ──▶ record: level 8, next 9      every node is up and supports level 9
///                             │
///                             ▼  each node applies the record
///                          every log's headers say 9      from here on no older program opens that log
///                             │
///                             ▼  all nodes have reported that to the meta partition's leader
///                          record: level 9              new entries and formats may be written
///
/// Each step is polled and retried until it is done, so a crash only delays the upgrade. A node that is downgraded
/// before it writes the new level holds the cluster at the old one until it is upgraded again.
///
/// **The floor.** A program cannot write the formats below ``FeatureLevel/oldest``, so it cannot even commit that record
/// in a cluster of an earlier level. Such a node waits, and advertises the level that it has found. If it advertised the
/// floor, each older program that still runs would exit.
///
///     operator command ──▶ this node knows the floor    every node is up and supports the floor
///                             │
///                             ▼  the other nodes hear of it
///                          the logs' headers say so     each node takes part from here on
///                             │
///                             ▼  the meta partition elects a leader
///                          record: the floor
///
/// A majority of logs at the floor replaces the command, because no older program can then form a quorum. That is how
/// a new cluster begins, and how one continues whose nodes were all killed before they had applied the record.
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

    /// The highest cluster level that this node knows from a source other than the record.
    private var heard = FeatureLevel.first
    /// The levels last reported by each peer.
    private var others: [NodeID: NodeLevels] = [:]

    init(program: FeatureLevel, log: FeatureLevel) {
        self.program = program
        self.log = log
    }

    /// The cluster's level as known to this node, even if this program does not support it.
    var cluster: FeatureLevel { max(record.level, heard) }

    /// The lowest level at which this node takes part. Only a simulated program of an earlier release has a lower one.
    var floor: FeatureLevel { min(.oldest, program) }

    /// Whether this node must stay out of the cluster, because the cluster or the node's log is below the floor.
    var isBelowFloor: Bool { min(cluster, log) < floor }

    /// The levels that this node advertises.
    var levels: NodeLevels { NodeLevels(program: program, log: log, cluster: cluster) }

    /// Returns the levels that a peer has advertised, or nil if none were received yet.
    func levels(of other: NodeID) -> NodeLevels? { others[other] }

    // MARK: Input

    mutating func note(_ levels: NodeLevels, of other: NodeID) {
        others[other] = levels
        note(cluster: levels.cluster)
    }

    /// Records that the cluster has at least `level`.
    mutating func note(cluster level: FeatureLevel) { heard = max(heard, level) }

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
    var mayTakePart: Bool { cluster >= floor && log >= cluster }

    /// Whether a peer has advertised a program that does not support the floor.
    func isOutdated(_ peer: NodeID) -> Bool { others[peer].map { $0.program < floor } ?? false }

    /// Whether this node's log and those of a majority are at the floor, and no peer may be running an older program.
    func isFloorSettled(peers: [NodeID], isSilent: (NodeID) -> Bool) -> Bool {
        guard log >= floor, peers.allSatisfy({ isSilent($0) || (others[$0] != nil && !isOutdated($0)) }) else {
            return false
        }
        let raisedLogs = 1 + peers.count { others[$0]?.log ?? .first >= floor }
        return 2 * raisedLogs > 1 + peers.count
    }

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
    ///   - isNew: Whether the cluster has no placement records yet. It gets ``firstRecord`` together with them.
    ///   - peers: All other nodes.
    func change(ordered: FeatureLevel?, isLeader: Bool, isNew: Bool, peers: [NodeID]) -> ClusterRecord? {
        guard !isWriting, decodingError == nil else { return nil }
        guard record.level >= floor else { return isLeader && !isNew ? record.raised(to: floor) : nil }
        guard let next = record.next else {
            return ordered.flatMap { $0 > record.level ? record.agreeing(on: $0) : nil }
        }
        let isWritten = log >= next && peers.allSatisfy { others[$0]?.log ?? .first >= next }
        return isLeader && isWritten ? record.raised(to: next) : nil
    }

    /// Returns the record that orders an upgrade without the lost nodes, or nil if it needs no such update.
    func declaring(_ lost: [NodeID], ordered: FeatureLevel?) -> ClusterRecord? {
        guard !isWriting, decodingError == nil, let ordered, record.level >= floor,
            !lost.allSatisfy(record.lost.contains)
        else { return nil }
        // The floor comes into force before the nodes can be declared lost.
        guard ordered > record.level else { return record.revised.declaringLost(lost) }
        return record.agreeing(on: record.next ?? ordered).declaringLost(lost)
    }

    /// The record of a new cluster, at the newest level that all nodes seen so far support. Nodes that join later are
    /// rejected if they do not support it.
    var firstRecord: ClusterRecord {
        let level = others.sorted { $0.key < $1.key }.reduce(log) { min($0, $1.value.program, $1.value.log) }
        return ClusterRecord(revision: 1, level: max(level, floor))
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

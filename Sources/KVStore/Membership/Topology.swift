package import Raft

/// The cluster's nodes and replicas at one revision of the meta partition's records.
///
/// Every change raises the revision of the cluster record by compare-and-set, so each is checked against the result of
/// all earlier ones. A node reads the topology from its meta replica. It also receives it from peers that have a newer
/// one, because it may have no meta replica yet, or may not know the node that leads it.
///
///     cluster record │ count │ (number │ node record) … │ count │ (partition │ group record) … │ later fields
///
///     later field 1   the ``PartitionChangeRecord``, once there has been a split or merge
///
/// These rules keep a change of replicas safe:
///
/// - A group never admits a retired id again, because a replica that has forgotten its votes could elect a leader that
///   lacks committed entries.
/// - A replica is destroyed only when its id has left the record, which happens once the group has retired it and that
///   configuration is settled.
/// - A leader confirms the topology by a linearizable read before its first change, so that it never undoes its
///   predecessor's work.
/// - A learner becomes a voter only once it has caught up. A leaving node's meta replica goes last, because a leader
///   needs it for timestamps.
package struct Topology: Hashable, Sendable {
    var cluster: ClusterRecord
    /// Ascending by number, including the nodes that are gone.
    package internal(set) var nodes: [NodeRecord]
    /// Ascending by partition, including the meta partition.
    package internal(set) var groups: [GroupRecord]
    var partitionChanges = PartitionChangeRecord()

    /// The level from which a cluster has these records.
    package static let level: FeatureLevel = 3

    /// The limit on nodes that are not gone. Each has a meta replica, and polls all others.
    package static let maxNodes = 64

    private static let maxRecords = 1 << 16

    package var revision: UInt64 { cluster.revision }

    package func node(_ id: NodeID) -> NodeRecord? { nodes.first { $0.id == id } }

    package func group(_ partition: PartitionID) -> GroupRecord? { groups.first { $0.partition == partition } }

    /// The nodes that the cluster began with.
    var founders: [NodeID] { nodes.filter(\.isFounder).map(\.id) }

    /// The number of voters that each group has if there are enough nodes.
    package var replicationFactor: Int { nodes.count(where: \.isFounder) >= 5 ? 5 : 3 }

    /// Whether no node or replica is on its way in or out. A split or merge may be under way; see ``change``.
    package var isSteady: Bool {
        nodes.allSatisfy { $0.state == .up || $0.state == .gone } && groups.allSatisfy(\.isSteady)
    }

    /// Returns the operations that turn the records of `old` into these, unless the revision has changed.
    func operations(replacing old: Topology) -> [Command.Operation] {
        let next = old.cluster.revised
        var operations: [Command.Operation] = [
            .compareAndSet(key: ClusterRecord.key[...], expected: old.cluster.encoded[...], new: next.encoded[...])
        ]
        for record in nodes where record != old.node(record.id) {
            operations.append(.put(key: record.key[...], value: record.encoded[...]))
        }
        for record in groups where record != old.group(record.partition) {
            operations.append(.put(key: record.key[...], value: record.encoded[...]))
        }
        for record in old.groups where group(record.partition) == nil {
            operations += [.delete(key: record.key[...]), .delete(key: PlacementRecord.key(of: record.partition)[...])]
        }
        if partitionChanges != old.partitionChanges {
            operations.append(.put(key: PartitionChangeRecord.key[...], value: partitionChanges.encoded[...]))
        }
        return operations
    }

    var encoded: [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendString(cluster.encoded[...])
        bytes.appendNumber(nodes.count)
        for record in nodes {
            bytes.appendNumber(record.id.rawValue)
            bytes.appendString(record.encoded[...])
        }
        bytes.appendNumber(groups.count)
        for record in groups {
            bytes.appendNumber(record.partition.rawValue)
            bytes.appendString(record.encoded[...])
        }
        if partitionChanges != PartitionChangeRecord() {
            bytes.appendNumber(1)
            bytes.appendString(partitionChanges.encoded[...])
        }
        return bytes
    }
}

extension Topology {
    /// The first records of a cluster in which every founder votes in every group.
    init(founders: [(id: NodeID, address: String)], partitions: [PartitionID], cluster: ClusterRecord) {
        self.cluster = cluster
        nodes = founders.map {
            NodeRecord(id: $0.id, state: .up, location: NodeLocation(address: $0.address), isFounder: true)
        }
        let members = founders.map { GroupRecord.Member(id: $0.id, goal: .voter, role: .voter) }
        groups = partitions.map { GroupRecord(partition: $0, members: members) }
    }

    init(encoded bytes: ArraySlice<UInt8>) throws(FieldError) {
        var reader = FieldReader(bytes)
        cluster = try ClusterRecord(encoded: Array(try reader.string("cluster record", upTo: reader.remaining)))
        nodes = []
        for _ in 0..<(try reader.count("nodes", upTo: Self.maxRecords)) {
            let id = NodeID(try reader.number("node"))
            nodes.append(try NodeRecord(id, encoded: try reader.string("node record", upTo: reader.remaining)))
        }
        groups = []
        for _ in 0..<(try reader.count("groups", upTo: Self.maxRecords)) {
            let id = PartitionID(try reader.number("partition"))
            groups.append(try GroupRecord(id, encoded: try reader.string("group record", upTo: reader.remaining)))
        }
        if let field = try reader.laterField(1) { partitionChanges = try PartitionChangeRecord(encoded: field) }
    }
}

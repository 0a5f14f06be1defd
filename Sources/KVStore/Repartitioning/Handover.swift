import Raft

/// The keys that a partition has split off, and whose rows it keeps unchanged until the new partition has them.
///
///     split ──▶ the rows are frozen ──▶ each voter's node copies them ──▶ the child commits an entry ──▶ release
///
/// The frozen rows are replicated state, so they are in the parent's snapshots too. A replica that misses the split's
/// entry can therefore still start the child, and the rows are on a majority of one of the two groups at all times.
struct Handover: Hashable, Sendable {
    let child: PartitionDescriptor
    /// The nodes on which the parent had its voters. The child begins with a voter on each.
    let nodes: [NodeID]
    /// The parent's limits of garbage collection at the split.
    var safePoint = Timestamp.zero
    var records = Timestamp.zero
    /// The parent's at the split. ``PartitionMetadata`` encodes it.
    var timeline = Timeline.off

    /// The generation of a child's first replicas. Generation 0 is for replicas that begin empty, and a node whose log
    /// was ever damaged creates none of them.
    static let generation: UInt32 = 1

    /// Where a child's log begins. It is above the origin, so an empty replica gets a snapshot and never the log alone.
    static let start = LogPosition(term: Term(1), index: LogIndex(1))

    var voters: [NodeID] { nodes.map { NodeID(node: $0, generation: Self.generation) } }

    /// The child's first applied state. It remembers no commands: all copies of a command go to one partition.
    var childState: AppliedState {
        AppliedState(
            position: Self.start,
            configuration: Configuration(voters: voters),
            configurationIndex: Self.start.index,
            rememberedCount: 0,
            forgottenThrough: .zero
        )
    }

    var childFacts: PartitionMetadata {
        var facts = PartitionMetadata()
        facts.descriptor = child
        facts.safePoint = safePoint
        facts.records = records
        facts.timeline = timeline
        return facts
    }

    func encode(into bytes: inout [UInt8]) throws(FieldError) {
        try child.encode(into: &bytes)
        bytes.appendNumber(nodes.count)
        for node in nodes { bytes.appendNumber(node.rawValue) }
        bytes.appendTimestamp(safePoint)
        bytes.appendTimestamp(records)
    }
}

extension Handover {
    init(from reader: inout FieldReader) throws(FieldError) {
        child = try PartitionDescriptor(from: &reader)
        var nodes: [NodeID] = []
        for _ in 0..<(try reader.count("nodes", upTo: reader.remaining)) {
            let node = NodeID(try reader.number("node"))
            guard node.generation == 0, nodes.last.map({ $0 < node }) ?? true else {
                throw FieldError("nodes", "must be ascending node numbers")
            }
            nodes.append(node)
        }
        guard !nodes.isEmpty else { throw FieldError("nodes", "must not be empty") }
        self.nodes = nodes
        safePoint = try reader.timestamp("safe point")
        records = try reader.timestamp("records")
    }
}

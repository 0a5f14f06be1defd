package import Raft

/// The replicas of one partition, as recorded in the meta partition: what each should be, and what it has become.
///
///     "replicas/" │ partition: 8 bytes, big-endian
///     version: 1 byte │ generation │ count │ (id │ goal: 1 byte │ role: 1 byte) … │ later fields
///
///     later field 10: the id of ``source``      later field 11: the id of ``pinned``
///     later field 12, empty: ``isSplitAutomatically``
///
/// The meta partition's leader sets the goals. The partition's own leader changes its group accordingly, and records
/// the roles. Only it removes a replica from the record, once the group has retired the id and no longer needs it.
package struct GroupRecord: Hashable, Sendable {
    package enum Role: UInt8, Sendable {
        /// As a goal, the replica leaves for good. As a role, it has not caught up with the log yet.
        case absent = 0
        case learner = 1
        case voter = 2
    }

    package struct Member: Hashable, Sendable {
        package let id: NodeID
        package internal(set) var goal: Role
        package internal(set) var role: Role
    }

    package let partition: PartitionID
    /// The newest generation that was given to a replica.
    var generation: UInt32 = 0
    /// Ascending by id, and at most one on each node.
    package internal(set) var members: [Member]

    /// The replica that is being moved. It leaves once a learner has taken its vote.
    package internal(set) var source: NodeID?
    /// The replica that an operator has placed last. It is not moved to even out the nodes.
    var pinned: NodeID?
    /// Whether placement chose the cut at which the partition begins, and so may remove it again.
    var isSplitAutomatically = false

    static let keyPrefix = Array("replicas/".utf8)
    private static let version: UInt8 = 1
    private static let maxMembers = 1 << 10

    package func member(on node: NodeID) -> Member? { members.first { $0.id.node == node } }

    /// Whether every replica is what it should be.
    package var isSteady: Bool { source == nil && members.allSatisfy { $0.goal == $0.role && $0.goal != .absent } }

    /// Whether the source of a move has yet to give its vote to a learner.
    var isHandingOverVote: Bool { members.contains { $0.id == source && $0.goal == .voter } }

    /// The replicas that should vote.
    var wantedVoters: [NodeID] { members.filter { $0.goal == .voter }.map(\.id) }

    /// Whether a replica has left for good. An outdated record errs only towards false.
    func hasRemoved(_ id: NodeID) -> Bool { id.generation <= generation && !members.contains { $0.id == id } }

    /// Whether a majority of the voters remains without the replica on `node` and without those that already leave.
    /// Only nodes that are available count.
    func keepsMajority(without node: NodeID, isAvailable: (NodeID) -> Bool = { _ in true }) -> Bool {
        let voters = members.filter { $0.role == .voter }
        guard voters.contains(where: { $0.id.node == node }) else { return true }
        return voters.count { $0.id.node != node && $0.goal != .absent && isAvailable($0.id.node) } > voters.count / 2
    }

    mutating func addLearner(on node: NodeID) {
        generation += 1
        members.append(Member(id: NodeID(node: node, generation: generation), goal: .learner, role: .absent))
    }

    /// Changes a replica's goal, unless it leaves: its group may already have retired it.
    mutating func setGoal(_ goal: Role, of id: NodeID) {
        guard let index = members.firstIndex(where: { $0.id == id }), members[index].goal != .absent else { return }
        members[index].goal = goal
    }

    var key: [UInt8] { withUnsafeBytes(of: partition.rawValue.bigEndian) { Self.keyPrefix + $0 } }

    var encoded: [UInt8] {
        var bytes = [Self.version]
        bytes.appendNumber(UInt64(generation))
        bytes.appendNumber(members.count)
        for member in members {
            bytes.appendNumber(member.id.rawValue)
            bytes += [member.goal.rawValue, member.role.rawValue]
        }
        for case (let number, let id?) in [(10, source), (11, pinned)] {
            var field: [UInt8] = []
            field.appendNumber(id.rawValue)
            bytes.appendNumber(number)
            bytes.appendString(field[...])
        }
        if isSplitAutomatically { bytes += [12, 0] }
        return bytes
    }
}

extension GroupRecord {
    init(_ partition: PartitionID, encoded bytes: ArraySlice<UInt8>) throws(FieldError) {
        var reader = FieldReader(bytes)
        try reader.version("record version", upTo: Self.version)
        self.partition = partition
        generation = UInt32(try reader.count("generation", upTo: Int(Int32.max)))
        members = []
        for _ in 0..<(try reader.count("replicas", upTo: Self.maxMembers)) {
            let id = NodeID(try reader.number("replica"))
            guard let goal = Role(rawValue: try reader.byte("goal")), let role = Role(rawValue: try reader.byte("role"))
            else { throw FieldError("role", "must be at most 2") }
            members.append(Member(id: id, goal: goal, role: role))
        }
        let later = reader
        func replica(inField number: UInt64) throws(FieldError) -> NodeID? {
            var fields = later
            guard let bytes = try fields.laterField(number) else { return nil }
            var field = FieldReader(bytes)
            return NodeID(try field.number("replica"))
        }
        source = try replica(inField: 10)
        pinned = try replica(inField: 11)
        isSplitAutomatically = try reader.laterField(12) != nil
    }
}

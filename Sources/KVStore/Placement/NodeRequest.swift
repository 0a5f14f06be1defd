import Raft

/// A request addressed to a node rather than to one of its partitions.
///
///     version: 1 byte │ kind │ fields │ later fields
///
///     state               1
///     hand over           2  partition │ 0, or 1 │ node
///     drain               3  0 or 1
///     soft state          4  length │ bytes
///     topology            5  length │ bytes
///     confirm clocks      6  earliest │ latest
///     survey              7  partition
///     merge page          8  partition │ length │ bytes
///     leading            13  node │ length │ bytes
///     recovery           17  length │ bytes
///     step time          23  timestamp
enum NodeRequest: Hashable, Sendable {
    /// Requests the node's state, to decide whether it may be given leaderships.
    case state
    /// Transfers a leadership to the given node, or to the best candidate if that is nil.
    case handOver(PartitionID, to: NodeID?)
    /// Starts or stops draining.
    case setDraining(Bool)
    /// Carries a message of ``SoftState``.
    case softState([UInt8])
    /// Carries a topology that is newer than the receiver's.
    case topology(Topology)
    /// Makes the oracle follow the nodes' clocks if they are within these milliseconds since 1970.
    case confirmClocks(within: ClosedRange<UInt64>)
    /// Makes the oracle issue only later timestamps.
    case stepTime(past: Timestamp)
    /// Measures the node's replica of a partition. The response is a ``PartitionSurvey``, or empty.
    case survey(PartitionID)
    /// Reads rows of a fenced partition. The response is a ``MergePage``, or empty.
    case mergePage(PartitionID, from: [UInt8])
    /// Carries a step of a recovery after the loss of a majority.
    case recovery(RecoveryStep)

    /// Announces leaderships to a node without a replica of those partitions.
    case leading(NodeID, NodeUsage)

    fileprivate static let version: UInt8 = 1

    var encoded: [UInt8] {
        var bytes = [Self.version]
        switch self {
        case .state: bytes.append(1)
        case .handOver(let partition, let target):
            bytes.append(2)
            bytes.appendNumber(partition.rawValue)
            bytes.append(target == nil ? 0 : 1)
            if let target { bytes.appendNumber(target.rawValue) }
        case .setDraining(let isDraining): bytes += [3, isDraining ? 1 : 0]
        case .topology(let topology):
            bytes.append(5)
            bytes.appendString(topology.encoded[...])
        case .confirmClocks(let expected):
            bytes.append(6)
            bytes.appendNumber(expected.lowerBound)
            bytes.appendNumber(expected.upperBound)
        case .stepTime(let floor):
            bytes.append(23)
            bytes.appendNumber(floor.rawValue)
        case .mergePage(let partition, let from):
            bytes.append(8)
            bytes.appendNumber(partition.rawValue)
            bytes.appendString(from[...])
        case .survey(let partition):
            bytes.append(7)
            bytes.appendNumber(partition.rawValue)
        case .leading(let leader, let usage):
            bytes.append(13)
            bytes.appendNumber(leader.rawValue)
            bytes.appendString(usage.encoded[...])
        case .softState(let message):
            bytes.append(4)
            bytes.appendString(message[...])
        case .recovery(let step):
            bytes.append(17)
            bytes.appendString(step.encoded[...])
        }
        return bytes
    }

    /// Decodes a request.
    ///
    /// - Throws: An error for the first invalid field.
    init(encoded bytes: [UInt8]) throws(FieldError) {
        var reader = FieldReader(bytes)
        try reader.version("request version", upTo: Self.version)
        switch try reader.byte("kind") {
        case 1: self = .state
        case 2:
            let partition = PartitionID(try reader.number("partition"))
            self = .handOver(partition, to: try reader.flag("has target") ? NodeID(try reader.number("target")) : nil)
        case 3: self = .setDraining(try reader.flag("drains"))
        case 4: self = .softState(Array(try reader.string("message", upTo: WireLimits.requestBytes)))
        case 5: self = .topology(try Topology(encoded: try reader.string("topology", upTo: WireLimits.requestBytes)))
        case 6:
            let earliest = try reader.number("earliest")
            let latest = try reader.number("latest")
            guard earliest <= latest else { throw FieldError("latest", "must not be before the earliest time") }
            self = .confirmClocks(within: earliest...latest)
        case 7: self = .survey(PartitionID(try reader.number("partition")))
        case 8:
            let partition = PartitionID(try reader.number("partition"))
            self = .mergePage(partition, from: Array(try reader.string("from", upTo: SnapshotContent.keyBytes)))
        case 13:
            let leader = NodeID(try reader.number("leader"))
            self = .leading(leader, try NodeUsage(encoded: try reader.string("usage", upTo: reader.remaining)))
        case 17: self = .recovery(try RecoveryStep(encoded: try reader.string("step", upTo: WireLimits.requestBytes)))
        case 23: self = .stepTime(past: Timestamp(try reader.number("timestamp")))
        default: throw FieldError("kind", "is unknown in this version")
        }
        try reader.skipLaterFields()
    }
}

/// A node's self-reported state.
public struct NodeState: Hashable, Sendable {
    /// Whether the node is transferring its leaderships away.
    public var isDraining = false
    /// Whether the node refuses writes for lack of disk space.
    public var shedsWrites = false
    /// Whether the node is shutting down.
    public var isEnding = false
    /// Whether the node's disk space is critically low.
    public var isFull = false
    public var levels = NodeLevels.first
    var member: MemberReport?
    /// Whether the node has too little disk space even for deletes.
    var isReserveSpent = false
    /// How far the node's clock is ahead of cluster time, in milliseconds; nil if it has no cluster time.
    var clockSkew: Int64?
    var usage: NodeUsage?
    /// Whether the node is near the point at which it sheds writes.
    var isDiskTight = false
    /// Whether committed entries or reads are waiting for the disk, so that the node should be given no leadership.
    var isStalled = false
    /// See ``DateCheck``.
    var isTimeVerified = false

    var room: DiskSpace { isFull ? .nothing : shedsWrites ? .little : .enough }

    var mayLead: Bool { !isDraining && !shedsWrites && !isEnding && !isFull && member?.damaged.isEmpty != false }
}

/// The outcome of an administrative operation.
public enum AdminOutcome: Hashable, Sendable {
    /// The operation completed.
    case done
    /// The operation timed out, or its outcome is unknown.
    case unfinished
    /// The partition or node does not exist; the text names it.
    case notFound(String)
    /// The operation is not possible now; the text gives the reason. Nothing has changed.
    case refused(String)
    /// No leader is known that could perform the operation. Nothing has changed.
    case noLeader
}

/// The response to a ``NodeRequest``.
///
///     version: 1 byte │ kind │ fields │ later fields
///
///     state       1  draining + 2 × sheds writes + 4 × stopping + 8 × full       later field 1: see ``NodeLevels``
///                    + 16 × reserve spent + 32 × disk tight + 64 × stalled       later field 2: see ``MemberReport``
///                    + 128 × time verified                                       later field 3: clock skew, 8 bytes
///                                                                                later field 10: see ``NodeUsage``
///     outcome     2  done 0, unfinished 1, not found 2, refused 3, no leader 4 │ text
enum NodeResponse: Hashable, Sendable {
    case state(NodeState)
    case outcome(AdminOutcome)

    private static let textBytes = 1 << 10

    var encoded: [UInt8] {
        var bytes = [NodeRequest.version]
        switch self {
        case .state(let state):
            bytes.append(1)
            let flags: [UInt8] = [
                state.isDraining ? 1 : 0, state.shedsWrites ? 2 : 0, state.isEnding ? 4 : 0, state.isFull ? 8 : 0,
                state.isReserveSpent ? 16 : 0, state.isDiskTight ? 32 : 0, state.isStalled ? 64 : 0,
                state.isTimeVerified ? 128 : 0,
            ]
            bytes.append(flags.reduce(0, |))
            state.levels.encodeField(into: &bytes)
            if let member = state.member {
                bytes.appendNumber(2)
                bytes.appendString(member.encoded[...])
            }
            if let skew = state.clockSkew {
                var field: [UInt8] = []
                field.appendFixed(skew)
                bytes.appendNumber(3)
                bytes.appendString(field[...])
            }
            if let usage = state.usage {
                bytes.appendNumber(10)
                bytes.appendString(usage.encoded[...])
            }
        case .outcome(let outcome):
            let (code, text) = outcome.parts
            bytes += [2, code]
            bytes.appendString(Array(text.utf8.prefix(Self.textBytes))[...])
        }
        return bytes
    }

    /// Decodes a response.
    ///
    /// - Throws: An error for the first invalid field.
    init(encoded bytes: [UInt8]) throws(FieldError) {
        var reader = FieldReader(bytes)
        try reader.version("response version", upTo: NodeRequest.version)
        switch try reader.byte("kind") {
        case 1:
            let flags = try reader.byte("state")
            var later = reader
            var clock = reader
            var usage = reader
            self = .state(
                NodeState(
                    isDraining: flags & 1 != 0,
                    shedsWrites: flags & 2 != 0,
                    isEnding: flags & 4 != 0,
                    isFull: flags & 8 != 0,
                    levels: try reader.levelsField(),
                    member: try later.laterField(2).map { bytes throws(FieldError) in try MemberReport(encoded: bytes)
                    },
                    isReserveSpent: flags & 16 != 0,
                    clockSkew: try clock.laterField(3).map { bytes throws(FieldError) in
                        var field = FieldReader(bytes)
                        return try field.fixed("clock skew", as: Int64.self)
                    },
                    usage: try usage.laterField(10).map { bytes throws(FieldError) in try NodeUsage(encoded: bytes) },
                    isDiskTight: flags & 32 != 0,
                    isStalled: flags & 64 != 0,
                    isTimeVerified: flags & 128 != 0
                )
            )
        case 2:
            let code = try reader.byte("outcome")
            let text = String(decoding: try reader.string("text", upTo: Self.textBytes), as: UTF8.self)
            guard let outcome = AdminOutcome(code, text) else { throw FieldError("outcome", "must be at most 4") }
            self = .outcome(outcome)
        default: throw FieldError("kind", "is unknown in this version")
        }
        try reader.skipLaterFields()
    }
}

extension AdminOutcome {
    fileprivate var parts: (code: UInt8, text: String) {
        switch self {
        case .done: (0, "")
        case .unfinished: (1, "")
        case .notFound(let text): (2, text)
        case .refused(let text): (3, text)
        case .noLeader: (4, "")
        }
    }

    fileprivate init?(_ code: UInt8, _ text: String) {
        switch code {
        case 0: self = .done
        case 1: self = .unfinished
        case 2: self = .notFound(text)
        case 3: self = .refused(text)
        case 4: self = .noLeader
        default: return nil
        }
    }
}

import Raft

/// The state of a surviving node, as input to a ``RecoveryPlan``.
struct NodeSurvey: Hashable, Sendable {
    let node: NodeID
    /// The revision of its topology.
    let revision: UInt64
    /// The latest declaration that it has durably stored.
    let declaration: RecoveryDeclaration?
    /// The nodes that are said to be lost, but that it has heard recently.
    let heard: [NodeID]
    /// The latest cluster time that it knows of, apart from its logs.
    let time: Timestamp
    /// Its calendar clock, in milliseconds since 1970.
    let clock: UInt64
    /// Its running replicas.
    let replicas: [ReplicaSurvey]
    /// See ``Store/hasDependentStep(of:)``. Later field 2, empty. Field 1 is retired.
    var hasDependentStep = false
    /// The ranges that the unapplied entries of its meta replica record. Later field 3.
    var loggedRanges: [PartitionDescriptor] = []
    /// See ``LoggedState/mayBeVoid``. Later field 4.
    var partitionsWithUncertainStep: [PartitionID] = []
    /// See ``LoggedState/hasPages``. Later field 5.
    var partitionsWithPages: [PartitionID] = []

    var encoded: [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendNumber(node.rawValue)
        bytes.appendNumber(revision)
        bytes.appendOptionalString(declaration?.encoded[...])
        bytes.appendNodes(heard)
        bytes.appendTimestamp(time)
        bytes.appendNumber(clock)
        bytes.appendNumber(replicas.count)
        for replica in replicas { replica.encode(into: &bytes) }
        if hasDependentStep { bytes += [2, 0] }
        if !loggedRanges.isEmpty {
            var field: [UInt8] = []
            // They were decoded from records, so their bounds are valid.
            for range in loggedRanges { try? range.encode(into: &field) }
            bytes.appendNumber(3)
            bytes.appendString(field[...])
        }
        for (number, partitions) in [(4, partitionsWithUncertainStep), (5, partitionsWithPages)] {
            guard !partitions.isEmpty else { continue }
            var field: [UInt8] = []
            for partition in partitions { field.appendNumber(partition.rawValue) }
            bytes.appendNumber(number)
            bytes.appendString(field[...])
        }
        return bytes
    }
}

extension NodeSurvey {
    init(encoded bytes: [UInt8]) throws(FieldError) {
        var reader = FieldReader(bytes)
        node = NodeID(try reader.number("node"))
        revision = try reader.number("revision")
        declaration =
            try reader.flag("has declaration")
            ? try RecoveryDeclaration(encoded: try reader.string("declaration", upTo: reader.remaining)) : nil
        heard = try reader.nodes("heard nodes")
        time = try reader.timestamp("time")
        clock = try reader.number("clock")
        var replicas: [ReplicaSurvey] = []
        for _ in 0..<(try reader.count("replicas", upTo: reader.remaining)) {
            replicas.append(try ReplicaSurvey(from: &reader))
        }
        self.replicas = replicas
        hasDependentStep = try Self.field(2, of: reader) != nil
        var field = FieldReader(try Self.field(3, of: reader) ?? [])
        while field.remaining > 0 { loggedRanges.append(try PartitionDescriptor(from: &field)) }
        partitionsWithUncertainStep = try Self.partitions(inField: 4, of: reader)
        partitionsWithPages = try Self.partitions(inField: 5, of: reader)
    }

    private static func field(_ number: UInt64, of reader: FieldReader) throws(FieldError) -> ArraySlice<UInt8>? {
        var reader = reader
        return try reader.laterField(number)
    }

    private static func partitions(inField number: UInt64, of reader: FieldReader) throws(FieldError) -> [PartitionID] {
        var list = FieldReader(try field(number, of: reader) ?? [])
        var partitions: [PartitionID] = []
        while list.remaining > 0 { partitions.append(PartitionID(try list.number("partition"))) }
        return partitions
    }
}

/// The Raft state of one surviving replica.
struct ReplicaSurvey: Hashable, Sendable {
    let partition: PartitionID
    let id: NodeID
    let term: Term
    let isLeader: Bool
    let committed: LogPosition
    /// The last entry of each term after `committed`, ascending.
    let termEnds: [LogPosition]
    /// The latest committed configuration, followed by the later ones in the log. Never empty.
    let configurations: [Configuration]
    /// The newest timestamp near the end of the log; zero if there is none.
    let lastWrite: Timestamp
    /// The epoch of the key range once the replica has applied its log; zero if it has none.
    var epoch: UInt64 = 0

    var last: LogPosition { termEnds.last ?? committed }

    /// Whether the log has an entry that is committed. One with a later entry of the same term has it (log matching).
    func contains(committed entry: LogPosition) -> Bool {
        entry.index <= committed.index || termEnds.contains { $0.term == entry.term && $0.index >= entry.index }
    }

    func encode(into bytes: inout [UInt8]) {
        bytes.appendNumber(partition.rawValue)
        bytes.appendNumber(id.rawValue)
        bytes.appendNumber(term.rawValue)
        bytes.append(isLeader ? 1 : 0)
        bytes.appendNumber(termEnds.count)
        for position in [committed] + termEnds {
            bytes.appendNumber(position.term.rawValue)
            bytes.appendNumber(position.index.rawValue)
        }
        bytes.appendNumber(configurations.count)
        for configuration in configurations { bytes.appendMembers(of: configuration) }
        bytes.appendTimestamp(lastWrite)
        bytes.appendNumber(epoch)
    }
}

extension ReplicaSurvey {
    init(from reader: inout FieldReader) throws(FieldError) {
        partition = PartitionID(try reader.number("partition"))
        id = NodeID(try reader.number("replica"))
        term = try reader.term("term")
        isLeader = try reader.flag("leads")
        let terms = try reader.count("terms", upTo: reader.remaining)
        committed = try reader.position("committed")
        var termEnds: [LogPosition] = []
        for _ in 0..<terms { termEnds.append(try reader.position("end of term")) }
        self.termEnds = termEnds
        var configurations: [Configuration] = []
        for _ in 0..<(try reader.count("configurations", upTo: reader.remaining)) {
            configurations.append(try reader.configuration())
        }
        guard !configurations.isEmpty else { throw FieldError("configurations", "must not be empty") }
        self.configurations = configurations
        lastWrite = try reader.timestamp("last write")
        epoch = try reader.number("epoch")
    }
}

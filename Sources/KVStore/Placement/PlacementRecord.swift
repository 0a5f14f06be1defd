public import Raft

/// A partition's record in the meta partition:
///
///     "partition/" │ id: 8 bytes, big-endian
///     version: 1 byte │ lower │ upper │ epoch │ replicas: number │ node … │ later fields
///
/// The bounds are length-prefixed strings, and numbers are varints. An older program preserves the later fields when it
/// rewrites a record.
public struct PlacementRecord: Hashable, Sendable {
    public let descriptor: PartitionDescriptor
    /// The group's initial members. Its Raft configuration determines the current ones.
    public let replicas: [NodeID]
    private let laterFields: [UInt8]

    /// The maximum number of initial members.
    public static let mostReplicas = 7
    private static let version: UInt8 = 1

    /// Creates a record without later fields.
    public init(_ descriptor: PartitionDescriptor, replicas: [NodeID]) {
        self.descriptor = descriptor
        self.replicas = replicas
        laterFields = []
    }

    private init(_ descriptor: PartitionDescriptor, replicas: [NodeID], laterFields: [UInt8]) {
        self.descriptor = descriptor
        self.replicas = replicas
        self.laterFields = laterFields
    }

    /// Returns the record with another range and epoch.
    func describing(_ descriptor: PartitionDescriptor) -> PlacementRecord {
        PlacementRecord(descriptor, replicas: replicas, laterFields: laterFields)
    }

    /// The prefix of all record keys.
    static let keyPrefix = Array("partition/".utf8)

    /// The record's key in the meta partition.
    var key: [UInt8] { Self.key(of: descriptor.id) }

    static func key(of id: PartitionID) -> [UInt8] { withUnsafeBytes(of: id.rawValue.bigEndian) { keyPrefix + $0 } }

    func encoded() -> [UInt8] {
        var bytes = [Self.version]
        bytes.appendString(descriptor.range.lower[...])
        bytes.appendString(descriptor.range.upper[...])
        bytes.appendNumber(descriptor.epoch)
        bytes.appendNumber(replicas.count)
        for replica in replicas { bytes.appendNumber(replica.rawValue) }
        return bytes + laterFields
    }

    /// Decodes a record.
    ///
    /// - Throws: An error for the first invalid field.
    init(key: [UInt8], encoded bytes: [UInt8]) throws(FieldError) {
        guard key.starts(with: Self.keyPrefix), key.count == Self.keyPrefix.count + 8 else {
            throw FieldError("key", "must be a placement record's key")
        }
        let id = key.dropFirst(Self.keyPrefix.count).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        var reader = FieldReader(bytes)
        try reader.version("record version", upTo: Self.version)
        let lower = Array(try reader.string("lower", upTo: CommandLimits.keyBytes))
        let upper = Array(try reader.string("upper", upTo: CommandLimits.keyBytes))
        guard KeyOrder.compare(lower, upper) < 0 else { throw FieldError("upper", "must be greater than lower") }
        let epoch = try reader.number("epoch")
        var replicas: [NodeID] = []
        for _ in 0..<(try reader.count("replicas", upTo: Self.mostReplicas)) {
            replicas.append(NodeID(try reader.number("replica")))
        }
        let later = reader
        try reader.skipLaterFields()
        descriptor = PartitionDescriptor(id: PartitionID(id), range: KeyRange(lower, upper), epoch: epoch)
        self.replicas = replicas
        laterFields = Array(bytes.suffix(later.remaining))
    }
}

extension PartitionLayout {
    /// Returns the records of a new cluster.
    func records(replicas: [NodeID]) -> [PlacementRecord] {
        descriptors.map { PlacementRecord($0, replicas: replicas) }
    }
}

extension [PlacementRecord] {
    /// Operations that write all the records, provided that none of them exists.
    var creation: [Command.Operation] {
        map { .compareAndSet(key: $0.key[...], expected: nil, new: $0.encoded()[...]) }
    }
}

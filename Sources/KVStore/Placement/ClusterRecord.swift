import Raft

/// The cluster-wide record in the meta partition:
///
///     "cluster"
///     version: 1 byte │ revision │ level │ next level, or 0 │ later fields
///
///     later field 1   the nodes that an upgrade has declared lost: count │ node …
///
/// Numbers are varints. The record is updated by compare-and-set as a whole, and each update increments the revision. A
/// cluster created by the first release has no record until its level is first raised.
struct ClusterRecord: Hashable, Sendable {
    /// The number of updates.
    let revision: UInt64
    /// The level in force, which every node must support.
    let level: FeatureLevel
    /// The level that nodes are writing to their logs. It comes into force once all of them have.
    let next: FeatureLevel?
    private let laterFields: [UInt8]

    /// The record's key in the meta partition.
    static let key = Array("cluster".utf8)
    /// The implied record if none is stored.
    static let first = ClusterRecord(revision: 0, level: .first)
    private static let version: UInt8 = 1

    init(revision: UInt64, level: FeatureLevel, next: FeatureLevel? = nil, laterFields: [UInt8] = []) {
        self.revision = revision
        self.level = level
        self.next = next
        self.laterFields = laterFields
    }

    /// Returns the record that tells nodes to write `next` to their logs.
    func agreeing(on next: FeatureLevel) -> ClusterRecord {
        ClusterRecord(revision: revision + 1, level: level, next: next, laterFields: laterFields)
    }

    /// Returns the record that puts `level` into force.
    func raised(to level: FeatureLevel) -> ClusterRecord {
        ClusterRecord(revision: revision + 1, level: level, laterFields: laterFields)
    }

    /// The record after a change of the ``Topology``.
    var revised: ClusterRecord { revised(by: 1) }

    func revised(by step: UInt64) -> ClusterRecord {
        ClusterRecord(revision: revision + step, level: level, next: next, laterFields: laterFields)
    }

    /// The nodes that an upgrade does not wait for, because they are gone for good.
    var lost: [NodeID] {
        var fields = FieldReader(laterFields)
        guard let field = try? fields.laterField(1) else { return [] }
        var reader = FieldReader(field)
        let count = (try? reader.count("lost nodes", upTo: reader.remaining)) ?? 0
        return (0..<count).compactMap { _ in (try? reader.number("node")).map { NodeID($0) } }
    }

    /// Returns the same revision with more lost nodes.
    func declaringLost(_ nodes: [NodeID]) -> ClusterRecord {
        var all = lost
        for node in nodes where !all.contains(node) { all.append(node) }
        var field: [UInt8] = []
        field.appendNumber(all.count)
        for node in all { field.appendNumber(node.rawValue) }
        var fields: [UInt8] = [1]
        fields.appendString(field[...])
        var others = FieldReader(laterFields)
        if others.skip(1) { _ = try? others.string("lost nodes", upTo: others.remaining) }
        fields += laterFields.suffix(others.remaining)
        return ClusterRecord(revision: revision, level: level, next: next, laterFields: fields)
    }

    /// An operation that writes the record if none exists.
    var creation: Command.Operation { .compareAndSet(key: Self.key[...], expected: nil, new: encoded[...]) }

    var encoded: [UInt8] {
        var bytes = [Self.version]
        bytes.appendNumber(revision)
        bytes.appendNumber(UInt64(level.rawValue))
        bytes.appendNumber(UInt64(next?.rawValue ?? 0))
        return bytes + laterFields
    }

    /// Decodes a record.
    ///
    /// - Throws: An error for the first invalid field.
    init(encoded bytes: [UInt8]) throws(FieldError) {
        var reader = FieldReader(bytes)
        try reader.version("record version", upTo: Self.version)
        revision = try reader.number("revision")
        level = try reader.level("level")
        guard let number = UInt32(exactly: try reader.number("next level")) else {
            throw FieldError("next level", "must be at most \(UInt32.max)")
        }
        next = number == 0 ? nil : FeatureLevel(number)
        let later = reader
        try reader.skipLaterFields()
        laterFields = Array(bytes.suffix(later.remaining))
    }
}

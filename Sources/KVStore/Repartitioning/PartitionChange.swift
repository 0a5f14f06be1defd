import Raft

/// A split or merge that has been ordered.
package struct PartitionChange: Hashable, Sendable {
    package enum Kind: UInt8, Sendable {
        case split = 1
        case merge = 2
    }

    /// The progress of undoing a change; see `StoreLoop+Abandoning`.
    enum Abandonment: UInt8, Sendable {
        case ordered = 1
        case leftIsReopened = 2
    }

    package let kind: Kind
    /// The two neighbours that a split makes, or that a merge begins with.
    package let left: PartitionDescriptor
    package let right: PartitionDescriptor

    /// The partition that has the keys of both, before a split or after a merge.
    var whole: PartitionDescriptor {
        let epoch =
            switch kind {
            case .split: left.epoch - 1
            // The fence raises the right one's epoch.
            case .merge: max(left.epoch, right.epoch + 1) + 1
            }
        return PartitionDescriptor(id: left.id, range: KeyRange(left.range.lower, right.range.upper), epoch: epoch)
    }

    /// Whether a partition's members must stay as they are. A child's first replicas are made from the parent's.
    func holdsMembers(of partition: PartitionID) -> Bool { kind == .split && partition == left.id }
}

/// The record of splits and merges in the meta partition. A cluster carries out one at a time.
///
///     "changes"
///     version: 1 byte │ last id │ 0, or kind │ left │ right │ later fields
///
///     later field 1, empty: ``isAutomatic``
///     later field 2, one byte: ``abandonment``
struct PartitionChangeRecord: Hashable, Sendable {
    /// The highest id that a partition has or had; zero before the first order. No id is given twice.
    var lastID = PartitionID(0)
    var current: PartitionChange? {
        didSet {
            if current == nil {
                isAutomatic = false
                abandonment = nil
            }
        }
    }
    var abandonment: PartitionChange.Abandonment?
    /// Whether the current change is a split that no operator has asked for.
    var isAutomatic = false

    static let key = Array("changes".utf8)
    private static let version: UInt8 = 1

    var encoded: [UInt8] {
        var bytes = [Self.version]
        bytes.appendNumber(lastID.rawValue)
        bytes.append(current?.kind.rawValue ?? 0)
        guard let current else { return bytes }
        do throws(FieldError) {
            try current.left.encode(into: &bytes)
            try current.right.encode(into: &bytes)
        } catch {
            preconditionFailure("an order must have valid bounds: \(error)")
        }
        if isAutomatic { bytes += [1, 0] }
        if let abandonment { bytes += [2, 1, abandonment.rawValue] }
        return bytes
    }
}

extension PartitionChangeRecord {
    init(encoded bytes: ArraySlice<UInt8>) throws(FieldError) {
        var reader = FieldReader(bytes)
        try reader.version("record version", upTo: Self.version)
        lastID = PartitionID(UInt64(try reader.count("last id", upTo: Int(Int32.max))))
        if !reader.skip(0) {
            guard let kind = PartitionChange.Kind(rawValue: try reader.byte("kind")) else {
                throw FieldError("kind", "is unknown in this version")
            }
            let left = try PartitionDescriptor(from: &reader)
            let right = try PartitionDescriptor(from: &reader)
            guard left.range.upper == right.range.lower, [left, right].allSatisfy({ 1..<1 << 62 ~= $0.epoch }) else {
                throw FieldError("partitions", "must be neighbours with valid epochs")
            }
            current = PartitionChange(kind: kind, left: left, right: right)
        }
        var fields = reader
        isAutomatic = try reader.laterField(1) != nil && current != nil
        guard current != nil, let field = try fields.laterField(2) else { return }
        abandonment = field.first.flatMap { PartitionChange.Abandonment(rawValue: $0) }
        guard abandonment != nil else { throw FieldError("abandonment", "is unknown in this version") }
    }
}

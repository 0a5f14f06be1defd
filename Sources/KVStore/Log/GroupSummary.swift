public import Raft

/// The lifecycle state of a group's replica on this node.
public enum ReplicaLifecycle: UInt8, Sendable, Hashable {
    /// The replica exists.
    case live = 1
    /// The replica was removed and its entries are gone. Its hard state is kept so that late messages cannot recreate
    /// it.
    case destroyed = 2
}

/// The end that a damaged log is known to have reached.
///
/// Until the lost entries are restored, the replica must not campaign, must vote only for logs at least this up to
/// date, and must acknowledge only entries it still has. The store is stricter: unless its state machine has applied
/// everything, the replica does not run at all, and a new generation replaces it. See ``ReplicaStart``.
public enum LogFloor: Sendable, Hashable {
    /// The log ended here. The rest of the group's state, in particular its hard state, is up to date.
    case position(LogPosition)
    /// The log extended an unknown distance past the remaining entries, and the hard state may be stale. The replica
    /// must be replaced by one with a new ID. Entries after the commit index may have been overwritten.
    case unknown

    /// Returns the stricter of two floors.
    func joined(_ other: LogFloor?) -> LogFloor {
        guard case .position(let mine) = self, let other else { return self }
        guard case .position(let theirs) = other else { return .unknown }
        return .position(max(mine, theirs))
    }
}

/// A group's state apart from its entries. The log writes it redundantly, so that losing the record that changed it can
/// be detected and repaired. See `WriteAheadLog`.
struct GroupSummary: Hashable {
    let group: PartitionID
    var lifecycle = ReplicaLifecycle.live
    /// The generation of the replica, which is part of its id. It is kept when the replica is destroyed.
    var generation: UInt32 = 0
    var hardState = HardState.initial
    /// The position before the first entry. Entries up to it are in the state machine.
    var base = LogPosition.origin
    /// The last entry.
    var last = LogPosition.origin
    /// The configuration of the snapshot that ends at `base`, if the base was set by installing one.
    var installed: Configuration?
    var floor: LogFloor?
}

/// A redundant copy of a batch's effect on one group: the resulting summary and the first index it overwrote.
struct Attestation: Hashable {
    var summary: GroupSummary
    /// The lowest index that the batch wrote, or zero if it wrote no entries.
    var from: LogIndex
}

extension GroupSummary {
    func encode(into bytes: inout [UInt8]) {
        var flags = lifecycle.rawValue
        if hardState.vote != nil { flags |= 4 }
        if installed != nil { flags |= 8 }
        switch floor {
        case nil: break
        case .position: flags |= 16
        case .unknown: flags |= 32
        }
        if generation > 0 { flags |= 64 }
        bytes.appendNumber(group.rawValue)
        bytes.append(flags)
        hardState.encodeNumbers(into: &bytes)
        base.encode(into: &bytes)
        last.encode(into: &bytes)
        installed?.encode(into: &bytes)
        if case .position(let position) = floor { position.encode(into: &bytes) }
        if generation > 0 { bytes.appendFixed(generation) }
    }

    init(from reader: inout ByteReader) throws(FormatError) {
        group = PartitionID(try reader.number())
        let flags = try reader.byte()
        guard flags < 128, flags & 48 != 48, let lifecycle = ReplicaLifecycle(rawValue: flags & 3) else {
            throw FormatError(reason: "invalid group flags")
        }
        self.lifecycle = lifecycle
        hardState = try HardState(from: &reader, hasVote: flags & 4 != 0)
        base = try reader.position()
        last = try reader.position()
        guard base.index <= last.index else { throw FormatError(reason: "a log that ends before it begins") }
        installed = flags & 8 != 0 ? try Configuration(from: &reader) : nil
        if flags & 16 != 0 { floor = .position(try reader.position()) }
        if flags & 32 != 0 { floor = .unknown }
        if flags & 64 != 0 { generation = try reader.fixed(UInt32.self) }
    }
}

extension Attestation {
    /// An encoded empty list.
    static let nothing: [UInt8] = [0]

    func encode(into bytes: inout [UInt8]) {
        summary.encode(into: &bytes)
        bytes.appendNumber(from.rawValue)
    }

    init(from reader: inout ByteReader) throws(FormatError) {
        summary = try GroupSummary(from: &reader)
        from = try reader.index()
    }

    /// Decodes a count-prefixed list.
    static func list(from reader: inout ByteReader) throws(FormatError) -> [Attestation] {
        let count = try reader.count(upTo: reader.remaining)
        var list: [Attestation] = []
        for _ in 0..<count { list.append(try Attestation(from: &reader)) }
        return list
    }

    static func encode(_ list: [Attestation], into bytes: inout [UInt8]) {
        bytes.appendNumber(list.count)
        for attestation in list { attestation.encode(into: &bytes) }
    }
}

import Raft

/// An operator's confirmed statement that nodes are lost. Every survivor stores it in its member file before any group
/// is changed, because the meta partition may be unable to store anything.
///
///     code │ count │ node … │ revision │ floor: 8 bytes │ later fields
struct RecoveryDeclaration: Hashable, Sendable {
    let code: UInt32
    /// Ascending. The node refuses them from now on.
    let lost: [NodeID]
    /// The revision of the survivors' topology.
    let revision: UInt64
    /// No timestamp below this one is issued from now on.
    var floor: Timestamp

    /// How far a recovery raises the topology's revision: above those that only the lost nodes knew.
    static let revisionStep: UInt64 = 1_000_000_000

    /// Whether a topology of this revision includes the recovery, which is then complete.
    func isRecorded(at revision: UInt64) -> Bool { revision >= self.revision + Self.revisionStep }

    /// The code as the operator sees it.
    static func text(of code: UInt32) -> String {
        let digits = String(code, radix: 16)
        return String(repeating: "0", count: 8 - digits.count) + digits
    }

    var encoded: [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendFixed(code)
        bytes.appendNodes(lost)
        bytes.appendNumber(revision)
        bytes.appendTimestamp(floor)
        return bytes
    }
}

extension RecoveryDeclaration {
    init(encoded bytes: ArraySlice<UInt8>) throws(FieldError) {
        var reader = FieldReader(bytes)
        code = try reader.fixed("code", as: UInt32.self)
        lost = try reader.nodes("lost nodes")
        revision = UInt64(try reader.count("revision", upTo: Int.max / 2))
        floor = try reader.timestamp("floor")
        guard floor < .mintedEnd else { throw FieldError("floor", "must be below \(Timestamp.mintedEnd)") }
        try reader.skipLaterFields()
    }
}

extension [UInt8] {
    mutating func appendNodes(_ nodes: [NodeID]) {
        appendNumber(nodes.count)
        for node in nodes { appendNumber(node.rawValue) }
    }
}

extension FieldReader {
    mutating func nodes(_ field: String) throws(FieldError) -> [NodeID] {
        var nodes: [NodeID] = []
        for _ in 0..<(try count(field, upTo: remaining)) { nodes.append(NodeID(try number(field))) }
        return nodes
    }
}

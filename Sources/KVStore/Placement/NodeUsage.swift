package import Raft

/// A partition as its leader reports it to the other nodes.
package struct Leadership: Hashable, Sendable {
    package let partition: PartitionID
    package let term: Term
    package let applied: LogIndex
    /// The estimated size of the leader's flushed data; nil until it has been measured.
    package var bytes: Int?
    package var requestsPerSecond = 0
}

/// A node's free disk space, and the partitions that it leads.
///
///     free bytes + 1, or 0 │ count │ (partition │ term │ applied │ bytes + 1, or 0 │ requests) … │ later fields
///
///     later field 1: see ``CopySpace``
///     later field 2: missing bytes + 1
struct NodeUsage: Hashable, Sendable {
    var freeBytes: Int?
    var leaderships: [Leadership] = []
    var copySpace: CopySpace?
    /// See ``DiskBudget/missingBytes``. Only a node that is at least tight reports it.
    var missingBytes: Int?

    /// Sizes are capped at this, so that their sums cannot overflow.
    static let maxBytes = 1 << 48

    var encoded: [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendSize(freeBytes)
        bytes.appendNumber(leaderships.count)
        for leadership in leaderships {
            bytes.appendNumber(leadership.partition.rawValue)
            bytes.appendNumber(leadership.term.rawValue)
            bytes.appendNumber(leadership.applied.rawValue)
            bytes.appendSize(leadership.bytes)
            bytes.appendNumber(leadership.requestsPerSecond)
        }
        if let copySpace {
            bytes.appendNumber(1)
            bytes.appendString(copySpace.encoded[...])
        }
        if let missingBytes {
            var field: [UInt8] = []
            field.appendSize(missingBytes)
            bytes.appendNumber(2)
            bytes.appendString(field[...])
        }
        return bytes
    }
}

extension NodeUsage {
    init(encoded bytes: ArraySlice<UInt8>) throws(FieldError) {
        var reader = FieldReader(bytes)
        freeBytes = try reader.size("free bytes")
        for _ in 0..<(try reader.count("leaderships", upTo: reader.remaining)) {
            leaderships.append(
                Leadership(
                    partition: PartitionID(try reader.number("partition")),
                    term: Term(try reader.number("term")),
                    applied: LogIndex(try reader.number("applied index")),
                    bytes: try reader.size("bytes"),
                    requestsPerSecond: try reader.count("requests", upTo: Self.maxBytes)
                )
            )
        }
        var later = reader
        copySpace = try reader.laterField(1).map { bytes throws(FieldError) in try CopySpace(encoded: bytes) }
        if let bytes = try later.laterField(2) {
            var field = FieldReader(bytes)
            missingBytes = try field.size("missing bytes")
        }
    }
}

extension [UInt8] {
    fileprivate mutating func appendSize(_ bytes: Int?) {
        appendNumber(bytes.map { Swift.min(Swift.max(0, $0), NodeUsage.maxBytes) + 1 } ?? 0)
    }
}

extension FieldReader {
    fileprivate mutating func size(_ field: String) throws(FieldError) -> Int? {
        let number = try count(field, upTo: NodeUsage.maxBytes + 1)
        return number == 0 ? nil : number - 1
    }
}

import Raft

/// The term that the requester's replica was in after a read had begun. If that replica and the leader form a quorum,
/// it replaces the round of heartbeats; see ``RaftCore/isConfirmed(by:in:)``. It is valid for one request only.
///
/// The term carries the same information as a heartbeat's response: the replica has not voted in a later term, so no
/// other leader was elected before the request was sent. A later caller may know of a newer leader, which is why the
/// witness cannot be reused. A leader lease would save the round for every caller, but it assumes bounded clock drift,
/// and nothing in the store relies on clocks for correctness.
struct ReadWitness: Hashable {
    let replica: NodeID
    let term: Term

    /// Precedes the witness. It cannot be the first byte of a ``PartitionRequest``, which is its version.
    private static let marker: UInt8 = 0x80
    /// Longer requests are sent alone, so that the prefix never takes one past ``WireLimits/requestBytes``.
    private static let maxRequestBytes = 64 << 10

    /// Returns an encoded request with this witness as its prefix.
    func prefixed(to request: [UInt8]) -> [UInt8] {
        guard request.count <= Self.maxRequestBytes else { return request }
        var bytes: [UInt8] = []
        bytes.reserveCapacity(request.count + 21)
        bytes.append(Self.marker)
        bytes.appendNumber(replica.rawValue)
        bytes.appendNumber(term.rawValue)
        bytes += request
        return bytes
    }

    /// Decodes a request and the witness that may precede it.
    static func decode(_ bytes: [UInt8]) throws(FieldError) -> (request: PartitionRequest, witness: ReadWitness?) {
        guard bytes.first == marker else { return (try PartitionRequest(encoded: bytes), nil) }
        var reader = FieldReader(bytes.dropFirst())
        let replica = NodeID(try reader.number("witness"))
        let witness = ReadWitness(replica: replica, term: Term(try reader.number("term")))
        return (try PartitionRequest(encoded: Array(bytes.suffix(reader.remaining))), witness)
    }
}

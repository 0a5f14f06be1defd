/// A node's disk space for the values that deletes and overwrites copy to the history.
struct CopySpace: Hashable, Sendable {
    /// How much more its replicas may copy. Negative once they have exceeded the limit.
    var allowedBytes: Int
    /// The node's reservations as a leader. They count against every disk, wherever the replicas are.
    var reservedBytes = 0
    /// Whether the node still has the space for its largest compaction, and has had an allowance recently.
    var canRecover = false

    var encoded: [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendFixed(Int64(allowedBytes))
        bytes.appendNumber(min(reservedBytes, NodeUsage.maxBytes))
        if canRecover { bytes.appendNumber(1) }
        return bytes
    }
}

extension CopySpace {
    init(encoded bytes: ArraySlice<UInt8>) throws(FieldError) {
        var reader = FieldReader(bytes)
        let allowed = Int(try reader.fixed("allowed bytes", as: Int64.self))
        allowedBytes = max(-NodeUsage.maxBytes, min(allowed, NodeUsage.maxBytes))
        reservedBytes = try reader.count("reserved bytes", upTo: NodeUsage.maxBytes)
        if reader.remaining > 0 { canRecover = try reader.number("can recover") == 1 }
    }
}

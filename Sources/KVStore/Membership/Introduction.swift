import Raft

/// What one node remembers of another.
struct PeerMemory: Hashable, Sendable {
    var isGone = false
    var disk: UInt64?
    var watermark: Watermark?

    /// Returns why a node with this history is not the one remembered, or nil if it is.
    func objection(to history: DiskHistory) -> NodeRefusal? {
        if isGone { return .gone }
        if let disk, disk != history.disk { return .otherDisk }
        if let watermark, !history.includes(watermark) { return .olderCopy }
        return nil
    }

    func encode(into bytes: inout [UInt8]) {
        bytes += [isGone ? 1 : 0, disk == nil ? 0 : 1]
        if let disk { bytes.appendFixed(disk) }
        bytes.append(watermark == nil ? 0 : 1)
        watermark?.encode(into: &bytes)
    }
}

extension PeerMemory {
    init(from reader: inout FieldReader) throws(FieldError) {
        isGone = try reader.flag("gone")
        disk = try reader.flag("has disk") ? try reader.fixed("disk", as: UInt64.self) : nil
        watermark = try reader.flag("has watermark") ? try Watermark(from: &reader) : nil
    }
}

/// The part of a handshake by which each of two nodes checks both the other and itself.
package struct Introduction: Hashable, Sendable {
    let history: DiskHistory
    /// The revision of the sender's topology; zero if it has none.
    let revision: UInt64
    /// What the sender remembers of the receiver.
    let memory: PeerMemory

    var encoded: [UInt8] {
        var bytes: [UInt8] = []
        history.encode(into: &bytes)
        bytes.appendNumber(revision)
        memory.encode(into: &bytes)
        return bytes
    }
}

extension Introduction {
    init(encoded bytes: ArraySlice<UInt8>) throws(FieldError) {
        var reader = FieldReader(bytes)
        history = try DiskHistory(from: &reader)
        revision = try reader.number("revision")
        memory = try PeerMemory(from: &reader)
        try reader.skipLaterFields()
    }
}

/// The part of a node's state response that concerns membership.
struct MemberReport: Hashable, Sendable {
    let revision: UInt64
    let watermark: Watermark
    let location: NodeLocation
    /// The node's replicas that cannot run.
    let damaged: [ReplicaName]
    var checksums: [ChecksumReport] = []

    var encoded: [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendNumber(revision)
        watermark.encode(into: &bytes)
        location.encode(into: &bytes)
        bytes.appendReplicas(damaged)
        bytes.appendNumber(checksums.count)
        for report in checksums { report.encode(into: &bytes) }
        return bytes
    }
}

extension MemberReport {
    init(encoded bytes: ArraySlice<UInt8>) throws(FieldError) {
        var reader = FieldReader(bytes)
        revision = try reader.number("revision")
        watermark = try Watermark(from: &reader)
        location = try NodeLocation(from: &reader)
        damaged = try reader.replicas("damaged replicas")
        for _ in 0..<(try reader.count("checksums", upTo: reader.remaining)) {
            checksums.append(try ChecksumReport(from: &reader))
        }
        try reader.skipLaterFields()
    }
}

extension [UInt8] {
    mutating func appendReplicas(_ replicas: [ReplicaName]) {
        appendNumber(replicas.count)
        for replica in replicas {
            appendNumber(replica.partition.rawValue)
            appendNumber(replica.id.rawValue)
        }
    }
}

extension FieldReader {
    mutating func replicas(_ field: String) throws(FieldError) -> [ReplicaName] {
        var replicas: [ReplicaName] = []
        for _ in 0..<(try count(field, upTo: remaining)) {
            let partition = PartitionID(try number("partition"))
            replicas.append(ReplicaName(partition: partition, id: NodeID(try number("replica"))))
        }
        return replicas
    }
}

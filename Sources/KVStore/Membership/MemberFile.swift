import Raft

/// What a node keeps beside its log about itself and its cluster, in two files:
///
///     members      all of it; replaced atomically and synced, and written only when more than a watermark changes
///     watermarks   the peers' latest watermarks; overwritten without a sync, because an older one is still true
///
/// Both end with a checksum. A damaged file counts as missing: the peers and the meta partition supply it again.
struct MemberFile: Hashable {
    struct Peer: Hashable {
        let node: NodeID
        var memory: PeerMemory
    }

    let node: NodeID
    var cluster: ClusterID
    var history: DiskHistory
    /// Ascending by node.
    var peers: [Peer] = []
    /// Durable before any replica in it is created, so it covers every replica that the disk has ever had.
    var topology: Topology?
    /// Set once the log may have lost all trace of a replica: the ids up to which none may be created, by partition.
    /// Generation 0 is ruled out for all partitions.
    var doubted: [ReplicaName]?
    /// The last recovery that the node has taken part in.
    var recovery: RecoveryDeclaration?

    private static let name = "members"
    private static let newName = "members.new"
    private static let watermarksName = "watermarks"
    private static let version: UInt8 = 1
    private static let maxBytes = 16 << 20
    private static let recoveryField: UInt64 = 11

    subscript(peer: NodeID) -> PeerMemory? {
        get { peers.first { $0.node == peer }?.memory }
        set {
            peers.removeAll { $0.node == peer }
            guard let newValue else { return }
            peers.insert(Peer(node: peer, memory: newValue), at: peers.count { $0.node < peer })
        }
    }

    /// Whether the disk may have had the replica without the log knowing it.
    func doubts(_ id: NodeID, of partition: PartitionID) -> Bool {
        guard let doubted else { return false }
        return id.generation <= doubted.first { $0.partition == partition }?.id.generation ?? 0
    }

    // MARK: Writing

    func write(to directory: any DiskDirectory) throws(DiskError) {
        var bytes = [Self.version]
        bytes.appendNumber(node.rawValue)
        bytes.appendFixed(cluster.rawValue)
        history.encode(into: &bytes)
        appendPeers(to: &bytes)
        bytes.append(topology == nil ? 0 : 1)
        if let topology { bytes.appendString(topology.encoded[...]) }
        bytes.append(doubted == nil ? 0 : 1)
        if let doubted { bytes.appendReplicas(doubted) }
        if let recovery {
            bytes.appendNumber(Self.recoveryField)
            bytes.appendString(recovery.encoded[...])
        }
        if try directory.list().contains(Self.newName) { try directory.remove(Self.newName) }
        let file = try directory.create(Self.newName)
        try file.write(Self.sealed(bytes), at: 0)
        try file.synchronize()
        try directory.rename(Self.newName, to: Self.name)
        try directory.synchronize()
    }

    func writeWatermarks(to directory: any DiskDirectory) throws(DiskError) {
        var bytes = [Self.version]
        bytes.appendFixed(history.watermark.run)
        appendPeers(to: &bytes)
        let file: any DiskFile
        do throws(DiskError) {
            file = try directory.open(Self.watermarksName)
        } catch {
            guard case .notFound = error else { throw error }
            file = try directory.create(Self.watermarksName)
        }
        try file.write(Self.sealed(bytes), at: 0)
    }

    private func appendPeers(to bytes: inout [UInt8]) {
        bytes.appendNumber(peers.count)
        for peer in peers {
            bytes.appendNumber(peer.node.rawValue)
            peer.memory.encode(into: &bytes)
        }
    }

    private static func sealed(_ contents: [UInt8]) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendString(contents[...])
        bytes.appendFixed(contents.withUnsafeBytes { Checksum.of($0) })
        return bytes
    }
}

// MARK: Reading

extension MemberFile {
    /// Returns the stored state, or nil if there is none or it is damaged.
    static func read(from directory: any DiskDirectory) throws(DiskError) -> MemberFile? {
        guard let bytes = try contents(of: name, in: directory), var found = try? MemberFile(encoded: bytes) else {
            return nil
        }
        // The previous process may have died before its rename was durable.
        try directory.synchronize()
        if let bytes = try contents(of: watermarksName, in: directory) { try? found.takeWatermarks(bytes) }
        return found
    }

    init(encoded bytes: ArraySlice<UInt8>) throws(FieldError) {
        var reader = FieldReader(bytes)
        try reader.version("file version", upTo: Self.version)
        node = NodeID(try reader.number("node"))
        cluster = ClusterID(try reader.fixed("cluster", as: UInt128.self))
        history = try DiskHistory(from: &reader)
        peers = try Self.peers(from: &reader)
        if try reader.flag("has topology") {
            topology = try Topology(encoded: try reader.string("topology", upTo: reader.remaining))
        }
        if try reader.flag("has doubts") { doubted = try reader.replicas("doubted replicas") }
        if let field = try reader.laterField(Self.recoveryField) { recovery = try RecoveryDeclaration(encoded: field) }
    }

    private mutating func takeWatermarks(_ bytes: ArraySlice<UInt8>) throws(FieldError) {
        var reader = FieldReader(bytes)
        try reader.version("file version", upTo: Self.version)
        // Those of an earlier run were merged when the next one began, or deliberately forgotten.
        guard try reader.fixed("run", as: UInt64.self) == history.watermark.run else { return }
        for peer in try Self.peers(from: &reader) {
            guard let stored = self[peer.node], stored.disk == peer.memory.disk,
                (stored.watermark?.batch ?? 0) < (peer.memory.watermark?.batch ?? 0)
            else { continue }
            self[peer.node] = peer.memory
        }
    }

    private static func peers(from reader: inout FieldReader) throws(FieldError) -> [Peer] {
        var peers: [Peer] = []
        for _ in 0..<(try reader.count("peers", upTo: reader.remaining)) {
            peers.append(Peer(node: NodeID(try reader.number("peer")), memory: try PeerMemory(from: &reader)))
        }
        return peers
    }

    private static func contents(
        of name: String,
        in directory: any DiskDirectory
    ) throws(DiskError) -> ArraySlice<UInt8>? {
        var reader: FieldReader
        do throws(DiskError) {
            let file = try directory.open(name)
            reader = FieldReader(try file.read(min(maxBytes, try file.size()), at: 0))
        } catch {
            switch error {
            case .notFound, .device: return nil
            default: throw error
            }
        }
        guard let contents = try? reader.string("contents", upTo: maxBytes),
            let checksum = try? reader.fixed("checksum", as: UInt32.self),
            checksum == contents.withUnsafeBytes({ Checksum.of($0) })
        else { return nil }
        return contents
    }
}

import Raft

/// A failure detector for peers. Quiescent groups send nothing, so nodes exchange keepalives on their behalf.
///
/// Time is counted in local loop ticks, so a node that was paused does not suspect its peers when it resumes.
struct NodeLiveness {
    private struct Peer {
        let node: NodeID
        var ticksSinceHeard = 0
        var ticksSinceSent = 0
        var isSilent = false
        /// The peer's last known incarnation.
        var incarnation: UInt64?
    }

    /// Sorted by node id.
    private var peers: [Peer]
    private let silenceTicks: Int

    init(_ nodes: [NodeID], silenceTicks: Int) {
        peers = nodes.sorted().map { Peer(node: $0) }
        self.silenceTicks = silenceTicks
    }

    /// Changes the set of peers. A new one counts as just heard.
    mutating func track(_ nodes: [NodeID]) {
        peers = nodes.sorted().map { node in peers.first { $0.node == node } ?? Peer(node: node) }
    }

    /// Returns the peers that have just become silent.
    mutating func tick() -> [NodeID] {
        var silent: [NodeID] = []
        for index in peers.indices {
            peers[index].ticksSinceHeard += 1
            peers[index].ticksSinceSent += 1
            if !peers[index].isSilent, peers[index].ticksSinceHeard >= silenceTicks {
                peers[index].isSilent = true
                silent.append(peers[index].node)
            }
        }
        return silent
    }

    func peers(sentNothingFor ticks: Int) -> [NodeID] {
        peers.compactMap { $0.ticksSinceSent >= ticks ? $0.node : nil }
    }

    func mayFallSilent(within ticks: Int) -> Bool {
        peers.contains { !$0.isSilent && $0.ticksSinceHeard + ticks >= silenceTicks }
    }

    mutating func sent(to node: NodeID) {
        if let index = index(of: node) { peers[index].ticksSinceSent = 0 }
    }

    /// Records a message from a node. Returns true if the node was considered silent.
    mutating func heard(_ node: NodeID) -> Bool {
        guard let index = index(of: node) else { return false }
        peers[index].ticksSinceHeard = 0
        guard peers[index].isSilent else { return false }
        peers[index].isSilent = false
        return true
    }

    /// Returns for how long a peer has been silent, or nil if it is no peer.
    func ticksSinceHeard(from node: NodeID) -> Int? { index(of: node).map { peers[$0].ticksSinceHeard } }

    /// Records a node's incarnation. Returns true if it differs from the previous one.
    mutating func met(_ node: NodeID, incarnation: UInt64) -> Bool {
        guard let index = index(of: node) else { return false }
        defer { peers[index].incarnation = incarnation }
        return peers[index].incarnation != incarnation
    }

    private func index(of node: NodeID) -> Int? { peers.firstIndex { $0.node == node } }
}

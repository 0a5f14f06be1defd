package import Raft

/// A peer to which this node cannot connect.
package struct UnreachablePeer: Hashable, Sendable {
    package let id: NodeID
    package let reason: ConnectionFailure
}

extension Node {
    /// Returns the peers whose latest connection attempt failed, ordered by ID. Keepalives ensure a recent attempt.
    ///
    /// - Returns: Nil if the node has stopped or its loop did not respond in time.
    package func unreachablePeers(within limit: Duration) async -> [UnreachablePeer]? {
        await look(within: limit) { [transport] _ in transport.unreachablePeers() }
    }
}

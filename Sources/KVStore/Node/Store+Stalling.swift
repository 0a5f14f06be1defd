internal import Raft

/// A leader whose disk stalls must lose its leadership. Its followers notice that by the missing heartbeats, but those of
/// a quiesced group expect none, and the node's keepalives go on.
extension Store {
    /// Returns heartbeats that wake the quiesced groups which this node leads, once for each turn or maintenance that
    /// has lasted for two heartbeat intervals. Call it after every tick.
    func wakeGroupsIfStalled() -> [StoreMessage] {
        guard phase != .idle, now - turnStart == 2 * options.raft.heartbeatTicks, options.raft.quiesceTicks != nil
        else {
            return []
        }
        var heartbeats = Outbox()
        for partition in ids.ids {
            guard let replica = replicas[partition], replica.core.role == .leader else { continue }
            for envelope in replica.core.wakeStalled() { heartbeats.add(envelope) }
            touched(replica)
        }
        return heartbeats.takeAll()
    }
}

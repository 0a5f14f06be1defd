import Raft

/// A cache of the leaderships that other nodes have reported.
struct KnownLeaders {
    struct Entry {
        /// Nil once the node has stopped leading, or was lost.
        var leader: NodeID?
        var leadership: Leadership
    }

    /// Iterated only where the order has no effect.
    private(set) var entries: [PartitionID: Entry] = [:]
    /// The partitions whose local replica, if there is one, has not caught up or is leaving. Never iterated.
    var remote: Set<PartitionID> = []
    /// The term and applied index of each local leadership when it was last announced. Never iterated.
    var announced: [PartitionID: LogPosition] = [:]

    /// Records a report unless a newer one is known, and returns whether the partition's leader has changed.
    mutating func note(_ reported: Leadership, by leader: NodeID) -> Bool {
        var leadership = reported
        let known = entries[reported.partition]
        if let known {
            let before = known.leadership
            guard (before.term, before.applied) <= (reported.term, reported.applied)
            else { return false }
            leadership.bytes = reported.bytes ?? before.bytes
        }
        entries[reported.partition] = Entry(leader: leader, leadership: leadership)
        return known?.leader != leader
    }

    /// Notes that a node leads at most the given partitions.
    mutating func forget(_ node: NodeID, except partitions: Set<PartitionID> = []) {
        for (partition, entry) in entries where entry.leader == node && !partitions.contains(partition) {
            entries[partition]?.leader = nil
        }
    }
}

import Raft

/// A leader sends no entries or snapshots to a follower that has spent its reserve, as long as a quorum with space works
/// without it. To Raft, those messages are lost: the follower still gets heartbeats, and catches up afterwards.
///
/// The leader decides, because only it knows whether it needs the follower.
///
/// A follower is not paused earlier, because it would miss the deletes that free its disk. The meta partition is never
/// paused, so the node goes on routing. If another node fails during a pause, a partition serves only if the missed
/// entries fit on the paused follower's disk.
extension Store {
    /// Pauses the followers of a partition that it can spare, and resumes the others. Call it again within `ticks`.
    func pauseSpentFollowers(of partition: PartitionID, ticks: Int) {
        guard let replica = replicas[partition] else { return }
        let status = replica.core.status
        if status.role != .leader {
            replica.pausedFollowers = []
        } else if status.followers.contains(where: \.isActive) {
            replica.pausedFollowers = spareFollowers(status)
        } else {
            // Each quorum check marks all followers as inactive until they respond, which is no reason to resume one.
            replica.pausedFollowers.removeAll { diskLevel(of: $0.node) < .spent }
        }

        for follower in replica.pausedFollowers {
            outgoing.pause(partition, to: follower, until: now + ticks + 1, now: now)
        }
    }

    private func spareFollowers(_ status: RaftStatus) -> [NodeID] {
        let working = status.followers.filter { $0.isActive && $0.mode == .replicating }.map(\.id)
        let hasQuorum = status.configuration.isQuorum { voter in
            (voter.node == node || working.contains(voter)) && diskLevel(of: voter.node).admits(.data)
        }
        return hasQuorum ? status.followers.map(\.id).filter { diskLevel(of: $0.node) >= .spent } : []
    }
}

extension Replica {
    func withholds(_ envelope: Envelope) -> Bool {
        guard pausedFollowers.contains(envelope.to), case .append = envelope.message else { return false }
        return true
    }
}

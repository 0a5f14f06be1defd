/// The state of a replica, for operators and request routing.
public struct RaftStatus: Hashable, Sendable {
    public let role: RaftCore.Role
    public let term: Term
    /// The leader of that term, if known.
    public let leader: NodeID?
    /// The configuration in effect on this replica.
    public let configuration: Configuration
    /// The last compacted entry.
    public let base: LogPosition
    public let last: LogPosition
    /// The last entry that is on this replica's disk.
    public let durable: LogIndex
    /// The last entry known to be committed.
    public let committed: LogIndex
    /// The last entry applied to the state machine.
    public let applied: LogIndex
    /// The target of the leadership transfer in progress, if any.
    public let transferTarget: NodeID?
    /// The progress of the other members. Empty unless this replica is the leader.
    public let followers: [Follower]

    /// The leader's view of another member.
    public struct Follower: Hashable, Sendable {
        public let id: NodeID
        /// The last entry known to be stored on the follower.
        public let match: LogIndex
        public let mode: Mode
        /// Whether the follower has responded since the last quorum check or, in a quiesced group, is not silent.
        public let isActive: Bool

        /// The replication mode of a follower.
        public enum Mode: Hashable, Sendable {
            case probing
            case replicating
            case receivingSnapshot
        }
    }
}

extension RaftCore {
    public var status: RaftStatus {
        RaftStatus(
            role: role,
            term: term,
            leader: leader,
            configuration: configuration,
            base: log.base,
            last: log.last,
            durable: log.durable,
            committed: log.committed,
            applied: log.applied,
            transferTarget: transfer?.target,
            followers: peers.map { peer in
                let isActive = isQuiet ? !peer.isSilent : peer.isRecentlyActive
                return RaftStatus.Follower(id: peer.id, match: peer.match, mode: peer.mode, isActive: isActive)
            }
        )
    }

    /// The last entry known to be committed.
    public var committedIndex: LogIndex { log.committed }

    /// The last entry applied to the state machine.
    public var appliedIndex: LogIndex { log.applied }

    /// The last entry that is on this replica's disk.
    public var durableIndex: LogIndex { log.durable }

    /// The terms of the uncompacted log.
    public var termHistory: TermHistory { log.terms }

    /// Payload bytes after the commit index, as counted against ``RaftOptions/maxUncommittedBytes``.
    public var uncommittedBytes: Int { log.uncommitted.total }

    /// The number of messages not yet taken by the runtime.
    public var waitingMessages: Int { effects.messages.count }

    /// Payload bytes of entries in memory.
    public var cachedBytes: Int { log.cache.bytes }
}

extension Progress {
    fileprivate var mode: RaftStatus.Follower.Mode {
        switch state {
        case .probe: .probing
        case .replicate: .replicating
        case .snapshot: .receivingSnapshot
        }
    }
}

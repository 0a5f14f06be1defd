import KVStore
import Logging
import Raft

extension Logger {
    func log(_ event: StoreNotice) {
        let notice = event.notice
        log(
            level: notice.level,
            notice.message,
            metadata: notice.fields.merging(["partition": "\(event.partition)"]) { own, _ in own }
        )
    }
}

extension Notice {
    var level: Logger.Level {
        switch self {
        case .quiesced, .woke: .debug
        case .steppedDown(_, .quorumLost): .warning
        default: .info
        }
    }

    var message: Logger.Message {
        switch self {
        case .becameLeader: "this node became the partition's leader"
        case .steppedDown(_, .laterTerm): "this node stepped down as leader, because a later term has begun"
        case .steppedDown(_, .quorumLost): "this node stepped down as leader, because it lost its quorum"
        case .steppedDown(_, .removed): "this node stepped down as leader, because it is no longer a voter"
        case .leaderChanged(.some): "the partition has a new leader"
        case .leaderChanged(nil): "the partition has no known leader"
        case .configurationAdopted: "the partition's membership changed"
        case .configurationSettled: "the partition's membership is settled"
        case .retiredMemberHeard: "a removed replica is still campaigning"
        case .transferAborted: "a leadership transfer was aborted"
        case .quiesced: "the partition is idle, and its heartbeats stop"
        case .woke: "the partition is active again"
        }
    }

    /// Operators know nodes by their numbers, so a replica's generation is left out.
    var fields: Logger.Metadata {
        switch self {
        case .becameLeader(let term): ["term": "\(term.rawValue)"]
        case .steppedDown(let term, let reason): ["term": "\(term.rawValue)", "reason": "\(reason)"]
        case .leaderChanged(let leader?): ["leader": Self.nodes([leader])]
        case .retiredMemberHeard(let replica), .transferAborted(let replica): ["peer": Self.nodes([replica])]
        case .configurationAdopted(let members), .configurationSettled(let members):
            [
                "voters": members.voters, "outgoingVoters": members.outgoingVoters,
                "learners": members.learners.map(\.id),
            ]
            .filter { !$0.value.isEmpty }
            .mapValues(Self.nodes)
        case .leaderChanged(nil), .quiesced, .woke: [:]
        }
    }

    private static func nodes(_ replicas: [NodeID]) -> Logger.MetadataValue {
        .string(replicas.map(\.node.rawValue).sorted().map { "\($0)" }.joined(separator: ","))
    }
}

/// The members of a group and their roles.
///
/// A configuration is *simple* (one set of voters) or *joint* (thesis 4.3). While it is joint, every election and
/// commit needs a majority of `voters` **and** a majority of `outgoingVoters`. Joint configurations are left
/// automatically: each leader proposes the following simple one until it commits.
///
///     simple {1,2,3} ──change──▶ joint {1,2,4} + outgoing {1,2,3} ──automatic──▶ simple {1,2,4}, retired {3}
///
/// A configuration entry contains the whole configuration, and takes effect on a replica when the entry is *applied*
/// there, as in etcd. In the thesis (4.1), a server uses the latest configuration in its log, and must roll it back if
/// the log is truncated. The price of avoiding that is one more entry for each change of voters, and that a replica
/// which is slow to apply entries is also slow to adopt a configuration.
///
/// **Safety.** Let C0, C1, C2 … be the configurations in log order. Every change of the voters uses a joint
/// configuration, so any quorums of two adjacent configurations overlap.
///
/// 1. A leader proposes C(n+1) only after it has applied C(n) and has committed an entry of its own term.
/// 2. A message that carries C(n+1) also carries a commit index that covers C(n), and a follower persists both
///    together. A replica that stores C(n+1) therefore knows that C(n) is committed, even after a crash.
/// 3. A replica does not campaign while it knows of a committed configuration that it has not applied. Together with 2,
///    this means that a candidate using C(n) has at most C(n+1) in its log.
/// 4. Assume that a leader is elected under C(n) while entries are being committed under C(n+2). Then C(n+2) was
///    committed by a quorum of C(n+1), which overlaps the quorum of C(n) that elected the leader. A replica in both
///    quorums stores C(n+2) and votes only for a log that also contains it, which contradicts 3.
///
/// A leader and any replica that could replace it therefore use the same configuration or adjacent ones.
///
/// **Liveness.** Three rules keep a replica with an outdated configuration from waiting for a member that has left:
///
/// - Vote requests and responses carry the sender's commit position. A replica that has the entry at that position
///   learns that it is committed, and applies the configuration before it campaigns again. Otherwise a removed voter
///   with a longer log and a remaining voter that lacks the latest configuration could block each other forever.
/// - When a replica applies a configuration, it persists the fact that the entry is committed, even if it has nothing
///   else to write.
/// - After leaving a joint configuration, the leader appends one more entry. Once that entry is committed, a quorum of
///   the new voters has durably recorded that the old voters are no longer needed (`configurationSettled`). Only then
///   may the removed replicas be destroyed.
public struct Configuration: Hashable, Sendable {
    /// The voters; in a joint configuration those of the new half. Ascending.
    public let voters: [NodeID]
    /// The voters of the old half of a joint configuration; empty in a simple one. Ascending.
    public let outgoingVoters: [NodeID]
    /// Members that receive the log and do not vote. Ascending by id.
    public let learners: [Learner]
    /// Voters of the old half that become learners when the joint configuration is left. Ascending.
    public let demotedVoters: [NodeID]
    /// IDs of former members. They are never readmitted, because their acknowledged state is gone. Ascending.
    public let retired: [NodeID]

    /// A member that receives the log and does not vote.
    public struct Learner: Hashable, Sendable {
        public let id: NodeID
        public let promotion: Promotion

        public init(id: NodeID, promotion: Promotion) {
            self.id = id
            self.promotion = promotion
        }
    }

    /// How a learner becomes a voter.
    public enum Promotion: Hashable, Sendable {
        /// The leader proposes it as soon as the learner has caught up.
        case automatic
        /// Promoted only by an explicit change, for example a read replica.
        case manual
    }

    /// Creates a simple configuration, such as a group's initial one.
    public init(voters: [NodeID], learners: [Learner] = []) {
        self.init(voters: voters, outgoingVoters: [], learners: learners, demotedVoters: [], retired: [])
    }

    /// Creates a configuration from all of its parts, sorting each.
    public init(
        voters: [NodeID],
        outgoingVoters: [NodeID],
        learners: [Learner],
        demotedVoters: [NodeID],
        retired: [NodeID]
    ) {
        self.voters = voters.sorted()
        self.outgoingVoters = outgoingVoters.sorted()
        self.learners = learners.sorted { $0.id < $1.id }
        self.demotedVoters = demotedVoters.sorted()
        self.retired = retired.sorted()
    }

    /// Whether decisions need majorities of two sets of voters.
    public var isJoint: Bool { !outgoingVoters.isEmpty }

    /// Returns whether `id` is a voter in either half.
    public func isVoter(_ id: NodeID) -> Bool { voters.contains(id) || outgoingVoters.contains(id) }

    public func isLearner(_ id: NodeID) -> Bool { learners.contains { $0.id == id } }

    /// Returns whether `id` is a voter or a learner.
    public func contains(_ id: NodeID) -> Bool { isVoter(id) || isLearner(id) }

    /// All voters and learners, without duplicates. Ascending.
    public var members: [NodeID] {
        var all = voters
        for id in outgoingVoters where !all.contains(id) { all.append(id) }
        for learner in learners where !all.contains(learner.id) { all.append(learner.id) }
        return all.sorted()
    }

    /// The size charged against byte limits for a configuration entry.
    public var sizeBytes: Int {
        8 * (voters.count + outgoingVoters.count + 2 * learners.count + demotedVoters.count + retired.count)
    }
}

extension Configuration: CustomStringConvertible {
    /// The parts that are not empty, as interaction scripts and timelines print them.
    public var description: String {
        func list(_ ids: [NodeID]) -> String { ids.map(\.description).joined(separator: ",") }
        var text = "voters \(list(voters))"
        if isJoint { text += " outgoing \(list(outgoingVoters))" }
        if !learners.isEmpty {
            let names = learners.map { $0.promotion == .automatic ? "\($0.id)+" : "\($0.id)" }
            text += " learners \(names.joined(separator: ","))"
        }
        if !demotedVoters.isEmpty { text += " demoted \(list(demotedVoters))" }
        if !retired.isEmpty { text += " retired \(list(retired))" }
        return text
    }
}

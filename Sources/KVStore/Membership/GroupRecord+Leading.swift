import Raft

/// The steps by which a partition's leader makes its record true. They depend only on the record and the group, so any
/// leader continues where another one stopped.
///
///     add as a learner ──▶ catch up ──▶ one joint change promotes and demotes ──▶ remove ──▶ drop from the record
extension GroupRecord {
    /// The lag, in entries, up to which a replica counts as caught up.
    private static let caughtUpEntries: UInt64 = 256

    /// Returns the leader's next change, or nil if there is none or it must wait.
    ///
    /// - Parameter silent: The nodes that do not respond.
    func nextChange(_ status: RaftStatus, silent: [NodeID]) -> MembershipChange? {
        let configuration = status.configuration
        guard !configuration.isJoint, isCurrent(for: configuration) else { return nil }
        // Even a replica that leaves before it was added passes through the group. Only a retired id is safe from a
        // leader that still has the earlier record.
        let new = members.filter { !configuration.contains($0.id) && !configuration.retired.contains($0.id) }
        if !new.isEmpty { return MembershipChange(new.map { .addLearner($0.id) }) }
        let unwanted = members.filter { $0.goal == .absent && configuration.isLearner($0.id) }
        if !unwanted.isEmpty { return MembershipChange(unwanted.map { .remove($0.id) }) }
        let wanted = wantedVoters
        guard wanted != configuration.voters else { return nil }
        let ready = wanted.filter { !silent.contains($0.node) && Self.isCaughtUp($0, status) }
        let promoted = wanted.filter { !configuration.isVoter($0) }
        guard promoted.allSatisfy(ready.contains), ready.count > wanted.count / 2 else { return nil }
        let outgoing = members.filter { $0.goal != .voter && configuration.isVoter($0.id) }
        return MembershipChange(
            promoted.map { .promote($0) } + outgoing.map { $0.goal == .absent ? .remove($0.id) : .demote($0.id) }
        )
    }

    /// Returns the record with the roles that the replicas have, and without those that have left.
    ///
    /// - Precondition: The group's configuration is settled.
    func observing(_ status: RaftStatus) -> GroupRecord {
        let configuration = status.configuration
        guard isCurrent(for: configuration) else { return self }
        var record = self
        record.members.removeAll { configuration.retired.contains($0.id) }
        for (index, member) in record.members.enumerated() {
            let hasLog = member.role != .absent || Self.isCaughtUp(member.id, status)
            record.members[index].role = configuration.isVoter(member.id) ? .voter : hasLog ? .learner : .absent
        }
        return record
    }

    /// False if the group shows that a newer record exists.
    private func isCurrent(for configuration: Configuration) -> Bool {
        configuration.members.allSatisfy { id in members.contains { $0.id == id } }
            && members.allSatisfy { $0.goal == .absent || !configuration.retired.contains($0.id) }
    }

    private static func isCaughtUp(_ id: NodeID, _ status: RaftStatus) -> Bool {
        guard let follower = status.followers.first(where: { $0.id == id }) else { return id == status.leader }
        return follower.mode == .replicating && follower.match > .zero
            && follower.match.rawValue + caughtUpEntries >= status.committed.rawValue
    }
}

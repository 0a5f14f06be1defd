import Raft

/// The records after a recovery. The meta partition and the other groups have lost different amounts, so a record may
/// be older or newer than its group. It is made to cover the group, and the leaders continue from there as usual.
extension Topology {
    /// - Parameter leaders: The leader of every partition.
    func recovered(from lost: [NodeID], leaders: [ReplicaSurvey]) -> Topology {
        var next = self
        for leader in leaders {
            let configuration = leader.configurations[0]
            next.useUpNumbers(of: configuration.members + configuration.retired)
            guard let index = groups.firstIndex(where: { $0.partition == leader.partition }) else { continue }
            next.groups[index].cover(configuration)
        }
        for (index, record) in next.nodes.enumerated() where record.state == .gone || lost.contains(record.id) {
            next.giveUp(index)
        }
        let gone = next.nodes.filter { $0.state == .gone }.map(\.id)
        for index in groups.indices { next.groups[index].keepVoters(without: gone) }
        next.abandonChangeIfPossible()
        return next
    }

    /// Adds the nodes whose joining only the lost nodes knew of, so that their numbers are not given again.
    private mutating func useUpNumbers(of replicas: [NodeID]) {
        let greatest = replicas.map(\.node).max()
        while let last = nodes.last?.id, last < greatest ?? last {
            nodes.append(NodeRecord(id: NodeID(last.rawValue + 1), state: .gone, location: NodeLocation()))
        }
    }

    /// Returns the operations that replace all records, unless the stored cluster record has changed.
    func operations(overwriting stored: ClusterRecord) -> [Command.Operation] {
        let expected = stored == .first ? nil : stored.encoded[...]
        return [.compareAndSet(key: ClusterRecord.key[...], expected: expected, new: cluster.encoded[...])]
            + operations(replacing: Topology(cluster: stored, nodes: [], groups: [])).dropFirst()
    }
}

extension GroupRecord {
    /// Makes the record name every member of the group, and want none that the group has retired.
    fileprivate mutating func cover(_ configuration: Configuration) {
        for id in configuration.members + configuration.retired { generation = max(generation, id.generation) }
        for id in configuration.members where member(on: id.node)?.id != id {
            members.removeAll { $0.id.node == id.node }
            members.append(Member(id: id, goal: configuration.isVoter(id) ? .voter : .learner, role: .learner))
        }
        members.sort { $0.id < $1.id }
        for (index, member) in members.enumerated() {
            if configuration.retired.contains(member.id) { members[index].goal = .absent }
            let hasLog = configuration.isLearner(member.id) && member.role != .absent
            members[index].role = configuration.isVoter(member.id) ? .voter : hasLog ? .learner : .absent
        }
    }

    /// Keeps the present voters if all that were meant to vote are lost, even one that was meant to leave.
    fileprivate mutating func keepVoters(without gone: [NodeID]) {
        guard wantedVoters.isEmpty else { return }
        for (index, member) in members.enumerated() where member.role == .voter && !gone.contains(member.id.node) {
            members[index].goal = .voter
        }
    }
}

import Raft

/// An error that blocks a recovery. Its text includes the remedy.
struct RecoveryObstacle: Error, Hashable {
    let text: String

    init(_ text: String) { self.text = text }
}

/// The remaining steps of a recovery, derived from one survey of every survivor.
///
/// The surveys are not taken at one instant, so a judgement may be wrong. That is safe: a takeover happens only if all
/// replicas are still as surveyed, and one of a group that has a majority loses nothing.
struct RecoveryPlan {
    /// The groups that cannot elect a leader, ascending by partition.
    private(set) var takeovers: [Takeover] = []
    /// The leaders of the groups that work and are not changing their members.
    private(set) var leaders: [ReplicaSurvey] = []
    /// The other groups, which need no help.
    private(set) var unsettled: [PartitionID] = []
    /// The declarations of this loss that are not recorded in the topology yet.
    let pending: [RecoveryDeclaration]

    private let lost: [NodeID]
    private let revision: UInt64
    private let surveys: [NodeSurvey]

    /// How far cluster time steps past the latest time found. An id's lease ends up to a minute after it was granted, a
    /// commit is up to a minute after its prepare, and the oracle reserves three seconds ahead.
    static let timeMargin = Duration.seconds(70)

    init(_ topology: Topology, lost: [NodeID], _ surveys: [NodeSurvey]) throws(RecoveryObstacle) {
        self.lost = lost
        self.surveys = surveys
        revision = topology.revision
        for survey in surveys { try Self.check(survey, topology, lost: lost) }
        pending = surveys.compactMap(\.declaration).filter { $0.lost == lost && !$0.isRecorded(at: topology.revision) }
        // A replica that has left the record is about to be destroyed.
        let replicas = surveys.flatMap(\.replicas).filter {
            !(topology.group($0.partition)?.hasRemoved($0.id) ?? topology.hasHad($0.partition))
        }
        let groups = Dictionary(grouping: replicas, by: \.partition)
        var orphans: [PartitionID] = []
        for partition in Set(topology.groups.map(\.partition) + groups.keys).sorted() {
            if try add(partition, groups[partition] ?? []) { continue }
            if isBeingCopied(partition, topology) { unsettled.append(partition) } else { orphans.append(partition) }
        }
        guard orphans.isEmpty else {
            throw RecoveryObstacle(
                "No survivor has the data of partition \(orphans.map(\.description).joined(separator: ", ")). Start a "
                    + "node that has it, or restore a backup into a new cluster with `galactl backup restore`."
            )
        }
    }

    /// Whether a survivor is about to start a split's child from the rows of its parent.
    private func isBeingCopied(_ partition: PartitionID, _ topology: Topology) -> Bool {
        guard let change = topology.change, change.kind == .split, change.right.id == partition else { return false }
        return surveys.filter { !$0.hasDependentStep }.flatMap(\.replicas).contains { replica in
            replica.partition == change.left.id && replica.epoch == change.left.epoch
                && topology.group(partition)?.member(on: replica.id.node) != nil
        }
    }

    private static func check(_ survey: NodeSurvey, _ topology: Topology, lost: [NodeID]) throws(RecoveryObstacle) {
        if let heard = survey.heard.first {
            throw RecoveryObstacle("Node \(heard) is running: node \(survey.node) hears it. Stop it for good first.")
        }
        guard survey.revision == topology.revision else {
            throw RecoveryObstacle("Node \(survey.node) has other records of the cluster's nodes. Try again.")
        }
        for id in survey.declaration?.lost ?? [] where !lost.contains(id) && topology.node(id)?.state != .gone {
            throw RecoveryObstacle("An unfinished recovery has declared node \(id) lost. Name it as lost too.")
        }
    }

    /// Refuses a recovery if the survivors have a step of a split or merge without the steps before it. The partitions
    /// and their records lose different amounts, so they could then disagree on the owner of a key.
    ///
    /// - Parameter ranges: The conductor's records of the partitions' ranges.
    static func checkRanges(
        _ ranges: [PartitionDescriptor],
        _ topology: Topology,
        _ surveys: [NodeSurvey],
        takeovers: [Takeover] = []
    ) throws(RecoveryObstacle) {
        let recorded = topology.groups.map(\.partition).filter { $0 != StoreLoop.metaPartition }
        let isConsistent = [false, true].allSatisfy { areStepsVoid in
            let applied = finalEpochs(surveys, takeovers, areStepsVoid: areStepsVoid)
            let expected = expectedEpochs(ranges, topology, surveys, applied)
            return ranges.map(\.id) == recorded && applied.keys.allSatisfy(topology.hasHad)
                && ranges.allSatisfy { expected?[$0.id]?.contains(applied[$0.id] ?? 0) == true }
                && surveys.flatMap(\.loggedRanges).allSatisfy { applied[$0.id] ?? .max >= $0.epoch }
                && !surveys.contains { $0.hasPages(outside: topology.change, at: applied) }
        }
        guard isConsistent else {
            throw RecoveryObstacle(
                "A split or merge was under way, and the survivors have missed a part of it. Start a lost node, or "
                    + "restore a backup into a new cluster with `galactl backup restore`."
            )
        }
    }

    /// Returns the epoch of each partition after the takeovers.
    ///
    /// - Parameter areStepsVoid: Whether to assume that uncertain splits and fences fail their preconditions.
    private static func finalEpochs(
        _ surveys: [NodeSurvey],
        _ takeovers: [Takeover],
        areStepsVoid: Bool
    ) -> [PartitionID: UInt64] {
        func epoch(of replica: ReplicaSurvey) -> UInt64 {
            let uncertain = surveys.first { $0.node == replica.id.node }?.partitionsWithUncertainStep ?? []
            let isVoid = areStepsVoid && uncertain.contains(replica.partition)
            return isVoid ? max(2, replica.epoch) - 1 : max(1, replica.epoch)
        }
        let replicas = surveys.flatMap(\.replicas)
        var epochs = Dictionary(replicas.map { ($0.partition, epoch(of: $0)) }, uniquingKeysWith: max)
        for takeover in takeovers { epochs[takeover.partition] = epoch(of: takeover.successor) }
        return epochs
    }

    /// Returns the epochs that fit each partition's record; nil if the change under way can neither be abandoned nor be
    /// finished.
    private static func expectedEpochs(
        _ ranges: [PartitionDescriptor],
        _ topology: Topology,
        _ surveys: [NodeSurvey],
        _ applied: [PartitionID: UInt64]
    ) -> [PartitionID: [UInt64]]? {
        var epochs = Dictionary(ranges.map { ($0.id, [$0.epoch]) }) { $1 }
        guard let change = topology.change else { return epochs }
        let left = change.left
        let right = change.right
        let whole = change.whole
        let hasDependentStep = surveys.contains { $0.hasDependentStep }
        switch change.kind {
        case .split where topology.group(right.id) != nil: break
        case .split:
            guard ranges.contains(whole), !hasDependentStep else { return nil }
            epochs[whole.id] = [whole.epoch, left.epoch, whole.reopened.epoch]
        case .merge:
            guard ranges.contains(right) else { return nil }
            epochs[right.id] = [right.epoch, right.epoch + 1, right.reopened.epoch]
            // The topology spreads from node to node, so it can be ahead of the recorded ranges.
            if topology.partitionChanges.abandonment == .leftIsReopened {
                return ranges.contains(left.reopened) && !hasDependentStep ? epochs : nil
            }
            guard ranges.contains(left) else { return nil }
            guard !hasDependentStep || applied[right.id] == right.epoch + 1 else { return nil }
            epochs[left.id] = [left.epoch, whole.epoch, left.reopened.epoch]
        }
        return epochs
    }

    /// Judges a group. Returns false if nothing is left of it.
    private mutating func add(_ partition: PartitionID, _ replicas: [ReplicaSurvey]) throws(RecoveryObstacle) -> Bool {
        let term = replicas.map(\.term).max() ?? .zero
        if replicas.contains(where: { $0.canLead(replicas, in: term) }) {
            let leader = replicas.first { $0.isSettledLeader(in: term) && $0.canLead(replicas, in: term) }
            if let leader { leaders.append(leader) } else { unsettled.append(partition) }
            return true
        }
        // Its log may still grow, and the code would change with it.
        if replicas.contains(where: \.isLeader) {
            throw RecoveryObstacle("The leader of partition \(partition) has not stepped down yet. Try again.")
        }
        guard let takeover = Takeover(among: replicas) else { return false }
        takeovers.append(takeover)
        return true
    }

    /// Names the lost nodes and the logs that are left. It stays the same once the recovery has begun.
    var code: UInt32 {
        if let begun = pending.first { return begun.code }
        var bytes: [UInt8] = []
        bytes.appendNodes(lost)
        for takeover in takeovers {
            bytes.appendNumber(takeover.partition.rawValue)
            bytes.appendNumber(takeover.successor.last.term.rawValue)
            bytes.appendNumber(takeover.successor.last.index.rawValue)
        }
        return bytes.withUnsafeBytes { Checksum.of($0) }
    }

    /// Returns the declaration that an operator's code confirms, or nil if the code is for something else.
    func declaration(confirmedBy text: String, maxClockStep: Duration) -> RecoveryDeclaration? {
        if let begun = pending.first(where: { RecoveryDeclaration.text(of: $0.code) == text }) { return begun }
        guard RecoveryDeclaration.text(of: code) == text else { return nil }
        return RecoveryDeclaration(code: code, lost: lost, revision: revision, floor: floor(maxClockStep))
    }

    /// The lost nodes may have run on for long after the survivors last heard them, and only the clocks bound that. As
    /// in the oracle, clocks that are further ahead than `maxClockStep` wait for an operator's confirmation.
    private func floor(_ maxClockStep: Duration) -> Timestamp {
        let found = surveys.flatMap { [$0.time] + $0.replicas.map(\.lastWrite) }.max() ?? .zero
        let clock = surveys.map(\.clock).sorted()[(surveys.count - 1) / 2]
        let isFollowed = clock > found.milliseconds && clock <= found.advanced(by: maxClockStep).milliseconds
        return (isFollowed ? Timestamp(milliseconds: clock) : found).advanced(by: Self.timeMargin)
    }

    var report: RecoveryReport {
        RecoveryReport(
            state: .planned,
            code: RecoveryDeclaration.text(of: code),
            lost: lost.map(\.rawValue),
            survivors: surveys.map(\.node.rawValue),
            partitions: takeovers.map(\.report)
        )
    }
}

extension NodeSurvey {
    /// Whether a replica keeps rows of a merge that the records do not have. A later merge would resume after them.
    fileprivate func hasPages(outside change: PartitionChange?, at epochs: [PartitionID: UInt64]) -> Bool {
        replicas.contains { replica in
            let left = change?.kind == .merge ? change?.left : nil
            return partitionsWithPages.contains(replica.partition) && replica.epoch == epochs[replica.partition]
                && (left?.id != replica.partition || left?.epoch != replica.epoch)
        }
    }
}

extension ReplicaSurvey {
    /// Whether the survivors could elect this replica, and would be a quorum of every configuration in its log.
    fileprivate func canLead(_ survivors: [ReplicaSurvey], in term: Term) -> Bool {
        guard last.term.era == term.era, configurations[0].isVoter(id) else { return false }
        return configurations[0].isQuorum { voter in survivors.contains { $0.id == voter && $0.last <= last } }
            && configurations.allSatisfy { $0.isQuorum { voter in survivors.contains { $0.id == voter } } }
    }

    fileprivate func isSettledLeader(in term: Term) -> Bool {
        isLeader && committed.term == term && configurations.count == 1 && !configurations[0].isJoint
    }
}

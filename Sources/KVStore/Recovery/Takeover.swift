import Raft

/// How the survivors of one partition continue; see `RaftCore+Takeover`. It follows from their surveys alone.
struct Takeover: Hashable, Sendable {
    /// A replica votes only while it is as surveyed here.
    let replicas: [ReplicaSurvey]
    /// The best survivor.
    let successor: ReplicaSurvey
    /// The last entry that any survivor knows to be committed.
    private let committed: LogPosition

    /// Returns nil if no replica has any entry.
    ///
    /// The log that would win an election is not always the best: without the majority that elections rely on, it may
    /// lack an entry that another survivor has applied (figure 3.7 of the thesis).
    init?(among replicas: [ReplicaSurvey]) {
        guard let committed = replicas.map(\.committed).max(by: { $0.index < $1.index }),
            let best = replicas.filter({ $0.contains(committed: committed) }).max(by: { $0.last < $1.last }),
            best.last.index > .zero
        else { return nil }
        self.replicas = replicas
        self.committed = committed
        successor = best
    }

    var partition: PartitionID { successor.partition }

    var term: Term { (replicas.map(\.term).max() ?? .zero).nextEra }

    /// The successor votes alone. The other survivors are learners until they have caught up.
    var configuration: Configuration {
        let kept = replicas.map(\.id)
        var retired: [NodeID] = []
        for id in successor.configurations.flatMap({ $0.members + $0.retired })
        where !kept.contains(id) && !retired.contains(id) {
            retired.append(id)
        }
        return Configuration(
            voters: [successor.id],
            outgoingVoters: [],
            learners: kept.filter { $0 != successor.id }.map { Configuration.Learner(id: $0, promotion: .manual) },
            demotedVoters: [],
            retired: retired
        )
    }

    var report: RecoveryReport.Partition {
        RecoveryReport.Partition(
            id: partition.rawValue,
            node: successor.id.node.rawValue,
            lastIndex: successor.last.index.rawValue,
            undecidedEntries: successor.last.index.distance(from: committed.index),
            lastWrite: successor.lastWrite == .zero ? nil : successor.lastWrite
        )
    }
}

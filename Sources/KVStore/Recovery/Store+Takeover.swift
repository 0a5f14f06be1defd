import Raft

/// The replicas' part in a recovery.
extension Store {
    /// How many entries at the end of a log are searched for a timestamp: first a few, then more.
    private static var searchedEntries: [Int] { [16, 1024] }

    func survey() throws(StoreError) -> [ReplicaSurvey] {
        precondition(phase == .idle, "the log must be read between turns")
        var surveys: [ReplicaSurvey] = []
        for partition in ids.ids {
            guard let core = replicas[partition]?.core else { continue }
            surveys.append(
                ReplicaSurvey(
                    partition: partition,
                    id: core.id,
                    term: core.term,
                    isLeader: core.role == .leader,
                    committed: core.committedPosition,
                    termEnds: core.termHistory.termEnds.filter { $0.index > core.committedIndex },
                    configurations: core.latestConfigurations,
                    lastWrite: try lastWrite(of: partition, core.termHistory),
                    epoch: loggedState(of: partition).epoch
                )
            )
        }
        return surveys
    }

    /// The newest timestamp in the partitions' metadata, which includes the oracle's limit.
    var newestStoredTime: Timestamp {
        ids.ids.compactMap { replicas[$0]?.machine.facts }.map { max($0.reserved, $0.safePoint) }.max() ?? .zero
    }

    private func lastWrite(of partition: PartitionID, _ history: TermHistory) throws(StoreError) -> Timestamp {
        var newest = Timestamp.zero
        for count in Self.searchedEntries where newest == .zero {
            var next = history.base.index.next + max(0, history.lastIndex.distance(from: history.base.index) - count)
            while true {
                let entries = try callLog { () throws(LogError) in
                    try log.read(partition, from: next, maxBytes: options.raft.maxApplyBytes)
                }
                guard let last = entries.last else { break }
                for entry in entries { newest = max(newest, entry.timestamp) }
                next = last.index.next
            }
        }
        return newest
    }

    /// Has the local replica vote for the takeover's successor. Returns false if it has changed since its survey.
    func castVote(in takeover: Takeover) -> Bool {
        guard let surveyed = takeover.replicas.first(where: { $0.id.node == node }) else { return true }
        guard let replica = replicas[takeover.partition], replica.core.id == surveyed.id,
            replica.core.termHistory.last == surveyed.last, replica.core.committedPosition == surveyed.committed
        else { return false }
        defer { touched(replica) }
        return replica.core.castVote(in: takeover.term, for: takeover.successor.id)
    }

    func isDurable(_ partition: PartitionID) -> Bool { replicas[partition]?.core.isDurable ?? true }

    /// Carries out a takeover to which all survivors have agreed, if the local replica is its successor.
    func takeOver(_ takeover: Takeover) {
        guard let replica = replicas[takeover.partition],
            replica.core.takeOver(in: takeover.term, as: takeover.configuration)
        else { return }
        touched(replica)
    }
}

extension TermHistory {
    /// The last entry of each term.
    fileprivate var termEnds: [LogPosition] {
        zip(runs, runs.dropFirst().map(\.first.previous) + [lastIndex]).map { LogPosition(term: $0.term, index: $1) }
    }
}

extension Entry {
    /// A timestamp that was issued shortly before the entry was proposed; zero if it has none.
    fileprivate var timestamp: Timestamp {
        guard case .command(let bytes) = payload, case .transaction(let step)? = try? Command(encoded: bytes).content
        else { return .zero }
        switch step {
        case .commitOnce(let commit): return commit.timestamp
        case .commit(let commit): return commit.timestamp
        case .prepare(let prepare): return prepare.floor
        case .reserveTimestamps(let limit): return limit.retreated(by: TimestampOracle.window)
        default: return .zero
        }
    }
}

import Raft

/// Event sequences that random search would take too long to find. Each is the sole reason for some rule of the core.
/// They begin and end with a healthy group.
extension ClusterHarness {
    /// Reads continue after clients cancel all reads of the maximum number of rounds in flight.
    mutating func giveUpReads() throws(Violation) {
        guard let leader = healthyLeader else { return }
        for _ in 0..<2 {
            let token = ReadToken(lastRead + 1)
            try read(leader, mayBatch: false)
            try cancelRead(token)
        }
        // The responses arrive while no read is waiting.
        try runRound()
        try serve()
    }

    /// A proposal wakes a sleeping leader, which resends it if it is lost.
    mutating func wakeForLostProposal() throws(Violation) {
        guard let leader = healthyLeader else { return }
        let before = checker.committed
        try proposeOne(leader)
        network.removeAll()
        try untilHealthy("a proposal commits though its appends were lost") { $0.checker.committed > before }
    }

    /// A sleeping group's leader restarts before its absence is detected.
    mutating func restartSleepingLeader() throws(Violation) {
        guard let leader = healthyLeader, replicas[leader].core.isQuiet else { return }
        timeline.record { "\(replicas[leader].id) dies asleep" }
        replicas[leader].crash(keepingWrites: replicas[leader].writes.count)
        try restart(leader)
        for position in replicas.indices { try reportNodes(position) }
        try untilHealthy("a sleeping group goes on after its leader has started anew")
    }

    /// A leader is isolated with unfinished writes. The others commit fewer, different entries and compact their logs.
    /// Its writes complete only after it is sent a snapshot.
    mutating func overtakeStalledLeader() throws(Violation) {
        guard let leader = healthyLeader, replicas[leader].core.configuration.voters.count >= 3 else { return }
        let id = replicas[leader].id
        timeline.record { "\(id) is cut off, and its disk stalls" }
        coverage.count(.stalledDisk)
        stalledDisks = [id]
        for other in replicas where other.id != id { cuts += [(id, other.id), (other.id, id)] }
        for _ in 0..<12 {
            lastCommand += 1
            _ = try? replicas[leader].core.propose([[UInt8(truncatingIfNeeded: lastCommand)]])
            try finish(leader, mayBatch: false)
        }
        for position in replicas.indices where position != leader && replicas[position].isUp {
            try feed(.silence(id), to: position)
            try finish(position, mayBatch: false)
        }
        for _ in 0..<(4 * mix.options.electionTicks) { try runRound() }
        for position in replicas.indices where position != leader && replicas[position].isUp {
            replicas[position].flushState()
            replicas[position].compact(through: replicas[position].disk.flushed.index)
            replicas[position].returns.append(id)
        }
        openLinks()
        for position in replicas.indices { try reportNodes(position) }
        for _ in 0..<mix.options.electionTicks { try runRound() }
        stalledDisks.removeAll()
        try untilHealthy("\(id) finds its place again, with a slow disk")
    }

    /// All replicas see the leader die, but one voter reveals its later term only when its vote is requested.
    mutating func campaignAgainAfterLaterTerm() throws(Violation) {
        guard let leader = healthyLeader, !mix.options.usesLeases,
            replicas[leader].core.configuration.voters.count >= 5, let ahead = anyVoter(but: leader)
        else { return }
        let id = replicas[leader].id
        let late = replicas[ahead].id
        timeline.record { "\(late) hears of a later term, and \(id) dies" }
        replicas[ahead].crash(keepingWrites: replicas[ahead].writes.count)
        let state = replicas[ahead].disk.hardState
        replicas[ahead].disk.hardState = HardState(term: state.term.next.next, vote: nil, commit: state.commit)
        try restart(ahead)
        replicas[leader].crash(keepingWrites: replicas[leader].writes.count)
        for position in replicas.indices where position != ahead && replicas[position].isUp {
            try feed(.connectionLost(id), to: position)
            try finish(position, mayBatch: false)
        }
        for _ in 0..<mix.options.electionTicks {
            // The later term first appears in a vote response.
            network.removeAll { envelope in
                guard envelope.from == late || envelope.to == late else { return false }
                if case .voteRequest = envelope.message { return false }
                if case .voteReply = envelope.message { return false }
                return true
            }
            try runRound()
        }
        try restart(leader)
        for position in replicas.indices { try reportNodes(position) }
        try untilHealthy("\(id) and \(late) find their places again")
    }

    /// A leader sends a snapshot while two reordered appends are in flight. When it arrives, the follower already has
    /// its last entry and one more, neither known to be committed.
    mutating func installLateSnapshot() throws(Violation) {
        guard let leader = healthyLeader, let late = anyVoter(but: leader),
            replicas[leader].core.configuration.voters.count >= 3
        else { return }
        let id = replicas[late].id
        timeline.record { "appends overtake each other, and a snapshot is sent to \(id)" }
        network.removeAll()
        let first = try appendsOfOne(leader)
        let second = try appendsOfOne(leader)
        // The first commits without the late follower; the second is not delivered yet.
        try exchange(first.filter { $0.to != id })
        replicas[leader].flushState()
        replicas[leader].compact(through: replicas[leader].disk.flushed.index)
        network.removeAll()
        // The follower lacks the entry before the second, which its leader has compacted.
        try exchange(second.filter { $0.to == id })
        let snapshot = snapshots.last { $0.to == id }
        snapshots.removeAll()
        network.removeAll()
        for envelope in (first + second) where envelope.to == id { try deliver(envelope) }
        try work(late)
        if let snapshot {
            if replicas[late].core.termHistory.lastIndex > snapshot.metadata.position.index {
                coverage.count(.lateSnapshot)
            }
            try move(snapshot, fails: false)
            try work(leader)
        }
        try untilHealthy("\(id) goes on after a late snapshot")
    }

    /// Proposes one command, and takes the appends of it from the network.
    private mutating func appendsOfOne(_ leader: Int) throws(Violation) -> [Envelope] {
        try proposeOne(leader)
        try work(leader)
        defer { network.removeAll() }
        return network.filter { envelope in
            if case .append = envelope.message { true } else { false }
        }
    }

    /// Delivers messages, lets the receivers process them, and delivers the responses.
    private mutating func exchange(_ envelopes: [Envelope]) throws(Violation) {
        for envelope in envelopes {
            try deliver(envelope)
            if let position = position(of: envelope.to), replicas[position].isUp { try work(position) }
        }
        let answers = network
        network.removeAll()
        for envelope in answers {
            try deliver(envelope)
            if let position = position(of: envelope.to), replicas[position].isUp { try work(position) }
        }
    }
}

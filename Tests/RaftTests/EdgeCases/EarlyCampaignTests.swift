import Raft
import TestAssertions
import Testing

/// A replica that sees the leader's process die campaigns immediately. This must not disrupt other replicas or its own
/// campaign.
@Suite struct EarlyCampaignTests {
    /// Voter 2 of five, which has just lost its connection to leader 1 and requests pre-votes for term 2.
    private static var preCandidate: Replica {
        var options = RaftOptions.test
        options.electionTicks = 50
        var replica = Replica(2, .voters(1, 2, 3, 4, 5), options: options)
        replica.receive(.heartbeat(), from: 1, term: 1)
        replica.sync()
        replica.core.connectionLost(to: NodeID(1))
        replica.sync()
        return replica
    }

    /// The same replica after pre-votes from 3 and 4. Votes for term 2 are in flight.
    private static var candidate: Replica {
        var replica = preCandidate
        replica.receive(.granted(preVote: 2), from: 3, term: 1)
        replica.receive(.granted(preVote: 2), from: 4, term: 1)
        expectEqual(replica.core.role, .candidate)
        replica.sync()
        return replica
    }

    @Test func aPreVoteThatIsGrantedLateDoesNotShortenTheCampaignThatItWasFor() {
        var candidate = Self.candidate
        candidate.receive(.granted(preVote: 2), from: 5, term: 1)
        // The votes are on their way: they need a round trip and a write on every voter's disk.
        candidate.tick(5)
        expectEqual(candidate.core.role, .candidate, "an early campaign lasts half an election time-out at least")
    }

    @Test func aReplicaThatHasVotedDoesNotCampaignOnAResponseToItsEarlierPreVote() {
        var voter = Self.preCandidate
        let request = VoteRequest(lastEntry: .origin, isTransfer: false, committed: .origin)
        voter.receive(.voteRequest(request), from: 3, term: 2)
        expectEqual(voter.core.vote, NodeID(3))
        voter.sync()
        let refusal = PreVoteReply(prospectiveTerm: Term(2), isGranted: false, committed: .origin)
        voter.receive(.preVoteReply(refusal), from: 4, term: 1)
        voter.tick(5)
        expectEqual(voter.core.role, .follower, "it has just voted for 3")
    }

    @Test func anEarlyCampaignThatALaterTermEndsIsTriedAgainEarlyAsAnEarlyPreVoteIs() {
        var candidate = Self.candidate
        candidate.receive(.voteReply(VoteReply(isGranted: false, committed: .origin)), from: 5, term: 7)
        expectEqual(candidate.core.term, Term(7))
        candidate.tick(5)
        expectEqual(candidate.core.role, .preCandidate)
    }

    @Test(
        arguments: [3, 5, 7],
        [1, 2]
    )
    func anEarlyFailoverTakesAFewRoundTripsEvenWithSlowDisksAndHighLatency(voters: UInt64, latencyTicks: Int) {
        let ticks = (1...40).map { seed in
            DeadLeader(voters: voters, latencyTicks: latencyTicks, seed: seed).ticksUntilSucceeded(limit: 400)
        }
        let median = ticks.map { $0 ?? .max }.sorted()[20]
        expectComparison(median, <=, 6 * latencyTicks + 10)
    }
}

/// A group whose leader 1 has just died, as all others have seen. Messages and writes take the same time.
private struct DeadLeader {
    private static let leader = NodeID(1)

    private let latencyTicks: Int
    private var survivors: [Replica]
    private var messages: [(due: Int, envelope: Envelope)] = []
    private var writes: [(due: Int, survivor: Int, id: PersistID)] = []

    init(voters: UInt64, latencyTicks: Int, seed: UInt64) {
        var options = RaftOptions()
        options.electionTicks = 50
        options.heartbeatTicks = 5
        self.latencyTicks = latencyTicks
        let configuration = Configuration(voters: (1...voters).map { NodeID($0) })
        survivors = (2...voters).map { id in
            var replica = Replica(id, configuration, options: options, seed: seed &* 100 &+ id)
            replica.receive(.heartbeat(), from: 1, term: 1)
            replica.sync()
            replica.sent.removeAll()
            replica.core.connectionLost(to: Self.leader)
            return replica
        }
    }

    /// Ticks until a leader is elected; nil if the limit is reached first.
    consuming func ticksUntilSucceeded(limit: Int) -> Int? {
        for now in 0..<limit {
            for survivor in survivors.indices {
                if now > 0 { survivors[survivor].tick() }
                finishWhatIsDue(at: now, for: survivor)
                if survivors[survivor].core.role == .leader { return now }
            }
        }
        return nil
    }

    private mutating func finishWhatIsDue(at now: Int, for survivor: Int) {
        let id = survivors[survivor].core.id
        for message in messages where message.due <= now && message.envelope.to == id {
            survivors[survivor].core.step(message.envelope)
        }
        messages.removeAll { $0.due <= now && $0.envelope.to == id }
        for write in writes where write.due <= now && write.survivor == survivor {
            survivors[survivor].core.persisted(through: write.id)
        }
        writes.removeAll { $0.due <= now && $0.survivor == survivor }
        for envelope in survivors[survivor].takeSent() where envelope.to != Self.leader {
            messages.append((now + latencyTicks, envelope))
        }
        for write in survivors[survivor].writes { writes.append((now + latencyTicks, survivor, write.id)) }
        survivors[survivor].writes.removeAll()
    }
}

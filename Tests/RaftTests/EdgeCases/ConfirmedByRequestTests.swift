import Raft
import TestAssertions
import Testing

/// A request that carries its sender's term replaces a heartbeat round: the sender has not voted in a later term.
@Suite struct ConfirmedByRequestTests {
    private static func leader(of configuration: Configuration = .voters(1, 2, 3), votes: [UInt64] = [2]) -> Replica {
        var replica = Replica(1, configuration)
        replica.lead(votes: votes)
        return replica
    }

    @Test func leaderAndSenderMustBeAQuorumAndTheSenderAVoter() {
        var ofThree = Self.leader()
        ofThree.acknowledge(2)
        let term = ofThree.core.term
        expect(ofThree.core.isConfirmed(by: NodeID(2), in: term))
        expect(ofThree.core.isConfirmed(by: NodeID(3), in: term))
        expect(!ofThree.core.isConfirmed(by: NodeID(4), in: term), "a stranger's word counts for nothing")
        expect(!ofThree.core.isConfirmed(by: NodeID(1), in: term), "nor does its own, twice")
        var ofFive = Self.leader(of: .voters(1, 2, 3, 4, 5), votes: [2, 3])
        ofFive.acknowledge(2, 3)
        expect(!ofFive.core.isConfirmed(by: NodeID(2), in: ofFive.core.term))
    }

    @Test func theSenderMustBeInTheLeadersTermBecauseAnEarlierOneAllowsALaterLeader() {
        var leader = Self.leader()
        leader.acknowledge(2)
        let term = leader.core.term
        expect(!leader.core.isConfirmed(by: NodeID(2), in: Term(term.rawValue - 1)))
        expect(!leader.core.isConfirmed(by: NodeID(2), in: Term(term.rawValue + 1)))
        leader.receive(.heartbeat(), from: 3, term: term.rawValue + 1)
        expect(!leader.core.isConfirmed(by: NodeID(2), in: term), "it leads no longer")
    }

    @Test func aLeaderThatDoesNotKnowTheCommitIndexYetIsNotConfirmed() {
        var leader = Self.leader()
        expect(!leader.core.isConfirmed(by: NodeID(2), in: leader.core.term))
        leader.acknowledge(2)
        expect(leader.core.isConfirmed(by: NodeID(2), in: leader.core.term))
    }
}

/// Reads that take fewer messages than a heartbeat to every follower.
@Suite struct ReadRoundTests {
    private static var leader: Replica {
        var options = RaftOptions.test
        options.sendsReadRoundsToQuorum = true
        options.heartbeatTicks = 10
        options.electionTicks = 40
        var leader = Replica(1, options: options)
        leader.lead(votes: [2])
        leader.acknowledge(2, 3)
        leader.settle()
        _ = leader.takeSent()
        return leader
    }

    private static func heartbeats(_ leader: inout Replica) -> [UInt64] {
        leader.settle()
        return leader.takeSent().compactMap { if case .heartbeat = $0.message { $0.to.rawValue } else { nil } }
    }

    @Test func aWitnessInTheLeadersTermReplacesTheRoundAndAnyOtherDoesNot() throws {
        var leader = Self.leader
        try leader.core.requestRead(ReadToken(1), witness: NodeID(2), in: Term(1))
        expectEmpty(Self.heartbeats(&leader))
        try leader.core.requestRead(ReadToken(2), witness: NodeID(2), in: Term(2))
        try leader.core.requestRead(ReadToken(3), witness: NodeID(4), in: Term(1))
        expectEqual(Self.heartbeats(&leader), [2, 3])
        expectEqual(leader.reads, [.ready(ReadToken(1), index: LogIndex(1))])
    }

    @Test func aRoundGoesToTheFollowerThatAnsweredFirstAndToAllOnceItIsLate() throws {
        var leader = Self.leader
        func reply(_ round: UInt64, from follower: UInt64) {
            leader.receive(.heartbeatReply(HeartbeatReply(readRound: ReadRound(round))), from: follower, term: 1)
        }
        try leader.core.requestRead(ReadToken(1))
        expectEqual(Self.heartbeats(&leader), [2, 3])
        reply(1, from: 3)
        reply(1, from: 2)
        try leader.core.requestRead(ReadToken(2))
        expectEqual(Self.heartbeats(&leader), [3])
        leader.tick()
        expectEmpty(Self.heartbeats(&leader))
        expectEqual(leader.reads.count, 1)
        leader.tick()
        expectEqual(Self.heartbeats(&leader), [2, 3])
        reply(2, from: 2)
        try leader.core.requestRead(ReadToken(3))
        expectEqual(Self.heartbeats(&leader), [2])
        expectEqual(leader.reads.count, 2)
    }
}

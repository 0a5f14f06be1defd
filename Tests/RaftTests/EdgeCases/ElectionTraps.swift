import Raft
import TestAssertions
import Testing

/// Traps of elections, reads and transfers.
@Suite struct ElectionTraps {
    private func preVote(_ term: UInt64, last: LogPosition = .origin) -> Message {
        .preVoteRequest(PreVoteRequest(prospectiveTerm: Term(term), lastEntry: last, committed: .origin))
    }

    @Test func aResponseToARoundOfAnEarlierLeadershipConfirmsNothingInThisOne() throws {
        var leader = Replica(1)
        leader.lead(votes: [2])
        leader.acknowledge(2)
        try leader.core.requestRead(ReadToken(1))
        leader.settle()
        leader.receive(.staleTerm(StaleTermNotice()), from: 3, term: 4)
        leader.lead(votes: [2])
        leader.acknowledge(2)
        leader.settle()
        try leader.core.requestRead(ReadToken(2))
        leader.settle()
        leader.reads.removeAll()
        leader.receive(.heartbeatReply(HeartbeatReply(readRound: ReadRound(1))), from: 2, term: 1)
        leader.settle()
        expectEmpty(leader.reads, "round 1 of term 1 is not round 1 of term 5")
        leader.receive(.heartbeatReply(HeartbeatReply(readRound: ReadRound(1))), from: 2, term: 5)
        leader.settle()
        expectEqual(leader.reads, [.ready(ReadToken(2), index: LogIndex(2))])
    }

    @Test func aFollowerIgnoresReadResponsesFromBeforeItsRestart() throws {
        func name(seed: UInt64) throws -> ReadID {
            var follower = Replica(2, seed: seed)
            follower.receive(.heartbeat(), from: 1, term: 1)
            try follower.core.requestRead(ReadToken(1))
            for envelope in follower.takeSent() {
                if case .readRequest(let request) = envelope.message { return request.id }
            }
            throw CancellationError()
        }
        try expectComparison(name(seed: 1), !=, name(seed: 2))
    }

    @Test func aPreVoteChangesNoReplicasTerm() {
        var voter = Replica(2)
        voter.receive(preVote(8), from: 3, term: 7)
        voter.take()
        expectEqual(voter.core.term, .zero)
        expectEmpty(voter.writes)
        expectEqual(voter.sent.map(\.message), [.granted(preVote: 8)])
    }

    @Test func aPreVoteOfAnEarlierTermIsRefusedNotDroppedAndSoCarriesTheTermBack() {
        var voter = Replica(2, restoring: restored([], term: 9))
        voter.receive(preVote(4), from: 3, term: 3)
        let reply = voter.takeSent()
        expectEqual(reply.map(\.term), [Term(9)])
        let refusal = PreVoteReply(prospectiveTerm: Term(4), isGranted: false, committed: .origin)
        expectEqual(reply.map(\.message), [.preVoteReply(refusal)])
        var candidate = Replica(3, restoring: restored([], term: 3))
        candidate.core.campaign()
        candidate.receive(.preVoteReply(refusal), from: 2, term: 9)
        expectEqual(candidate.core.term, Term(9), "the next attempt can succeed")
    }

    @Test func aVoterWhoseTermIsBehindCanGrantAPreVote() {
        var candidate = Replica(1, restoring: restored([2], term: 6))
        candidate.core.campaign()
        candidate.receive(.granted(preVote: 7), from: 2, term: 2)
        expectEqual(candidate.core.role, .candidate)
    }

    @Test func aVoterThatConsidersItselfALearnerInAnOldTermCanStillGrantAVote() {
        let joining = Configuration(
            voters: [NodeID(2)],
            learners: [Configuration.Learner(id: NodeID(1), promotion: .manual)]
        )
        var voter = Replica(1, joining)
        voter.receive(preVote(7, last: at(5, 9)), from: 2, term: 6)
        expectEqual(voter.takeSent().last.map { [$0.message] }, [.granted(preVote: 7)])
        var candidate = Replica(2, restoring: restored([5], term: 6))
        candidate.core.campaign()
        candidate.receive(.granted(preVote: 7), from: 1, term: 0)
        expectEqual(candidate.core.role, .candidate)
    }

    @Test func anIsolatedReplicaThatHasReachedALaterTermCanComeBack() {
        var leader = Replica(1)
        leader.lead(votes: [2])
        var isolated = Replica(3, restoring: restored([], term: 5))
        isolated.receive(.heartbeat(), from: 1, term: 1)
        expectEqual(isolated.takeSent().map(\.message), [.staleTerm(StaleTermNotice())])
        leader.receive(.staleTerm(StaleTermNotice()), from: 3, term: 5)
        expectEqual(leader.core.role, .follower)
        expectEqual(leader.core.term, Term(5), "its next leadership is of a term that the other accepts")
    }

    @Test func aLeaderThatIsHeardIsProtectedFromVotesAndLaterTerms() {
        var follower = Replica(2)
        follower.receive(.heartbeat(), from: 1, term: 1)
        follower.take()
        let request = VoteRequest(lastEntry: at(8, 8), isTransfer: false, committed: .origin)
        follower.receive(.voteRequest(request), from: 3, term: 9)
        expectEqual(follower.core.term, Term(1))
        follower.receive(preVote(2, last: at(1, 8)), from: 3, term: 1)
        let refusal = PreVoteReply(prospectiveTerm: Term(2), isGranted: false, committed: .origin)
        expectEqual(follower.takeSent().last?.message, .preVoteReply(refusal))
    }

    @Test func withLeasesAReplicaThatHasJustStartedDoesNotVoteBecauseItMayHaveGrantedOne() {
        var options = RaftOptions.test
        options.usesLeases = true
        var voter = Replica(3, options: options)
        let request = Message.voteRequest(VoteRequest(lastEntry: .origin, isTransfer: false, committed: .origin))
        voter.receive(request, from: 2, term: 1)
        voter.sync()
        expectEqual(voter.core.term, .zero)
        voter.tick(10)
        voter.receive(request, from: 2, term: 1)
        voter.sync()
        expectEqual(voter.sent.map(\.message), [.voteReply(VoteReply(isGranted: true, committed: .origin))])
    }

    @Test func aLeaseThatWasGrantedOutlivesTheEntryIntoALaterTerm() {
        var options = RaftOptions.test
        options.usesLeases = true
        var voter = Replica(2, options: options)
        voter.receive(.heartbeat(round: 1), from: 1, term: 6)
        let late = PreVoteReply(prospectiveTerm: Term(8), isGranted: false, committed: .origin)
        voter.receive(.preVoteReply(late), from: 3, term: 7)
        expectEqual(voter.core.term, Term(7))
        let request = Message.voteRequest(VoteRequest(lastEntry: .origin, isTransfer: false, committed: .origin))
        voter.receive(request, from: 3, term: 7)
        voter.sync()
        expectNil(voter.core.vote)
        voter.tick(10)
        voter.receive(request, from: 3, term: 7)
        expectEqual(voter.core.vote, NodeID(3))
    }

    @Test func aDeferredOrderToTakeOverIsDroppedOnQuiescence() {
        let change = RestoredState.ConfigurationEntry(index: LogIndex(2), configuration: .voters(1, 2))
        var target = Replica(2, restoring: restored([6, 6], commit: 2, applied: 1, configurations: [change]))
        target.receive(.heartbeat(commit: 2), from: 1, term: 6)
        target.receive(.campaignNow(CampaignNow()), from: 1, term: 6)
        target.receive(.quiesce(Quiesce(lastEntry: at(6, 2))), from: 1, term: 6)
        target.settle()
        expectEqual(target.core.role, .follower)
        expect(target.core.isQuiet)
        expectEqual(target.core.appliedIndex, LogIndex(2))
    }

    @Test func aLearnerThatWasLeftAwakeContactsItsGroup() {
        let configuration = Configuration(
            voters: [NodeID(1), NodeID(2)],
            learners: [Configuration.Learner(id: NodeID(3), promotion: .manual)]
        )
        var learner = Replica(3, configuration)
        learner.receive(.heartbeat(), from: 1, term: 1)
        learner.take()
        learner.sent.removeAll()
        learner.tick(20)
        let messages = learner.takeSent()
        expectEqual(messages.map(\.to), [NodeID(1), NodeID(2)])
        expectAll(messages) { $0.message == .wakeRequest(WakeRequest()) }
    }

    @Test func aJointQuorumIsAMajorityOfEachHalfWithoutException() {
        let joint = Configuration(
            voters: [NodeID(1)],
            outgoingVoters: [NodeID(1), NodeID(2), NodeID(3)],
            learners: [],
            demotedVoters: [],
            retired: []
        )
        var candidate = Replica(1, joint)
        candidate.core.campaign()
        candidate.settle()
        expectEqual(candidate.core.role, .preCandidate, "the only voter of one half does not elect itself")
        candidate.receive(.granted(preVote: 1), from: 3, term: 0)
        candidate.sync()
        expectEqual(candidate.core.role, .candidate)
        candidate.receive(.voteReply(VoteReply(isGranted: true, committed: .origin)), from: 3, term: 1)
        candidate.settle()
        expectEqual(candidate.core.role, .leader)
        expectEqual(candidate.core.status.committed, .zero, "nor does it commit alone")
        candidate.acknowledge(2)
        expectEqual(candidate.core.status.committed, LogIndex(1))
    }

    @Test func aTransferWaitsUntilTheTargetHasEverythingAndHoldsProposals() throws {
        var leader = Replica(1)
        leader.lead(votes: [2])
        leader.acknowledge(2)
        leader.settle()
        _ = try leader.core.propose([[1]])
        leader.sync()
        leader.sent.removeAll()
        try leader.core.transferLeadership(to: NodeID(2))
        expect(!leader.takeSent().contains { $0.message == .campaignNow(CampaignNow()) })
        expectThrows(RaftCore.ProposalRefusal.transferring(to: NodeID(2))) { try leader.core.propose([[2]]) }
        leader.acknowledge(2)
        expect(leader.takeSent().contains { $0.message == .campaignNow(CampaignNow()) && $0.to == NodeID(2) })
    }

    @Test func aStalledTransferIsAbortedAfterAnElectionTimeout() throws {
        var leader = Replica(1)
        leader.lead(votes: [2])
        leader.acknowledge(2)
        try leader.core.transferLeadership(to: NodeID(3))
        for _ in 0..<10 {
            leader.tick()
            leader.receive(.heartbeatReply(HeartbeatReply(readRound: .none)), from: 2, term: 1)
        }
        leader.take()
        expectContains(leader.notices, .transferAborted(NodeID(3)))
        expectNoThrow { try leader.core.propose([[2]]) }
    }

    @Test func theTargetCampaignsWithoutAPreVoteAndItsRequestPassesTheOthersProtection() {
        var target = Replica(2)
        target.receive(.heartbeat(), from: 1, term: 1)
        target.receive(.campaignNow(CampaignNow()), from: 1, term: 1)
        target.sync()
        let request = VoteRequest(lastEntry: .origin, isTransfer: true, committed: .origin)
        expectEqual(target.sent.suffix(2).map(\.message), [.voteRequest(request), .voteRequest(request)])
        var voter = Replica(3)
        voter.receive(.heartbeat(), from: 1, term: 1)
        voter.receive(.voteRequest(request), from: 2, term: 2)
        voter.sync()
        expectEqual(voter.sent.last?.message, .voteReply(VoteReply(isGranted: true, committed: .origin)))
    }
}

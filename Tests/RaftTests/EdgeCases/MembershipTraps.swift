import Raft
import TestAssertions
import Testing

/// Traps of changing members.
@Suite struct MembershipTraps {
    private let joint = Configuration(
        voters: [NodeID(1), NodeID(2), NodeID(4)],
        outgoingVoters: [NodeID(1), NodeID(2), NodeID(3)],
        learners: [],
        demotedVoters: [],
        retired: []
    )

    /// A leader of one voter, with everything applied.
    private func loneLeader() -> Replica {
        var leader = Replica(1, .voters(1))
        leader.lead(votes: [])
        leader.settle()
        return leader
    }

    @Test func noReplicaCampaignsWithACommittedConfigurationThatIsNotApplied() {
        let entry = RestoredState.ConfigurationEntry(index: LogIndex(1), configuration: joint)
        var replica = Replica(1, restoring: restored([1, 1], commit: 2, configurations: [entry]))
        replica.tick(100)
        replica.core.campaign()
        replica.take()
        expectEqual(replica.core.role, .follower)
        expectAll(replica.sent) { $0.message == .wakeRequest(WakeRequest()) }
        replica.sent.removeAll()
        replica.core.applied(through: LogIndex(1))
        replica.core.campaign()
        expectEqual(replica.core.role, .preCandidate)
        expectEqual(Set(replica.takeSent().map(\.to)), [NodeID(2), NodeID(3), NodeID(4)], "both halves get a request")
    }

    @Test func aCandidateLearnsTheOthersCommitIndexAndAppliesUpToItFirst() {
        let entry = RestoredState.ConfigurationEntry(index: LogIndex(2), configuration: .voters(1))
        let half = Configuration(
            voters: [NodeID(1)],
            outgoingVoters: [NodeID(1), NodeID(2)],
            learners: [],
            demotedVoters: [],
            retired: []
        )
        let state = restored([1, 1], commit: 1, applied: 1, configuration: half, configurations: [entry])
        var survivor = Replica(1, restoring: state)
        survivor.core.campaign()
        let refusal = PreVoteReply(prospectiveTerm: Term(2), isGranted: false, committed: at(1, 2))
        survivor.receive(.preVoteReply(refusal), from: 2, term: 1)
        survivor.settle()
        expectEqual(survivor.core.configuration, .voters(1))
        survivor.core.campaign()
        survivor.settle()
        expectEqual(survivor.core.role, .leader, "the removed voter, whose log is longer, is not needed any more")
    }

    @Test func anyLeaderLeavesAJointConfigurationHoweverOftenLeadershipChanges() {
        let entry = RestoredState.ConfigurationEntry(index: LogIndex(1), configuration: joint)
        var leader = Replica(1, restoring: restored([1], commit: 1, configurations: [entry]))
        leader.settle()
        leader.lead(votes: [2])
        leader.acknowledge(2)
        leader.settle()
        let proposed = leader.core.status.last.index
        expectEqual(proposed, LogIndex(3), "behind its own first entry")
        leader.receive(.staleTerm(StaleTermNotice()), from: 3, term: 9)
        leader.lead(votes: [2])
        leader.acknowledge(2)
        leader.settle()
        leader.acknowledge(2)
        leader.settle()
        expect(!leader.core.configuration.isJoint)
        expectEqual(leader.core.configuration.retired, [NodeID(3)])
    }

    @Test func aTransferOnlyDelaysLeaving() throws {
        let entry = RestoredState.ConfigurationEntry(index: LogIndex(1), configuration: joint)
        var leader = Replica(1, restoring: restored([1], commit: 1, configurations: [entry]))
        leader.settle()
        leader.lead(votes: [2])
        try leader.core.transferLeadership(to: NodeID(3))
        leader.acknowledge(2)
        leader.settle()
        expectEqual(leader.core.status.last.index, LogIndex(2), "nothing is proposed while leadership is handed over")
        for _ in 0..<10 {
            leader.tick()
            leader.receive(.heartbeatReply(HeartbeatReply(readRound: .none)), from: 2, term: 2)
        }
        leader.settle()
        expectEqual(leader.core.status.last.index, LogIndex(3), "it was aborted, and the leader tries again")
    }

    @Test func aLearnerVotesOnRequestBecauseItMayAlreadyBeAVoterWithoutKnowing() {
        let configuration = Configuration(
            voters: [NodeID(1), NodeID(2)],
            learners: [Configuration.Learner(id: NodeID(3), promotion: .automatic)]
        )
        var learner = Replica(3, configuration)
        let request = VoteRequest(lastEntry: .origin, isTransfer: false, committed: .origin)
        learner.receive(.voteRequest(request), from: 2, term: 1)
        learner.sync()
        expectEqual(learner.sent.map(\.message), [.voteReply(VoteReply(isGranted: true, committed: .origin))])
    }

    @Test func aSnapshotBringsItsConfiguration() {
        var newcomer = Replica(4, Configuration(voters: []))
        let metadata = SnapshotMetadata(position: at(2, 9), configuration: joint)
        expect(newcomer.core.wantsSnapshot(metadata))
        newcomer.receive(.installSnapshot(InstallSnapshot(metadata: metadata)), from: 1, term: 2)
        newcomer.take()
        expectEqual(newcomer.writes.first?.snapshot, metadata)
        expectEmpty(newcomer.sent, "nothing is acknowledged before the snapshot is installed")
        newcomer.sync()
        expectEqual(newcomer.core.configuration, joint)
        expectEqual(newcomer.sent.map(\.message), [.appended(AppendAcknowledgement(match: LogIndex(9)))])
        newcomer.core.campaign()
        expectEqual(newcomer.core.role, .preCandidate)
    }

    @Test func aLeaderThatWasRemovedHandsOverOnceItsRemovalIsCommittedAndNotBefore() throws {
        var leader = Replica(1)
        leader.lead(votes: [2])
        leader.acknowledge(2, 3)
        leader.settle()
        _ = try leader.core.proposeMembership(MembershipChange([.remove(NodeID(1))]))
        leader.sync()
        leader.acknowledge(2, 3)
        leader.settle()
        expectEqual(leader.core.role, .leader, "it leads the way out of the joint configuration")
        leader.sync()
        leader.acknowledge(2, 3)
        leader.sent.removeAll()
        leader.settle()
        expectEqual(leader.core.role, .follower)
        expectContains(leader.notices, .steppedDown(Term(1), .removed))
        expectEqual(leader.sent.last?.message, .campaignNow(CampaignNow()), "the group need not wait for a time-out")
        leader.tick(100)
        leader.take()
        expectEqual(leader.core.role, .follower, "and it never campaigns again")
    }

    @Test func theIdOfAMemberThatWasRemovedIsNeverAdmittedAgain() throws {
        let changed = try Configuration.voters(1, 2, 3).applying(MembershipChange([.remove(NodeID(3))])).leavingJoint()
        expectThrows(MembershipError.retired(NodeID(3))) {
            try changed.applying(MembershipChange([.add(NodeID(3))]))
        }
        expectNoThrow { try changed.applying(MembershipChange([.add(NodeID(4))])) }
    }

    @Test func aGroupOfOneGrowsToThreeWithoutDependingOnMembersThatHaveNotCaughtUp() throws {
        var leader = loneLeader()
        _ = try leader.core.proposeMembership(MembershipChange([.add(NodeID(2)), .add(NodeID(3))]))
        leader.settle()
        _ = try leader.core.propose([[1]])
        leader.settle()
        expectEqual(leader.core.status.committed, leader.core.status.last.index, "it commits alone meanwhile")
        leader.acknowledge(2)
        leader.tick()
        leader.settle()
        expectEqual(leader.core.configuration.voters, [NodeID(1)], "one newcomer alone would be needed by every quorum")
        leader.acknowledge(3)
        leader.tick()
        leader.settle()
        expect(leader.core.configuration.isJoint)
        leader.acknowledge(2, 3)
        leader.settle()
        expectEqual(leader.core.configuration, .voters(1, 2, 3))
        expectNotContains(leader.notices, .configurationSettled(.voters(1, 2, 3)))
        leader.acknowledge(2)
        leader.settle()
        expectContains(leader.notices, .configurationSettled(.voters(1, 2, 3)), "a quorum could go on without it")
    }

    @Test func aNewcomerThatIsAliveAndLagsIsWaitedForEvenRightAfterAQuorumCheck() throws {
        var leader = loneLeader()
        _ = try leader.core.proposeMembership(MembershipChange([.add(NodeID(2)), .add(NodeID(3))]))
        leader.settle()
        for _ in 0..<25 {
            leader.tick()
            leader.settle()
            leader.acknowledge(2)
            leader.receive(.heartbeatReply(HeartbeatReply(readRound: .none)), from: 2, term: 1)
            leader.receive(.heartbeatReply(HeartbeatReply(readRound: .none)), from: 3, term: 1)
            expectEqual(leader.core.configuration.voters, [NodeID(1)])
        }
    }

    @Test func aConfigurationInForceIsOnDiskAsCommittedWhateverElseHappens() {
        let entry = RestoredState.ConfigurationEntry(index: LogIndex(2), configuration: .voters(1, 2))
        var follower = Replica(2, restoring: restored([1, 1], commit: 1, applied: 1, configurations: [entry]))
        follower.receive(.heartbeat(commit: 2), from: 1, term: 1)
        follower.take()
        expectEmpty(follower.writes)
        follower.core.applied(through: LogIndex(2))
        follower.take()
        expectEqual(follower.writes.last?.hardState.commit, LogIndex(2))
    }

    @Test func oneChangeAtATimeAndNoneBeforeTheLeadersOwnFirstEntryIsApplied() throws {
        var leader = Replica(1)
        leader.lead(votes: [2])
        let change = MembershipChange([.add(NodeID(4))])
        expectThrows(RaftCore.MembershipRefusal.pending(until: LogIndex(1))) {
            try leader.core.proposeMembership(change)
        }
        leader.acknowledge(2)
        leader.settle()
        _ = try leader.core.proposeMembership(change)
        expectThrows(RaftCore.MembershipRefusal.pending(until: LogIndex(2))) {
            try leader.core.proposeMembership(MembershipChange([.add(NodeID(5))]))
        }
    }
}

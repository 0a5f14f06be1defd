import Raft
import TestAssertions
import Testing

/// Invalid messages are counted, and never corrupt or crash a replica.
@Suite struct BadInputTests {
    private func envelope(
        _ message: Message,
        from: UInt64 = 2,
        to: UInt64 = 1,
        term: UInt64 = 1,
        partition: PartitionID = Replica.partition
    ) -> Envelope {
        Envelope(partition: partition, from: NodeID(from), to: NodeID(to), term: Term(term), message: message)
    }

    private func leader() -> Replica {
        var leader = Replica(1)
        leader.lead(votes: [2])
        leader.acknowledge(2)
        leader.settle()
        leader.sent.removeAll()
        return leader
    }

    @Test func forAnotherGroupAnotherReplicaOrFromItself() {
        var replica = leader()
        let before = replica.core.status
        replica.core.step(envelope(.heartbeat(), term: 9, partition: PartitionID(2)))
        replica.core.step(envelope(.heartbeat(), to: 3, term: 9))
        replica.core.step(envelope(.heartbeat(), from: 1, term: 9))
        expectEqual(replica.core.status, before)
        expectEqual(replica.core.rejections[.otherPartition], 1)
        expectEqual(replica.core.rejections[.otherReplica], 2)
    }

    /// Messages with fields that exclude each other.
    static let impossible: [Message] = {
        let far = LogIndex(.max)
        let noVoters = Configuration(voters: [])
        let twice = Configuration(
            voters: [NodeID(1)],
            learners: [Configuration.Learner(id: NodeID(1), promotion: .manual)]
        )
        func configured(_ configuration: Configuration) -> Entry {
            Entry(index: LogIndex(1), term: Term(1), payload: .configuration(configuration))
        }
        return [
            .append(after: at(9, 3)),
            .append(after: at(0, 3)),
            .append(after: at(1, 0)),
            .append(after: .origin, [entry(1, 2)]),
            .append(after: .origin, [entry(1, 1), entry(1, 3)]),
            .append(after: at(1, 1), [entry(0, 2)]),
            .append(after: .origin, [entry(9, 1)]),
            .append(after: .origin, [entry(1, 1)], commit: .max),
            .append(after: .origin, [configured(noVoters)]),
            .append(after: .origin, [configured(twice)]),
            .append(after: LogPosition(term: Term(1), index: far), [entry(1, 0)]),
            .appended(AppendAcknowledgement(match: far)),
            .appendRejected(AppendRejection(rejected: LogIndex(1), hint: at(1, 2))),
            .appendRejected(AppendRejection(rejected: far, hint: at(1, 2))),
            .heartbeat(commit: .max),
            .installSnapshot(
                InstallSnapshot(metadata: SnapshotMetadata(position: .origin, configuration: .voters(1, 2, 3)))
            ),
            .installSnapshot(InstallSnapshot(metadata: SnapshotMetadata(position: at(1, 3), configuration: noVoters))),
            .preVoteRequest(PreVoteRequest(prospectiveTerm: Term(9), lastEntry: .origin, committed: .origin)),
            .preVoteRequest(PreVoteRequest(prospectiveTerm: Term(2), lastEntry: .origin, committed: at(1, 1))),
            .preVoteReply(PreVoteReply(prospectiveTerm: Term(.max), isGranted: true, committed: .origin)),
            .voteRequest(VoteRequest(lastEntry: at(7, 7), isTransfer: true, committed: .origin)),
            .voteReply(VoteReply(isGranted: true, committed: at(5, 5))),
            .quiesce(Quiesce(lastEntry: .origin)),
            .readReply(ReadReply(id: ReadID(incarnation: 0, sequence: 0), index: far)),
        ]
    }()

    @Test(arguments: BadInputTests.impossible)
    func impossibleFields(message: Message) {
        var replica = leader()
        let before = replica.core.status
        replica.core.step(envelope(message))
        expectEqual(replica.core.status, before)
        expectEqual(replica.core.rejections[.impossibleFields], 1)
        expectEmpty(replica.takeSent())
    }

    @Test(arguments: [UInt64.max, 1 << 63, (1 << 62) + 1] as [UInt64])
    func termsBeyondEveryElection(term: UInt64) {
        var replica = leader()
        replica.core.step(envelope(.heartbeat(), term: term))
        expectEqual(replica.core.term, Term(1))
        expectEqual(replica.core.rejections[.impossibleFields], 1)
    }

    @Test func responsesFromANonMember() {
        var replica = leader()
        let before = replica.core.status
        for message in [
            Message.appended(AppendAcknowledgement(match: LogIndex(1))),
            .heartbeatReply(HeartbeatReply(readRound: .none)),
            .readRequest(ReadRequest(id: ReadID(incarnation: 1, sequence: 1))),
        ] {
            replica.core.step(envelope(message, from: 77))
        }
        expectEqual(replica.core.status, before)
        expectEqual(replica.core.rejections[.notAMember], 3)
    }

    @Test func votesFromNonVotersElectNoLeader() {
        var candidate = Replica(1)
        candidate.core.campaign()
        candidate.receive(.granted(preVote: 1), from: 77, term: 0)
        candidate.receive(.granted(preVote: 1), from: 78, term: 0)
        expectEqual(candidate.core.role, .preCandidate)
        expectEqual(candidate.core.rejections[.notAMember], 2)
    }

    @Test func aSecondLeaderOfOneTermIsNotFollowed() {
        var replica = leader()
        replica.core.step(envelope(.append(after: .origin, [entry(1, 1)])))
        expectEqual(replica.core.role, .leader)
        var follower = Replica(2)
        follower.receive(.heartbeat(), from: 1, term: 1)
        follower.receive(.append(after: .origin, [entry(1, 1)]), from: 3, term: 1)
        expectEqual(follower.core.leader, NodeID(1))
        expectEqual(follower.core.status.last, .origin)
        expectEqual(replica.core.rejections[.secondLeader] + follower.core.rejections[.secondLeader], 2)
    }

    @Test func anAcknowledgementPastTheLogsEndOrOfANonexistentRound() {
        var replica = leader()
        replica.core.step(envelope(.appended(AppendAcknowledgement(match: LogIndex(5)))))
        replica.core.step(envelope(.heartbeatReply(HeartbeatReply(readRound: ReadRound(5)))))
        expectEqual(replica.core.status.committed, LogIndex(1))
        expectEqual(replica.core.rejections[.impossibleFields], 2)
    }

    @Test func entriesThatContradictTheCompactedPrefix() {
        var state = restored([1, 1, 3, 3, 3], term: 7, commit: 5, applied: 5)
        state.log = TermHistory(base: at(3, 5))
        var replica = Replica(1, restoring: state)
        for term in [1, 4] as [UInt64] {
            let entries = (3...6).map { entry(term, $0) }
            replica.core.step(envelope(.append(after: at(1, 2), entries), term: 7))
        }
        expectEqual(replica.core.status.last, at(3, 5))
        expectEqual(replica.core.rejections[.contradictsCommitted], 2)
    }

    @Test func aHeartbeatThatAssumesMissingEntriesGetsAResponseButIsNotTrusted() {
        var follower = Replica(2)
        follower.receive(.heartbeat(commit: 9), from: 1, term: 1)
        expectEqual(follower.core.status.committed, .zero)
        expectEqual(follower.core.rejections[.contradictsCommitted], 1)
    }

    @Test func messagesThatAreYearsLate() {
        var replica = Replica(1, restoring: restored([1, 4], term: 9, commit: 1))
        let before = replica.core.status
        for message in [
            Message.append(after: .origin, [entry(1, 1)]), .heartbeat(commit: 1),
            .appended(AppendAcknowledgement(match: LogIndex(1))), .campaignNow(CampaignNow()),
            .voteReply(VoteReply(isGranted: true, committed: .origin)),
            .voteRequest(VoteRequest(lastEntry: at(2, 9), isTransfer: true, committed: .origin)),
        ] {
            replica.core.step(envelope(message, term: 2))
        }
        expectEqual(replica.core.status, before)
        expectEqual(replica.core.rejections[.staleTerm], 6)
        let responses = Set(replica.takeSent().map(\.term))
        expectEqual(responses, [Term(9)], "leaders and candidates of old terms learn the term")
    }

    @Test func optionsThatCannotWorkNameTheFieldAndTheRule() {
        var options = RaftOptions()
        options.electionTicks = options.heartbeatTicks
        let problem = expectThrows(RaftOptions.Invalid.self) { try options.validate() }
        expectEqual(problem?.description, "electionTicks must be greater than heartbeatTicks")
        options = RaftOptions()
        options.maxApplyBytes = 0
        expectThrows(RaftOptions.Invalid(field: "maxApplyBytes", rule: "must be at least 1")) {
            try options.validate()
        }
    }

    @Test func aReplicaDoesNotStartFromInconsistentState() {
        expectThrows(RestoredState.Inconsistency.termBehindLog) { try restored([1, 5], term: 4).validate() }
        expectThrows(RestoredState.Inconsistency.commitBehindLog) { try restored([1], commit: 2).validate() }
        expectThrows(RestoredState.Inconsistency.appliedBehindLog) { try restored([1], applied: 2).validate() }
    }
}

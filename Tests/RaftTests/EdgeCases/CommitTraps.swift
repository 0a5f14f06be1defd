import Raft
import TestAssertions
import Testing

/// Traps of commitment and of the log. Each is a mistake that real implementations have made.
@Suite struct CommitTraps {
    @Test func anEntryOfAnEarlierTermIsNeverCommittedByCountingCopies() {
        var leader = Replica(1, restoring: restored([1, 2], term: 2))
        leader.lead(votes: [2])
        // Both others store the old entry at 2, but not yet this leader's own at 3.
        for follower in [2, 3] as [UInt64] {
            leader.receive(.appended(AppendAcknowledgement(match: LogIndex(2))), from: follower, term: 3)
        }
        expectEqual(leader.core.status.committed, LogIndex(0))
        leader.receive(.appended(AppendAcknowledgement(match: LogIndex(3))), from: 2, term: 3)
        expectEqual(leader.core.status.committed, LogIndex(3), "its own entry commits, and the old ones with it")
    }

    @Test func aNewLeaderWritesAnEntryOfItsOwnAndReadsWaitUntilItCommits() throws {
        var leader = Replica(1, restoring: restored([1], term: 1, commit: 1, applied: 1))
        leader.lead(votes: [2])
        expectEqual(leader.core.status.last, at(2, 2))
        try leader.core.requestRead(ReadToken(1))
        let early = leader.takeSent().filter {
            if case .heartbeat(let beat) = $0.message { beat.readRound != .none } else { false }
        }
        expectEmpty(early, "no round begins before the leader knows the commit index")
        leader.acknowledge(2)
        leader.receive(.heartbeatReply(HeartbeatReply(readRound: ReadRound(1))), from: 2, term: 2)
        leader.settle()
        expectEqual(leader.reads, [.ready(ReadToken(1), index: LogIndex(2))])
    }

    @Test func entriesStayInMemoryForAMemberThatLacksThemAndForNoOther() throws {
        var options = RaftOptions.test
        options.spreadEntryBytes = 0
        var leader = Replica(1, options: options)
        leader.lead(votes: [2])
        let command = [UInt8](repeating: 1, count: 100)
        let size = EntryPayload.command(command).sizeBytes
        for count in 1...3 {
            _ = try leader.core.propose(command)
            leader.sync()
            leader.acknowledge(2)
            leader.settle()
            expectEqual(leader.core.appliedIndex, leader.core.status.last.index)
            expectEqual(leader.core.cachedBytes, count * size)
        }
        leader.acknowledge(3)
        _ = try leader.core.propose(command)
        leader.sync()
        expectEqual(leader.core.cachedBytes, size)
    }

    @Test func aVoteIsNotSentBeforeItIsDurable() {
        var voter = Replica(2)
        voter.receive(
            .voteRequest(VoteRequest(lastEntry: .origin, isTransfer: false, committed: .origin)),
            from: 1,
            term: 1
        )
        expectEmpty(voter.takeSent())
        expectEqual(voter.writes.map(\.hardState), [HardState(term: Term(1), vote: NodeID(1), commit: .zero)])
        voter.sync()
        expectEqual(voter.sent.map(\.message), [.voteReply(VoteReply(isGranted: true, committed: .origin))])
    }

    @Test func aTermIsWrittenNoLaterThanItsEntries() {
        var follower = Replica(2)
        follower.receive(.append(after: .origin, [entry(3, 1)]), from: 1, term: 3)
        follower.take()
        expectEqual(follower.writes.count, 1)
        expectEqual(follower.writes.first?.hardState.term, Term(3))
        expectEqual(follower.writes.first?.entries, [entry(3, 1)])
        expectEmpty(follower.sent, "the acknowledgement waits")
    }

    @Test func aCandidateRequestsVotesOnlyOnceItsOwnIsDurable() {
        var candidate = Replica(1)
        candidate.core.campaign()
        candidate.receive(.granted(preVote: 1), from: 2, term: 0)
        let early = candidate.takeSent().filter { if case .voteRequest = $0.message { true } else { false } }
        expectEmpty(early)
        candidate.sync()
        expectEqual(candidate.sent.count, 2)
    }

    @Test func aLateAppendThatEndsBeforeTheLogDoesTruncatesNothing() {
        var follower = Replica(2)
        follower.receive(.append(after: .origin, [entry(1, 1), entry(1, 2), entry(1, 3)]), from: 1, term: 1)
        follower.receive(.append(after: .origin, [entry(1, 1)]), from: 1, term: 1)
        expectEqual(follower.core.status.last, at(1, 3))
        follower.receive(.append(after: at(1, 1), [entry(2, 2)]), from: 3, term: 2)
        expectEqual(follower.core.status.last, at(2, 2), "a conflict does")
    }

    @Test func noMessageReplacesAnEntryAtOrBelowTheCommitIndex() {
        var follower = Replica(2)
        follower.receive(.append(after: .origin, [entry(1, 1), entry(1, 2)], commit: 2), from: 1, term: 1)
        follower.receive(.append(after: at(1, 1), [entry(2, 2)]), from: 3, term: 2)
        expectEqual(follower.core.status.last, at(1, 2))
        expectEqual(follower.core.rejections[.contradictsCommitted], 1)
    }

    @Test func aHeartbeatsCommitIndexDoesNotExceedTheFollowersAcknowledgedIndex() {
        var leader = Replica(1)
        leader.lead(votes: [2])
        leader.acknowledge(2)
        expectEqual(leader.core.status.committed, LogIndex(1))
        leader.sent.removeAll()
        leader.tick()
        let commits = leader.takeSent().compactMap { envelope -> (to: NodeID, index: LogIndex)? in
            guard case .heartbeat(let heartbeat) = envelope.message else { return nil }
            return (envelope.to, heartbeat.commit)
        }
        expectEqual(commits.map(\.to), [NodeID(2), NodeID(3)])
        expectEqual(commits.map(\.index), [LogIndex(1), LogIndex(0)])
    }

    @Test func aWriteThatEndsLateDoesNotVouchForEntriesThatHaveBeenReplaced() {
        var follower = Replica(2)
        follower.receive(.append(after: .origin, [entry(1, 1), entry(1, 2), entry(1, 3)]), from: 1, term: 1)
        follower.take()
        follower.receive(.append(after: at(1, 1), [entry(2, 2), entry(2, 3)]), from: 3, term: 2)
        follower.take()
        let first = follower.writes[0].id
        let second = follower.writes[1].id
        follower.core.persisted(through: first)
        expectEqual(follower.core.durableIndex, LogIndex(1), "only the common prefix of both writes")
        let late = follower.takeSent()
        expectEqual(late.map(\.term), [Term(1)], "the acknowledgement of the first term, for the first leader alone")
        follower.core.persisted(through: second)
        expectEqual(follower.core.durableIndex, LogIndex(3))
        expectEqual(follower.takeSent().map(\.message), [.appended(AppendAcknowledgement(match: LogIndex(3)))])
    }

    @Test func completionsOutOfOrderAndDoubledStrandNothing() {
        var follower = Replica(2)
        follower.receive(.append(after: .origin, [entry(1, 1)]), from: 1, term: 1)
        follower.take()
        follower.receive(.append(after: at(1, 1), [entry(1, 2)]), from: 1, term: 1)
        follower.take()
        let first = follower.writes[0].id
        let second = follower.writes[1].id
        follower.core.persisted(through: second)
        follower.core.persisted(through: first)
        follower.core.persisted(through: second)
        expectEqual(follower.core.durableIndex, LogIndex(2))
        expectEqual(follower.takeSent().count, 2, "each append is acknowledged, once")
    }

    @Test func aWindowWhoseMessagesWereAllLostStillMakesProgress() throws {
        var options = RaftOptions.test
        options.maxInflightMessages = 2
        options.maxMessageEntries = 1
        var leader = Replica(1, options: options)
        leader.lead(votes: [2])
        leader.acknowledge(2)
        _ = try leader.core.propose([[1], [2], [3], [4]])
        _ = leader.takeSent()  // Lost, all of them.
        leader.receive(.heartbeatReply(HeartbeatReply(readRound: .none)), from: 2, term: 1)
        let probe = try require(leader.takeSent().last { $0.to == NodeID(2) })
        expectEqual(
            probe.message,
            .append(after: at(1, 3), commit: 1),
            "beside the full window, to probe for missing entries"
        )
        let rejection = AppendRejection(rejected: LogIndex(3), hint: at(1, 1))
        leader.receive(.appendRejected(rejection), from: 2, term: 1)
        guard case .append(let again)? = leader.takeSent().last(where: { $0.to == NodeID(2) })?.message else {
            Issue.record("the follower must be sent its missing entries")
            return
        }
        expectEqual(again.previous, at(1, 1))
        expectEqual(again.entries.map(\.index), [LogIndex(2)])
    }

    @Test func theCapOnUncommittedBytesOutlivesAChangeOfTerm() {
        var options = RaftOptions.test
        options.maxUncommittedBytes = 100 + EntryPayload.overheadBytes
        var leader = Replica(1, options: options)
        leader.lead(votes: [2])
        _ = try? leader.core.propose([[UInt8](repeating: 0, count: 90)])
        expectThrows(RaftCore.ProposalRefusal.overloaded(uncommittedBytes: 90 + EntryPayload.overheadBytes)) {
            try leader.core.propose([[UInt8](repeating: 0, count: 20)])
        }
        leader.sync()
        leader.receive(.staleTerm(StaleTermNotice()), from: 2, term: 5)
        leader.lead(votes: [2])
        expectThrows(RaftCore.ProposalRefusal.overloaded(uncommittedBytes: 90 + EntryPayload.overheadBytes)) {
            try leader.core.propose([[UInt8](repeating: 0, count: 20)])
        }
        leader.acknowledge(2)
        expectNoThrow { try leader.core.propose([[UInt8](repeating: 0, count: 20)]) }
    }

    @Test func uncommittedEntriesFoundAtRestartCountAgainstTheCap() {
        var options = RaftOptions.test
        options.maxUncommittedBytes = 100 + EntryPayload.overheadBytes
        var leader = Replica(1, options: options, restoring: restored([1, 1], uncommittedBytes: 95))
        leader.lead(votes: [2])
        expectThrows(RaftCore.ProposalRefusal.overloaded(uncommittedBytes: 95)) {
            try leader.core.propose([[UInt8](repeating: 0, count: 10)])
        }
        leader.acknowledge(2)
        expectEqual(leader.core.uncommittedBytes, 0)
    }
}

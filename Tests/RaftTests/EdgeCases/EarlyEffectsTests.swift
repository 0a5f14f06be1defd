import Raft
import TestAssertions
import Testing

/// Effects that a runtime takes ahead of the others.
@Suite struct EarlyEffectsTests {
    /// A leader of three, whose first entry is applied.
    private static var leader: Replica {
        var leader = Replica(1)
        leader.lead(votes: [2])
        leader.acknowledge(2)
        leader.settle()
        return leader
    }

    @Test func aLeadersEntriesLeaveOnceAheadOfTheirWriteAndDoNotCountAsStoredHere() throws {
        var leader = Self.leader
        _ = leader.takeSent()
        _ = try leader.core.propose([1])
        let early = leader.core.takeMessages()
        expect(early.contains { $0.to == NodeID(2) }, "\(early)")
        leader.receive(.appended(AppendAcknowledgement(match: LogIndex(2))), from: 2, term: 1)
        expectEqual(leader.core.committedIndex, LogIndex(1))
        let effects = leader.core.takeEffects()
        expectEmpty(effects.messages)
        let write = try require(effects.persist)
        expectEqual(write.entries.map(\.index), [LogIndex(2)])
        leader.core.persisted(through: write.id)
        expectEqual(leader.core.committedIndex, LogIndex(2))
    }

    @Test func messagesDoNotOvertakeTheNoticeThatAReplicaLeadsNoLonger() throws {
        var leader = Self.leader
        leader.receive(.heartbeat(), from: 3, term: 2)
        try leader.core.requestRead(ReadToken(1))
        let early = leader.core.takeMessages()
        expectEmpty(early)
        let late = leader.takeSent()
        expect(late.contains { if case .readRequest = $0.message { true } else { false } }, "\(late)")
    }

    @Test func committedEntriesAreHandedOutOnceAndTheNextOnesWhenTheyAreApplied() throws {
        var leader = Self.leader
        _ = try leader.core.propose([1])
        leader.sync()
        let none = leader.core.takeCommitted()
        expectNil(none, "no other replica has the entry")
        leader.receive(.appended(AppendAcknowledgement(match: LogIndex(2))), from: 2, term: 1)
        let batch = leader.core.takeCommitted()
        expectEqual(batch?.first, LogIndex(2))
        expectEqual(batch?.last, LogIndex(2))
        let again = leader.core.takeCommitted()
        expectNil(again)
        leader.take()
        expectNil(leader.committed)
        leader.core.applied(through: LogIndex(2))
        expectEqual(leader.core.appliedIndex, LogIndex(2))
    }

    @Test func aLeadersReadsAreHandedOutOnceAndDoNotOvertakeTheNoticeThatItLeadsNoLonger() throws {
        var leader = Self.leader
        try leader.core.requestRead(ReadToken(1))
        leader.settle()
        leader.receive(.heartbeatReply(HeartbeatReply(readRound: ReadRound(1))), from: 2, term: 1)
        let early = leader.core.takeReadsOfLeader()
        expectEqual(early, [.ready(ReadToken(1), index: LogIndex(1))])
        leader.take()
        expectEmpty(leader.reads)
        try leader.core.requestRead(ReadToken(2))
        leader.settle()
        leader.receive(.heartbeatReply(HeartbeatReply(readRound: ReadRound(2))), from: 2, term: 1)
        leader.receive(.heartbeat(), from: 3, term: 2)
        let late = leader.core.takeReadsOfLeader()
        expectEmpty(late)
        leader.notices.removeAll()
        leader.take()
        expectEqual(leader.reads, [.ready(ReadToken(2), index: LogIndex(1))])
        expectContains(leader.notices, .steppedDown(Term(1), .laterTerm))
    }
}

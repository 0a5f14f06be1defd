import Raft
import Testing

/// A request that carries its sender's term replaces a heartbeat round: the sender has not voted in a later term.
@Suite("Leadership confirmed by a request")
struct ConfirmedByRequestTests {
    private static func leader(of configuration: Configuration = .voters(1, 2, 3), votes: [UInt64] = [2]) -> Replica {
        var replica = Replica(1, configuration)
        replica.lead(votes: votes)
        return replica
    }

    @Test("Leader and sender must be a quorum, and the sender a voter")
    func needsQuorum() {
        var ofThree = Self.leader()
        ofThree.acknowledge(2)
        let term = ofThree.core.term
        #expect(ofThree.core.isConfirmed(by: NodeID(2), in: term))
        #expect(ofThree.core.isConfirmed(by: NodeID(3), in: term))
        #expect(!ofThree.core.isConfirmed(by: NodeID(4), in: term), "a stranger's word counts for nothing")
        #expect(!ofThree.core.isConfirmed(by: NodeID(1), in: term), "nor does its own, twice")
        var ofFive = Self.leader(of: .voters(1, 2, 3, 4, 5), votes: [2, 3])
        ofFive.acknowledge(2, 3)
        #expect(!ofFive.core.isConfirmed(by: NodeID(2), in: ofFive.core.term))
    }

    @Test("The sender must be in the leader's term: an earlier term does not rule out a later leader")
    func needsTerm() {
        var leader = Self.leader()
        leader.acknowledge(2)
        let term = leader.core.term
        #expect(!leader.core.isConfirmed(by: NodeID(2), in: Term(term.rawValue - 1)))
        #expect(!leader.core.isConfirmed(by: NodeID(2), in: Term(term.rawValue + 1)))
        leader.receive(.heartbeat(), from: 3, term: term.rawValue + 1)
        #expect(!leader.core.isConfirmed(by: NodeID(2), in: term), "it leads no longer")
    }

    @Test("A leader that does not know the commit index yet is not confirmed")
    func needsCommittedEntry() {
        var leader = Self.leader()
        #expect(!leader.core.isConfirmed(by: NodeID(2), in: leader.core.term))
        leader.acknowledge(2)
        #expect(leader.core.isConfirmed(by: NodeID(2), in: leader.core.term))
    }
}

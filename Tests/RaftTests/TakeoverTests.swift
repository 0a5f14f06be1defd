import TestAssertions
import Testing

@testable import Raft

/// A takeover after the loss of a majority, on cores that exchange messages directly.
@Suite struct TakeoverTests {
    private let term = Term(5).nextEra
    private let alone = Configuration(voters: [NodeID(1)])

    private func core(_ id: UInt64, voters: [UInt64]) -> RaftCore {
        let state = RestoredState(initial: Configuration(voters: voters.map(NodeID.init)))
        return RaftCore(id: NodeID(id), partition: PartitionID(1), options: RaftOptions(), restoring: state, seed: id)
    }

    /// Runs the cores for several election timeouts, with disks and state machines that take no time.
    private func run(_ cores: inout [RaftCore]) {
        for _ in 0..<10 * RaftOptions().electionTicks {
            for index in cores.indices {
                cores[index].tick()
                let effects = cores[index].takeEffects()
                if let write = effects.persist { cores[index].persisted(through: write.id) }
                if let batch = effects.committed { cores[index].applied(through: batch.last) }
                for envelope in effects.messages {
                    if let receiver = cores.firstIndex(where: { $0.id == envelope.to }) {
                        cores[receiver].step(envelope)
                    }
                }
            }
        }
    }

    @Test func theSuccessorLeadsAlone() {
        var cores = [core(1, voters: [1, 2, 3])]
        let steps = [cores[0].castVote(in: term, for: NodeID(1)), cores[0].takeOver(in: term, as: alone)]
        expectEqual(steps, [true, true])
        run(&cores)
        expectEqual(cores[0].role, .leader)
        expectEqual(cores[0].term, term.next)
        expectEqual(cores[0].configuration, alone)
    }

    @Test func replicasThatHaveVotedElectNoLeaderEvenIfTheyAreAQuorum() {
        var cores = [core(2, voters: [1, 2, 3]), core(3, voters: [1, 2, 3])]
        for index in cores.indices { _ = cores[index].castVote(in: term, for: NodeID(1)) }
        run(&cores)
        expectAll(cores) { $0.role == .follower && $0.term == term && $0.isDurable }
    }

    @Test func aReplicaVotesForOneSuccessorInEachEra() {
        var core = core(2, voters: [1, 2, 3])
        let votes = [(term, 1), (term, 1), (term, 2), (term.nextEra, 2), (term, 1)].map {
            core.castVote(in: $0, for: NodeID(UInt64($1)))
        }
        expectEqual(votes, [true, true, false, true, false])
    }

    @Test func aLateOrderToTakeOverDoesNothing() {
        var core = core(1, voters: [1, 2, 3])
        _ = core.castVote(in: term, for: NodeID(1))
        _ = core.castVote(in: term.nextEra, for: NodeID(2))
        let results = [core.takeOver(in: term, as: alone), core.takeOver(in: term.nextEra, as: alone)]
        expectEqual(results, [false, false])
        expectEqual(core.status.last, .origin)
    }
}

import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// The choice of the best survivor, the records after a recovery, and the encodings.
@Suite struct RecoveryPlanTests {
    private let meta = StoreLoop.metaPartition

    private func position(_ term: UInt64, _ index: UInt64) -> LogPosition {
        LogPosition(term: Term(term), index: LogIndex(index))
    }

    private func replica(
        _ id: NodeID,
        committed: LogPosition,
        termEnds: [LogPosition] = [],
        _ configuration: Configuration = Configuration(voters: (1...5).map(NodeID.init))
    ) -> ReplicaSurvey {
        ReplicaSurvey(
            partition: meta,
            id: id,
            term: Term(9),
            isLeader: false,
            committed: committed,
            termEnds: termEnds,
            configurations: [configuration],
            lastWrite: Timestamp(7)
        )
    }

    private var topology: Topology {
        Topology(
            founders: (1...3).map { (NodeID($0), "") },
            partitions: [meta],
            cluster: ClusterRecord(revision: 4, level: Topology.level)
        )
    }

    @Test func theLongestLogOfTheLatestTermTakesOver() throws {
        let short = replica(NodeID(1), committed: position(2, 8))
        let long = replica(NodeID(2), committed: position(1, 3), termEnds: [position(1, 5), position(2, 10)])
        let takeover = try require(Takeover(among: [short, long]))
        expectEqual(takeover.successor, long)
        expectEqual(takeover.report.undecidedEntries, 2)
        expectEqual("\(takeover.configuration)", "voters 2 learners 1 retired 3,4,5")
    }

    @Test func aLaterTermDoesNotOutweighACommittedEntry() {
        let applied = replica(NodeID(1), committed: position(2, 4))
        let deposed = replica(NodeID(2), committed: position(1, 3), termEnds: [position(3, 6)])
        expectEqual(Takeover(among: [applied, deposed])?.successor, applied)
    }

    @Test func emptyReplicasCannotTakeOver() {
        expectNil(Takeover(among: [replica(NodeID(1), committed: .origin)]))
    }

    @Test func numbersAndGenerationsThatOnlyAGroupKnowsAreNotGivenAgain() throws {
        let retired = [NodeID(2), NodeID(3), NodeID(node: NodeID(5), generation: 2)]
        let group = Configuration(
            voters: [NodeID(1)],
            outgoingVoters: [],
            learners: [],
            demotedVoters: [],
            retired: retired
        )
        let leader = replica(NodeID(1), committed: position(1, 1), group)
        var recovered = topology.recovered(from: [NodeID(2), NodeID(3)], leaders: [leader])
        expectEqual(recovered.nodes.map(\.state), [.up, .gone, .gone, .gone, .gone])
        expectEqual(recovered.groups[0].generation, 2)
        expectEqual(recovered.groups[0].wantedVoters, [NodeID(1)])
        try expectEqual(recovered.apply(.join(NodeLocation(address: "a:1"), ticket: 1), heard: []), NodeID(6))
    }

    @Test func aLastSurvivorThatWasLeavingKeepsItsVote() {
        var leaving = topology
        leaving.groups[0].setGoal(.absent, of: NodeID(1))
        let leader = replica(NodeID(1), committed: position(1, 1), Configuration(voters: [NodeID(1)]))
        let recovered = leaving.recovered(from: [NodeID(2), NodeID(3)], leaders: [leader])
        expectEqual(recovered.groups[0].wantedVoters, [NodeID(1)])
    }

    @Test func stepsAndSurveysSurviveEncodingAndCutOnesAreRejected() throws {
        let declaration = RecoveryDeclaration(code: 0xAB, lost: [NodeID(2)], revision: 4, floor: Timestamp(9))
        let replicas = [replica(NodeID(1), committed: position(1, 3), termEnds: [position(2, 4)])]
        let takeovers = [try require(Takeover(among: replicas))]
        let steps: [RecoveryStep] = [
            .survey(lost: [NodeID(2)]), .declare(declaration), .vote(takeovers), .takeOver(takeovers),
            .record(topology),
        ]
        for step in steps {
            try expectEqual(NodeRequest(encoded: NodeRequest.recovery(step).encoded), .recovery(step))
            for count in step.encoded.indices { expectNil((try? RecoveryStep(encoded: step.encoded[..<count]))) }
        }
        let survey = NodeSurvey(
            node: NodeID(1),
            revision: 4,
            declaration: declaration,
            heard: [NodeID(3)],
            time: Timestamp(5),
            clock: 6,
            replicas: replicas
        )
        try expectEqual(NodeSurvey(encoded: survey.encoded), survey)
        expectEqual(RecoveryDeclaration.text(of: declaration.code), "000000ab")
    }
}

import ArgumentParser
import TestAssertions
import Testing

@testable import GalactlBackup
@testable import GalactlCommands

@Suite struct PartitionMoveTests {
    /// Moves partition 2 from node 1 to node 4, against a node that always reports the given voters and no moves.
    private func move(reportedVoters: String) async throws {
        let view = """
            {"cluster": "c", "answeredBy": "1", "level": 8, "nodes": [], "underWay": [], "partitions": [
                {"id": "2", "replicas": \(reportedVoters), "term": "1", "committedIndex": "1", "appliedIndex": "1"}
            ]}
            """
        let node = try ScriptedNode { $0.hasPrefix("GET") ? (200, view) : (204, "") }
        defer { node.end() }
        let arguments = "partition move 2 --from 1 --to 4 --endpoint \(node.endpoint) --token t".split(separator: " ")
        let command = try require(try Galactl.parseAsRoot(arguments.map(String.init)) as? PartitionCommands.Move)
        try await command.run()
    }

    @Test func aMoveSucceedsIfRebalancingHasGivenItsSourceANewReplica() async {
        await expectNoThrow { try await move(reportedVoters: #"["1", "2", "4"]"#) }
    }

    @Test func aMoveFailsIfItsTargetGetsNoVote() async {
        let failure = await expectThrows(Failure.self) { try await move(reportedVoters: #"["1", "2", "3"]"#) }
        expectEqual(failure?.description.contains("is not moving to node 4"), true)
    }
}

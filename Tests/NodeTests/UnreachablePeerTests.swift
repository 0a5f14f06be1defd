import Raft
import Testing

@testable import GalaNode

@Suite(.serialized) struct UnreachablePeerTests {
    @Test func aPeerThatIsHeardButCannotBeReachedIsReported() async throws {
        let one = NodeID(1)
        let two = NodeID(2)
        let cluster = try TestCluster(2)
        let first = try await cluster.start(one)
        // Unlike `start`, this does not give the first node the second one's address.
        let second = try await Node.start(try cluster.configuration(of: two), logger: quiet) { code in
            Issue.record("a store has failed: \(code)")
        }
        func unreachable(from node: Node) async -> [NodeID]? {
            await node.unreachablePeers(within: .seconds(10))?.map(\.id)
        }
        try await eventually("node 2 is heard and reported", within: .seconds(300)) {
            await unreachable(from: first) == [two] && first.metrics.messagesReceived > 0
        }
        first.setAddress(second.address, of: two)
        try await eventually("both nodes reach each other", within: .seconds(300)) {
            let found = [await unreachable(from: first), await unreachable(from: second)]
            return found == [[], []] && second.metrics.messagesReceived > 0
        }
        await second.stop()
        await cluster.stopAll()
    }
}

import GalaClient
import TestAssertions
import Testing

@testable import GalactlCommands

@Suite(.timeLimit(.minutes(1))) struct BackupClientTests {
    @Test(arguments: ["restoring", "migrating"]) func aClosedNodeFailsARequestOnlyIfNoOtherServes(
        code: String
    ) async throws {
        let problem = #"{"type": "urn:gala:problem:\#(code)", "code": "\#(code)", "title": "Closed."}"#
        let closed = try ScriptedNode { _ in (503, problem) }
        let open = try ScriptedNode { _ in (200, "{}") }
        defer { for node in [closed, open] { node.end() } }
        func connect(to nodes: ScriptedNode...) -> ClusterConnection {
            ClusterConnection(endpoints: nodes.map(\.endpoint), token: "token", credentials: nil, timeoutSeconds: 10)
        }

        let both = connect(to: closed, open)
        await expectNoThrow { try await BackupClient(both).checkAccess() }
        await both.close()
        expectEqual([closed.received.count, open.received.count], [1, 1])

        let one = connect(to: closed)
        await expectThrows(Failure.self) { try await BackupClient(one).checkAccess() }
        await one.close()
        expectEqual(closed.received.count, 2, "the request is not repeated")
    }
}

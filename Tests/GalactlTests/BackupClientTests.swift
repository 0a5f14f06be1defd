import GalaClient
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import GalactlCommands

@Suite(.timeLimit(.minutes(1))) struct BackupClientTests {
    @Test(arguments: ["restoring", "migrating"]) func aClosedNodeFailsARequestOnlyIfNoOtherServes(
        code: String
    ) async throws {
        let problem = #"{"type": "urn:gala:problem:\#(code)", "code": "\#(code)", "title": "Closed."}"#
        let closed = try ScriptedNode { _ in (503, problem) }
        let wasBusy = NIOLockedValueBox(false)
        let open = try ScriptedNode { _ in
            wasBusy.withLockedValue { wasBusy in
                defer { wasBusy = true }
                return wasBusy ? (200, "{}") : (503, #"{"code": "no-leader", "title": "No leader."}"#)
            }
        }
        defer { for node in [closed, open] { node.end() } }
        func connect(to nodes: ScriptedNode...) -> ClusterConnection {
            ClusterConnection(endpoints: nodes.map(\.endpoint), token: "token", credentials: nil, timeoutSeconds: 10)
        }

        let both = connect(to: closed, open)
        await expectNoThrow { try await BackupClient(both).checkAccess() }
        await both.close()
        expectEqual(open.received.count, 2)

        let before = closed.received.count
        let one = connect(to: closed)
        await expectThrows(Failure.self) { try await BackupClient(one).checkAccess() }
        await one.close()
        expectEqual(closed.received.count, before + 1, "the request is not repeated")
    }
}

import ArgumentParser
import Synchronization
import TestAssertions
import Testing

@testable import GalactlBackup
@testable import GalactlCommands

@Suite struct UpgradeTests {
    private func view(_ level: Int, _ known: [Int?], _ upgrade: ClusterView.Upgrade?) -> ClusterView {
        let nodes = known.enumerated().map { place, level in
            ClusterView.Node(id: "\(place + 1)", address: "a:\(place)", state: "up", level: level)
        }
        var view = ClusterView(cluster: "c", answeredBy: "1", nodes: nodes, partitions: [])
        view.level = level
        view.upgrade = upgrade
        return view
    }

    @Test func theStatusShowsTheRemainingSteps() {
        let waiting = view(1, [2, 1], .init(level: 2, underWay: false, obstacles: ["node 2 is old: change it"]))
        expectEqual(
            UpgradeState(waiting).text,
            """
            the cluster is at feature level 1

            NODE  ADDRESS  STATE  KNOWS LEVEL
            1     a:0      up     2
            2     a:1      up     1

            level 2 is blocked by:
              node 2 is old: change it

            """
        )
        let ready = view(1, [2, 2], .init(level: 2, underWay: false, obstacles: []))
        expectSuffix(UpgradeState(ready).text, "level 2 is available: galactl upgrade finalize\n")
        expectEqual(ready.upgradeLine, "feature level 1; level 2 is available: galactl upgrade status")
        expectNil(view(2, [2, 2], nil).upgradeLine)
    }

    @Test func theStatusShowsWhatAMigrationWaitsFor() {
        var waiting = view(5, [8, 8], .init(level: 8, underWay: false, obstacles: []))
        waiting.migration = "run `galactl upgrade finalize`"
        expect(waiting.awaitsMigration)
        expectSuffix(UpgradeState(waiting).text, "migration: run `galactl upgrade finalize`\n")
        expectEqual(waiting.upgradeLine, "migration: run `galactl upgrade finalize`")
    }

    private static let ready =
        #"{"cluster":"c","answeredBy":"2","nodes":[],"partitions":[],"level":1,"#
        + #""upgrade":{"level":2,"underWay":false,"obstacles":[]}}"#

    /// Runs `galactl upgrade finalize` against nodes.
    private func finalize(_ nodes: ScriptedNode...) async throws {
        let endpoints = nodes.map(\.endpoint).joined(separator: ",")
        let arguments = ["upgrade", "finalize", "--yes", "--endpoint", endpoints, "--token", "t"]
        let command = try require(try Galactl.parseAsRoot(arguments) as? UpgradeCommands.Finalize)
        defer { for node in nodes { node.end() } }
        try await command.run()
    }

    @Test func aRepeatedCommandWaitsForTheMigration() async throws {
        let raised = #"{"cluster":"c","answeredBy":"1","nodes":[],"partitions":[],"level":8}"#
        let polls = Mutex(0)
        let node = try ScriptedNode { request in
            guard request.hasPrefix("GET /readyz") else {
                return request == "GET /v1/cluster" ? (200, raised) : (404, "{}")
            }
            let count = polls.withLock { count in
                count += 1
                return count
            }
            return count < 3 ? (503, "[-] migrating: \(count) of 25 steps are complete\n") : (200, "ready\n")
        }
        try await finalize(node)
        expectEqual(polls.withLock { $0 }, 3)
    }

    @Test func aRejectionIsReportedImmediately() async throws {
        let refusal =
            #"{"type":"urn:gala:problem:refused","code":"refused","title":"No.","detail":"node 3 is down: start it"}"#
        let node = try ScriptedNode { $0.hasPrefix("GET") ? (200, Self.ready) : (409, refusal) }
        let failure = await expectThrows(Failure.self) { try await finalize(node) }
        expectEqual(failure?.exitCode, 1)
        expectEqual(failure?.description.contains("node 3 is down"), true)
    }
}

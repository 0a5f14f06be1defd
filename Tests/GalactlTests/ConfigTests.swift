import ArgumentParser
import NIOHTTP1
import TestAssertions
import Testing

@testable import GalactlCommands

@Suite(.timeLimit(.minutes(1))) struct ConfigTests {
    private static let held = #"""
        {"name": "effects", "value": "hold", "default": "run", "source": "cluster", "version": 1, "summary": "Effects.",
         "rule": "is run or hold", "comment": "A\u001bcopy"}
        """#
    private static let dead =
        #"{"items": [{"id": "1-2-3-4", "kind": "mail", "status": "dead", "tries": 12}], "nextCursor": null}"#

    /// Runs a command against a node with one setting and one dead job.
    private func request<Value>(_ body: (ClusterConnection) async throws -> Value) async throws -> (Value, [String]) {
        let node = try ScriptedNode { request in
            switch request {
            case "GET /v1/config/effects", "PUT /v1/config/effects": (200, Self.held)
            case "POST /v1/jobs/1-2-3-4/replay": (204, "")
            case _ where request.hasPrefix("GET /v1/jobs?") && request.contains("status=dead"): (200, Self.dead)
            default: (404, #"{"type": "urn:gala:problem:not-found", "code": "not-found", "title": "No."}"#)
            }
        }
        defer { node.end() }
        let cluster = ClusterConnection(endpoints: [node.endpoint], token: "t", timeoutSeconds: 10)
        let value: Value
        do { value = try await body(cluster) } catch {
            await cluster.close()
            throw error
        }
        await cluster.close()
        return (value, node.received)
    }

    @Test func aSettingIsUpdatedAtTheVersionThatWasRead() async throws {
        let command = try ConfigCommands.Change.parse(["effects", "hold", "--comment", "A copy"])
        let (setting, received) = try await request { try await command.set($0) }
        expectEqual(setting.value, "hold")
        expectEqual(received, ["GET /v1/config/effects", "PUT /v1/config/effects"])
    }

    @Test func aValueIsSentInTheTypeOfItsSetting() {
        expectEqual(SettingJSON(typed: "12", like: "run"), "12")
        expectEqual(SettingJSON(typed: "12", like: .integer(1)), .integer(12))
        expectEqual(SettingJSON(typed: "twelve", like: .integer(1)), "twelve")
        expectEqual(SettingJSON(typed: "true", like: .flag(false)), .flag(true))
        expectEqual(
            SettingJSON(typed: #"{"b": [1, 2], "a": "x/y"}"#, like: .object([:])).text,
            #"{"a":"x/y","b":[1,2]}"#
        )
    }

    @Test func pendingOperatorWorkIsReported() async throws {
        let (lines, _) = try await request { await $0.pendingWork().lines }
        expectEqual(lines.count, 2)
        expectEqual(lines.first?.contains(#"A\u{1B}copy"#), true)
        expectEqual(lines.last?.contains("1: galactl jobs list"), true)
        expectEmpty(PendingWork().lines)
    }

    @Test func allDeadJobsAreReplayedTogether() async throws {
        let chosen = try JobCommands.Selection.parse(["--all"])
        let (count, received) = try await request { cluster in
            try await chosen.each(cluster) { _ = try await cluster.request(.POST, "/v1/jobs/\($0)/replay") }
        }
        expectEqual(count, 1)
        expectEqual(received.last, "POST /v1/jobs/1-2-3-4/replay")
        for wrong in [[], ["1-2-3-4", "--all"], ["1-2-3-4", "--kind", "mail"]] {
            expectThrows((any Error).self) { try JobCommands.Selection.parse(wrong) }
        }
    }
}

import ArgumentParser
import TestAssertions
import Testing

@testable import GalactlCommands

@Suite(.timeLimit(.minutes(1))) struct RemainingKeyOptionsTests {
    @Test(arguments: [false, true])
    func onlyTheUsersOwnKeysAreNamedAndRevokedOnRequest(revokes: Bool) async throws {
        let items = [
            #""id": "11", "name": "deploy", "createdBy": "7""#,
            #""id": "13", "name": "crm", "createdBy": "7", "organizationId": "5""#,
        ].map { #"{\#($0), "scopes": [], "createdAt": "x"}"# }.joined(separator: ",")
        let node = try ScriptedNode { $0.hasPrefix("GET") ? (200, #"{"items": [\#(items)]}"#) : (204, "") }
        defer { node.end() }
        let cluster = ClusterConnection(endpoints: [node.endpoint], token: "t", timeoutSeconds: 10)
        var said = ""
        let options = try RemainingKeyOptions.parse(revokes ? ["--revoke-keys"] : [])
        try await options.review(of: "7", repeating: "block 7", cluster) { said += $0 }
        await cluster.close()
        expectContains(said, "deploy")
        expectContains(node.received[0], "createdBy=7")
        expectNotContains(said, "crm")
        expectComparison(said.contains("galactl user block 7 --revoke-keys"), !=, revokes)
        expectEqual(Array(node.received.dropFirst()), revokes ? ["DELETE /v1/api-keys/11"] : [])
    }

    @Test(arguments: [[], ["--keep-keys"], ["--revoke-keys"], ["--keep-keys", "--revoke-keys"]] as [[String]])
    func aBlockNeedsOneChoiceAboutTheKeys(flags: [String]) async throws {
        let keys = #"{"items": [{"id": "11", "name": "deploy", "createdBy": "7", "scopes": [], "createdAt": "x"}]}"#
        let user = #"{"id": "7", "username": "amelie", "name": "A", "email": "a@b.c", "roles": [], "createdAt": "x"}"#
        let node = try ScriptedNode { $0.hasPrefix("POST") ? (204, "") : (200, $0.contains("api-keys") ? keys : user) }
        defer { node.end() }
        let cluster = ClusterConnection(endpoints: [node.endpoint], token: "t", timeoutSeconds: 10)
        var refusal = ""
        do { _ = try await UserBlock.parse(["7"] + flags).block(cluster) } catch { refusal = "\(error)" }
        await cluster.close()
        expectEqual(node.received.contains("POST /v1/users/7/block?apiKeys=keep"), flags.count == 1)
        expectEqual(refusal.contains("--keep-keys"), flags.count != 1)
        expectEqual(refusal.contains("deploy"), flags.isEmpty)
    }
}

import GalaClient
import NIOHTTP1
import TestAssertions
import Testing

@testable import GalactlCommands

/// A proxy can respond with any status, whether or not it has delivered the request.
@Suite struct ProxyErrorTests {
    private static let responses = [
        (503, ""), (503, #"{"type": "about:blank", "code": "overloaded"}"#), (408, "stream timeout"), (429, ""),
        (404, #"{"code": "not-found"}"#), (308, ""),
    ]

    @Test(arguments: responses) func theClientDrawsNoConclusion(status: Int, body: String) async throws {
        let proxy = try ScriptedNode { _ in (status, body) }
        defer { proxy.end() }
        var options = KeyValueClient.Options()
        options.requestTimeout = .seconds(60)
        options.retryTimeout = .zero
        let client = try KeyValueClient(endpoints: [proxy.endpoint], namespace: "shop", apiKey: "k", options: options)
        let error = await expectThrows(ClientError.self) { try await client.put("a", "b") }
        expectEqual(error?.code, .outcomeUnknown)
        await expectThrows(ClientError.self) { try await client.get("a") }
    }

    @Test func aProxysSizeLimitIsFinal() {
        let response = ClusterConnection.Response(endpoint: "", status: 413, headers: [:], body: [])
        expectNil(UnrecognizedResponse(response, path: "/v1/inbound"))
    }

    @Test(arguments: responses) func galactlRepeatsOnlyReads(status: Int, body: String) async throws {
        let nodes = [try ScriptedNode { _ in (status, body) }, try ScriptedNode { _ in (200, "{}") }]
        defer { for node in nodes { node.end() } }
        let cluster = ClusterConnection(endpoints: nodes.map(\.endpoint), token: nil, timeoutSeconds: 60)
        let failure = await expectThrows(Failure.self) { try await cluster.request(.POST, "/v1/users") }
        expectEqual(failure?.description.hasSuffix("the outcome is unknown"), true)
        _ = try? await cluster.request(.GET, "/v1/users")
        expectEqual(nodes[1].received, ["GET /v1/users"])
        await cluster.close()
    }
}

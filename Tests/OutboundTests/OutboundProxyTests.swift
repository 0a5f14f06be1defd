import Domain
import TestAssertions
import Testing

@testable import Outbound

/// The scripted proxy forwards nothing: it plays the other end of the tunnel too.
@Suite(.timeLimit(.minutes(2))) struct OutboundProxyTests {
    private typealias Script = [ScriptedServer.Step]

    private static let response: Script = [.expect("\r\n\r\n"), .say("HTTP/1.1 204 No Content\r\n\r\n")]
    private static let tunnel: Script = [.expect("\r\n\r\n"), .say("HTTP/1.1 200 Connection established\r\n\r\n")]

    private func post(
        _ url: String,
        by author: OutgoingPost.Author = .operator,
        through script: Script = tunnel + response
    ) async throws -> (result: CallResult, proxy: ScriptedServer.Log) {
        let proxy = try await ScriptedServer.start(script)
        var options = OutboundOptions(mail: nil, allowsPrivateAddresses: false)
        options.proxy = try require(OutboundProxy("http://127.0.0.1:\(proxy.port)")) as OutboundProxy
        let transport = CurlTransport(options)
        let result = await transport.post(OutgoingPost(url: url, headers: [], body: [], author: author))
        await transport.shutDown()
        await proxy.stop()
        return (result, proxy.seen)
    }

    @Test func aProviderIsReachedThroughATunnel() async throws {
        let (result, proxy) = try await post("http://provider.invalid/texts")
        expectEqual(result, .done)
        expectPrefix(proxy.received, "CONNECT provider.invalid:80 ")
    }

    @Test func theGatewayIsReachedThroughATunnel() async throws {
        let server = try await ScriptedServer.start(Self.tunnel + Self.response + [.close])
        let proxy = try require(OutboundProxy("http://127.0.0.1:\(server.port)"))
        let gateway = StripeGateway(url: "http://gateway.invalid", apiKey: "sk_test_1", methods: [.card], proxy: proxy)
        _ = await gateway.webhookEndpoints(timeout: .seconds(30))
        await gateway.shutDown()
        await server.stop()
        expectPrefix(server.seen.received, "CONNECT gateway.invalid:80 ")
        expectContains(server.seen.received, "GET /v1/webhook_endpoints")
    }

    @Test func theProxysResponseIsNotTakenForTheProviders() async throws {
        let refusal: Script = [.expect("\r\n\r\n"), .say("HTTP/1.1 410 Gone\r\nContent-Length: 0\r\n\r\n")]
        expect(isRefusedForNow(try await post("http://provider.invalid/", through: refusal).result))
        let lost = try await post("http://provider.invalid/", through: Self.tunnel + [.expect("\r\n\r\n"), .close])
            .result
        expectEqual(lost, .unanswered(reason: lost.reason ?? ""))
    }

    @Test func loopbackIsReachedDirectlyAndOnlyByTheOperator() async throws {
        let server = try await ScriptedServer.start(Self.response)
        let direct = try await post("http://127.0.0.1:\(server.port)/")
        expectEqual(direct.result, .done)
        expectEqual(direct.proxy.connections, 0)
        let (result, proxy) = try await post("https://localhost:\(server.port)/", by: .user)
        await server.stop()
        expectEqual(result, .refusedForGood(reason: result.reason ?? ""))
        expectEqual(proxy.connections, 0)
        expectEqual(server.seen.connections, 1)
    }

    @Test func aNameIsCheckedWithoutConnecting() async throws {
        let server = try await ScriptedServer.start([])
        let url = try PostURL("http://localhost:\(server.port)/", allowsPrivateAddresses: true)
        let time = CallDeadline(ShutdownSignal())
        let publicOnly = SocketRule(.publicOnly)
        expectEqual(SocketRule(.loopbackOnly).resolve(url, time)?.description, "127.0.0.1")
        expectNil(publicOnly.resolve(url, time))
        expectEqual(publicOnly.refused?.isLoopback, true)
        await server.stop()
        expectEqual(server.seen.connections, 0)
    }
}

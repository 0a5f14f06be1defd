import Domain
import TestAssertions
import Testing

@testable import Outbound

/// HTTP requests: their content, the classification of responses, and unknown outcomes.
@Suite(.timeLimit(.minutes(2))) struct PostTests {
    private static let body = #"{"type":"x"}"#

    private func outside() -> CurlTransport { CurlTransport(OutboundOptions(mail: nil, allowsPrivateAddresses: true)) }

    private func post(_ port: Int, _ body: String = body) -> OutgoingPost {
        OutgoingPost(
            url: "http://127.0.0.1:\(port)/hooks/a b?x=ü",
            headers: [.init("webhook-id", "msg_1"), .init("Content-Type", "application/json"), .init("empty", "")],
            body: Array(body.utf8),
            author: .operator
        )
    }

    private func result(_ answer: [ScriptedServer.Step]) async throws -> (CallResult, ScriptedServer.Log) {
        let server = try await ScriptedServer.start([.expect("\r\n\r\n" + Self.body)] + answer)
        let outside = outside()
        let result = await outside.post(post(server.port))
        await outside.shutDown()
        await server.stop()
        return (result, server.seen)
    }

    @Test func theRequestIsSentAsSpecified() async throws {
        let (result, seen) = try await result([.say("HTTP/1.1 204 No Content\r\n\r\n")])
        expectEqual(result, .done)
        let lines = seen.received.split(separator: "\r\n", omittingEmptySubsequences: false).map(String.init)
        expectEqual(lines.first, "POST /hooks/a%20b?x=%c3%bc HTTP/1.1")
        expect(
            Set(lines.dropFirst(2)).isSuperset(of: ["webhook-id: msg_1", "Content-Type: application/json", "empty:"])
        )
        expectContains(lines, "Content-Length: \(Self.body.utf8.count)")
        expectNotContains(seen.received.lowercased(), "expect:")
    }

    @Test(arguments: [
        ("200 OK\r\nContent-Length: 2\r\n\r\nok", CallResult.done),
        // The status decides the result; the body may never arrive.
        ("202 Accepted\r\nContent-Length: 9\r\n\r\nok", .done),
        ("410 Gone\r\n\r\n", .refusedForGood(reason: "HTTP 410")),
        ("302 Found\r\nLocation: /\r\nContent-Length: 0\r\n\r\n", .refusedForNow(reason: "HTTP 302")),
        ("404 Not Found\r\nContent-Length: 0\r\n\r\n", .refusedForNow(reason: "HTTP 404")),
        (
            "503 Busy\r\nRetry-After: 120\r\nContent-Length: 0\r\n\r\n",
            .refusedForNow(reason: "HTTP 503", retryAfter: .seconds(120))
        ),
        ("429 Slow\r\nRetry-After: soon\r\nContent-Length: 0\r\n\r\n", .refusedForNow(reason: "HTTP 429")),
        (
            "503 Busy\r\nRetry-After: Thu, 01 Jan 1970 00:00:00 GMT\r\nContent-Length: 0\r\n\r\n",
            .refusedForNow(reason: "HTTP 503")
        ),
    ])
    func responsesAreClassified(answer: String, expected: CallResult) async throws {
        let (result, seen) = try await result([.say("HTTP/1.1 " + answer), .stall])
        expectEqual(result, expected)
        expectEqual(seen.connections, 1)
    }

    @Test func aRetryAfterDateIsParsed() async throws {
        let answer = "HTTP/1.1 503 Busy\r\nRetry-After: Fri, 31 Dec 2100 23:59:59 GMT\r\nContent-Length: 0\r\n\r\n"
        guard case .refusedForNow(_, let retryAfter) = try await result([.say(answer), .stall]).0 else {
            Issue.record("expected a temporary rejection")
            return
        }
        expectEqual(retryAfter, .seconds(366 * 86_400))
    }

    /// A fully sent request without a response is never retried automatically.
    @Test(arguments: ["", "HTTP/1.", "HTTP/1.1 100 Continue\r\n\r\n", "hello\r\n"])
    func theServerClosesWithoutAResponse(answer: String) async throws {
        let (result, seen) = try await result([.say(answer), .close])
        expect(isUnanswered(result), "\(result)")
        expectEqual(seen.connections, 1)
    }

    @Test func theServerStopsResponding() async throws {
        let server = try await ScriptedServer.start([.expect(Self.body), .stall])
        let outside = outside()
        async let result = outside.post(post(server.port))
        await server.hasEnded()
        // Simulates the call's timeout.
        await outside.shutDown(gracePeriod: .zero)
        let end = await result
        expect(isUnanswered(end), "\(end)")
        await server.stop()
    }

    @Test func aServerStopsReadingInTheBody() async throws {
        let server = try await ScriptedServer.start([.expect("\r\n\r\n"), .stopReading, .stall])
        let outside = outside()
        async let result = outside.post(post(server.port, String(repeating: "x", count: 8 << 20)))
        await server.hasEnded()
        await outside.shutDown(gracePeriod: .zero)
        let end = await result
        expect(isRefusedForNow(end), "\(end)")
        await server.stop()
    }

    @Test func theConnectionIsRefused() async throws {
        let port = try ClosedPort()
        defer { port.end() }
        let outside = outside()
        expect(isRefusedForNow(await outside.post(post(port.number))))
        await outside.shutDown()
        expect(isRefusedForNow(await outside.post(post(port.number))))
    }

    /// User input cannot inject a header field or a request.
    @Test(arguments: [
        ("a", "b\r\nc: d"), ("a\r\nb", "c"), ("a:", "b"), ("", "b"), ("Host", "b"), ("content-length", "1"),
        ("a", "\0"),
    ])
    func invalidHeaderFieldsAreNotSent(name: String, value: String) async throws {
        expectThrows(InvalidRequest.self) { try HeaderList([.init(name, value)]) }
    }

    @Test(arguments: [
        "", "example.org", "ftp://example.org/", "file:///etc/passwd", "https://", "http://example.org/",
        "https://a\r\nb/", "https://example.org/\0", "https://127.0.0.1/", "https://2130706433/", "https://0x7f.1/",
        "https://[::1]/", "https://[::ffff:10.0.0.1]:443/", "https://localhost/", "https://10.1.2.3:8080/x",
        "https://user:secret@192.168.0.1/", "https://169.254.1.1/",
    ])
    func urlsOfUsersMustBePublicAndSafe(url: String) {
        expectThrows(InvalidRequest.self) { try PostURL(url, allowsPrivateAddresses: false) }
    }

    @Test(arguments: [
        "https://example.org", "HTTPS://Example.org:8443/a?b=c#d", "https://example.org/ü x", "https://bücher.example/",
        "https://8.8.8.8/", "https://[2606:4700::1111]/",
    ])
    func commonFormsOfUserURLsAreAccepted(url: String) throws {
        _ = try PostURL(url, allowsPrivateAddresses: false)
    }
}

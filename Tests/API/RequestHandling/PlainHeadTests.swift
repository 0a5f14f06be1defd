import NIOCore
import NIOEmbedded
import NIOHTTP1
import TestAssertions
import Testing

@testable import API
@testable import APIFastPath
@testable import APITestSupport

@Suite struct PlainHeadTests {
    private static let put =
        "PUT /v1/kv/a%2Fb HTTP/1.1\r\nHost: a\r\nauthorization: Bearer x\r\nContent-Length: 3\r\n\r\n"

    private func head(_ text: String, knowing known: String = "") throws(PlainHead.Obstacle) -> PlainHead {
        let bytes = Array(text.utf8)
        return try PlainHead(of: bytes.span, knowing: Array(known.utf8))
    }

    @Test func parsesMethodTargetAuthorizationAndLength() throws {
        let head = try head(Self.put + "abcGET ")
        let bytes = Array(Self.put.utf8)
        expectEqual(head.method, .put)
        expect(head.isSimple)
        expect(!head.isCallerKnown)
        expectEqual(String(decoding: bytes[head.target], as: UTF8.self), "/v1/kv/a%2Fb")
        expectEqual(String(decoding: bytes[head.authorization], as: UTF8.self), "Bearer x")
        expectEqual(head.end, bytes.count)
        expectEqual(head.bodyBytes, 3)
        expectEqual(head.length, bytes.count + 3)
    }

    @Test func knownCallersAreRecognized() throws {
        let known = try head(Self.put, knowing: "Bearer x\r\n")
        expect(known.isCallerKnown)
        expect(known.isSimple)
        try expectEqual(known.authorization, head(Self.put).authorization)
        for other in ["Bearer \r\n", "Bearer xy\r\n", "Bearer y\r\n"] {
            expect(try !head(Self.put, knowing: other).isCallerKnown)
        }
    }

    @Test func everyPrefixIsIncomplete() {
        for count in 0..<Self.put.utf8.count {
            let beginning = String(decoding: Array(Self.put.utf8.prefix(count)), as: UTF8.self)
            expectThrows(PlainHead.Obstacle.incomplete) { try head(beginning) }
        }
    }

    @Test(arguments: [
        "Transfer-Encoding: chunked", "Transfer-Encoding: gzip", "Content-Length: 3", "Connection: close",
        "Connection: Upgrade", "Upgrade: h2c",
        "Proxy-Connection: close", " folded: a", "X-A:", "X-A:  a", "X-A: a ", "X-A: a\tb", "X-A : a", "X_A: a", ": a",
        "X",
        "X-A: \u{E4}", "X-A: a\nX-B: b", "X-A: a\rX-B: b", "X-A: \(String(repeating: "a", count: 20_000))",
        String(repeating: "X-A: a\r\n", count: 70) + "X-A: a",
    ])
    func ambiguousHeadersFallBackToTheFullParser(line: String) {
        let text = Self.put.replacing("\r\n\r\n", with: "\r\n\(line)\r\n\r\n")
        expectThrows(PlainHead.Obstacle.unclear) { try head(text) }
    }

    @Test(arguments: [
        "\r\nGET / HTTP/1.1\r\n\r\n", "get / HTTP/1.1\r\n\r\n", "GET  / HTTP/1.1\r\n\r\n", "GET * HTTP/1.1\r\n\r\n",
        "GET http://a/ HTTP/1.1\r\n\r\n", "GET /#a HTTP/1.1\r\n\r\n", "GET / HTTP/1.0\r\n\r\n", "GET /\r\n\r\n",
        "GET / HTTP/1.1\n\n", "CONNECT /a HTTP/1.1\r\n\r\n", "\u{16}\u{3}\u{1}",
        "GET /\(String(repeating: "a", count: 20_000))",
    ])
    func unusualRequestLinesFallBackToTheFullParser(text: String) {
        expectThrows(PlainHead.Obstacle.unclear) { try head(text) }
    }

    @Test(arguments: ["+3", "03", "3,3", "0x3", "3 3", "1234567890"]) func contentLengthMustBeNumeric(length: String) {
        expectThrows(PlainHead.Obstacle.unclear) {
            try head("PUT /a HTTP/1.1\r\nContent-Length: \(length)\r\n\r\n")
        }
    }

    @Test(arguments: [
        "Expect: 100-continue", "If-Match: \"1\"", "IF-NONE-MATCH: *", "X-Request-Id: a", "traceparent: a", "Host: b",
        "Authorization: Bearer y",
    ])
    func headersThatAffectTheResponseAreNotSimple(line: String) throws {
        let text = Self.put.replacing("\r\n\r\n", with: "\r\n\(line)\r\n\r\n")
        expect(try !head(text).isSimple)
        expect(try !head(text, knowing: "Bearer x\r\n").isSimple)
        expect(try !head(text, knowing: "Bearer y\r\n").isSimple)
    }

    // MARK: Random bytes

    /// Decodes bytes with NIO's HTTP parser.
    private static func parts(_ bytes: [UInt8]) throws -> [HTTPServerRequestPart] {
        let channel = EmbeddedChannel()
        defer { _ = try? channel.finish(acceptAlreadyClosed: true) }
        let decoder = HTTPRequestDecoder(leftOverBytesStrategy: .dropBytes)
        try channel.pipeline.syncOperations.addHandler(ByteToMessageHandler(decoder))
        try channel.writeInbound(ByteBuffer(bytes: bytes))
        var parts: [HTTPServerRequestPart] = []
        while let part = try channel.readInbound(as: HTTPServerRequestPart.self) { parts.append(part) }
        return parts
    }

    /// For every accepted head, NIO's parser must consume the same bytes and read the same values.
    @Test(arguments: 0..<8 as Range<UInt64>) func agreesWithTheFullParser(seed: UInt64) throws {
        var requests = RandomRequests(seed: seed)
        var taken = 0
        for _ in 0..<3_000 {
            var bytes = requests.request("Bearer x")
            if !requests.happens(oneIn: 4) { requests.damage(&bytes) }
            guard let head = try? PlainHead(of: bytes.span, knowing: Array("Bearer x\r\n".utf8)), head.length < 10_000,
                !head.isChunked
            else { continue }
            taken += 1
            bytes = Array(bytes.prefix(head.length))
            bytes += [UInt8](repeating: UInt8(ascii: "v"), count: head.length - bytes.count)
            let text = String(decoding: bytes, as: UTF8.self)
            let parts = try Self.parts(bytes + Array("GET /next HTTP/1.1\r\n\r\n".utf8))
            let hasBody = head.length > head.end
            try requireComparison(parts.count, ==, hasBody ? 5 : 4, "\(text)")
            guard case .head(let read) = parts[0], case .head(let next) = parts[parts.count - 2] else {
                Issue.record("\(text)")
                continue
            }
            func value(_ range: Range<Int>) -> [String] {
                range.isEmpty ? [] : [String(decoding: bytes[range], as: UTF8.self)]
            }
            expectEqual([read.uri], value(head.target), "\(text)")
            expectEqual(next.uri, "/next", "\(text)")
            expect(read.isKeepAlive, "\(text)")
            expectPrefix(text, "\(read.method) ")
            if hasBody, case .body(let body) = parts[1] {
                expectEqual(Array(body.readableBytesView), Array(bytes[head.end...]))
            }
            guard head.isOrdinary else { continue }
            expectEqual(read.headers["authorization"], value(head.authorization), "\(text)")
            expectEqual(read.headers["content-type"], value(head.contentType), "\(text)")
            expectEqual(read.headers["idempotency-key"], value(head.idempotencyKey), "\(text)")
        }
        expectComparison(taken, >, 500)
    }

    @Test(arguments: 0..<4 as Range<UInt64>) func randomBytesNeverTrap(seed: UInt64) {
        var requests = RandomRequests(seed: seed)
        for _ in 0..<20_000 {
            var bytes = (0..<requests.number(upTo: 60)).map { _ in UInt8(requests.number(upTo: 255)) }
            if requests.happens(oneIn: 2) { bytes = Array(Self.put.utf8.prefix(requests.number(upTo: 100))) + bytes }
            if let head = try? PlainHead(of: bytes.span, knowing: Array("Bearer x\r\n".utf8)) {
                expectComparison(head.end, <=, bytes.count)
            }
        }
    }
}

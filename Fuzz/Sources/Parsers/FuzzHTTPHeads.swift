import FuzzSupport
import NIOCore
import NIOEmbedded
import NIOHTTP1

@testable import APIFastPath
@testable import APIRequestHandling

/// The fast path must read each head that it accepts as NIO's parser does, or a request could hide in another's body.
enum FuzzHTTPHeads: FuzzTarget {
    static func seeds() -> [[UInt8]] {
        [
            "GET /v1/kv/a?b=c HTTP/1.1\nHost: a\nAuthorization: Bearer t\nConnection: keep-alive\n\n",
            "POST /v1/donations HTTP/1.1\nContent-Type: application/json\nIdempotency-Key: k\nContent-Length: 2\n\n{}",
            "PUT /a HTTP/1.1\nTransfer-Encoding: chunked\nIf-Match: \"12\"\nAccept-Language: de-AT, en;q=0.5\n\n",
            "HEAD / HTTP/1.1\nForwarded: for=192.0.2.1;proto=https, for=\"[2001:db8::1]:4711\"\n\n",
            "DELETE / HTTP/1.1\nX-Forwarded-For: 192.0.2.1:80, ::ffff:192.0.2.2\nExpect: 100-continue\n\n",
        ].map(\.withCRLF)
    }

    static func run(_ bytes: [UInt8]) throws {
        guard let plain = try? PlainHead(of: bytes.span, knowing: "Bearer t\n".withCRLF) else { return }
        let channel = EmbeddedChannel(handler: ByteToMessageHandler(HTTPRequestDecoder()))
        defer { _ = try? channel.finish() }
        try channel.writeInbound(ByteBuffer(bytes: bytes[..<plain.end]))
        guard case .head(let head) = try channel.readInbound(as: HTTPServerRequestPart.self) else {
            throw Finding("NIO finds no head")
        }
        try require(head.uri == String(lossy: bytes[plain.target]) && head.isKeepAlive, "the request lines differ")
        try require(head.headers["content-length"].last.flatMap { Int($0) } == plain.bodyBytes, "the lengths differ")
        let hasEnded = try channel.readInbound(as: HTTPServerRequestPart.self) != nil
        try require(hasEnded == (plain.length == plain.end && !plain.isChunked), "only one parser expects a body")
        let fields = [
            "authorization": plain.authorization, "content-type": plain.contentType, "host": plain.host,
            "idempotency-key": plain.idempotencyKey, "forwarded": plain.forwarded,
            "x-forwarded-for": plain.forwardedFor,
        ]
        for (name, range) in fields {
            try require(head.headers[name].last ?? "" == String(lossy: bytes[range]), "\(name) differs")
        }
        for (_, value) in head.headers {
            _ = Array(ForwardedHops([value], .forwarded)) + ForwardedHops([value], .forwardedFor)
            try require(
                WeightedChoice.list(value).allSatisfy { (0...1).contains($0.weight) },
                "a weight is out of range"
            )
            try require(EntityTag(value)?.text ?? value == value, "an entity tag has two spellings")
        }
    }
}

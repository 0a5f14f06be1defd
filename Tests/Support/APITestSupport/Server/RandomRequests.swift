import Raft

/// Generates common, unusual and corrupt HTTP requests from a seed.
struct RandomRequests {
    private var random: SeededGenerator

    init(seed: UInt64) { random = SeededGenerator(seed: seed) }

    /// The HTTP parser rejects this method, and the server then closes the connection.
    static let unknownMethod = "BREW"
    private static let methods = [
        "GET", "GET", "GET", "PUT", "PUT", "PUT", "POST", "DELETE", "HEAD", "OPTIONS", unknownMethod,
    ]
    private static let paths = [
        "/v1/kv/a", "/v1/kv/a", "/v1/kv/b", "/v1/kv/none", "/v1/kv/a%2Fb", "/v1/kv/a%2", "/v1/kv/a//b", "/v1/kv/",
        "/v1/kv//", "/v1/kv", "/v1/kv/a?consistency=stale", "/v1/kvs/a", "/v1/%6Bv/a", "/livez", "/nowhere",
        "/v1/donations",
    ]
    private static let fields = [
        "Host: a", "host: b", "Accept: */*", "Accept: text/html", "User-Agent: wrk", "Connection: keep-alive",
        "Connection: Keep-Alive", "If-None-Match: *", "If-Match: \"1\"", "X-Request-Id: named", "Cookie: a=b; c=d",
        "traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01", "Content-Type: application/json",
        "Content-Type: text/plain", "X-Empty:", "X-Wide:  a ", "X-Letters: \u{E4}",
    ]
    private static let gift =
        #"{"allocations": [{"eventId": "123456", "amount": 1}], "currency": "USD", "source": {"type": "wallet"}}"#

    private mutating func one<Element>(of elements: [Element]) -> Element {
        elements[Int.random(in: 0..<elements.count, using: &random)]
    }

    mutating func happens(oneIn odds: Int) -> Bool { Int.random(in: 0..<odds, using: &random) == 0 }

    mutating func number(upTo most: Int) -> Int { Int.random(in: 0...most, using: &random) }

    /// Returns a well-formed request with the given `Authorization` header.
    mutating func request(_ authorization: String) -> [UInt8] {
        if happens(oneIn: 2) { return Array(plainRequest(authorization).utf8) }
        let isGift = happens(oneIn: 8)
        var lines = [
            isGift ? "POST /v1/donations HTTP/1.1" : "\(one(of: Self.methods)) \(one(of: Self.paths)) HTTP/1.1"
        ]
        lines.append("Host: localhost")
        if !happens(oneIn: 10) { lines.append("Authorization: \(authorization)") }
        while happens(oneIn: 3) { lines.append(one(of: Self.fields)) }
        if isGift { lines.append("Idempotency-Key: \(number(upTo: 20))") }
        var body = isGift ? Self.gift : ""
        if !isGift, !lines[0].hasPrefix("GET"), !lines[0].hasPrefix("HEAD") {
            body = String(repeating: "v", count: number(upTo: 40))
        }
        if !body.isEmpty, happens(oneIn: 10) {
            lines.append("Transfer-Encoding: chunked")
            body = "\(String(body.utf8.count, radix: 16))\r\n\(body)\r\n0\r\n\r\n"
        } else if !body.isEmpty || happens(oneIn: 10) {
            lines.append("Content-Length: \(body.utf8.count)")
        }
        return Array((lines.joined(separator: "\r\n") + "\r\n\r\n" + body).utf8)
    }

    /// Returns a typical GET or PUT.
    private mutating func plainRequest(_ authorization: String) -> String {
        let line =
            " /v1/kv/\(one(of: ["a", "b", "none"])) HTTP/1.1\r\nHost: localhost\r\nAuthorization: \(authorization)\r\n"
        if happens(oneIn: 2) { return "GET\(line)\r\n" }
        let value = String(repeating: "v", count: number(upTo: 40))
        return "PUT\(line)Content-Length: \(value.utf8.count)\r\n\r\n\(value)"
    }

    /// Replaces, deletes or duplicates some bytes.
    mutating func damage(_ bytes: inout [UInt8]) {
        for _ in 0...number(upTo: 2) where !bytes.isEmpty {
            let position = number(upTo: bytes.count - 1)
            let end = min(bytes.count, position + number(upTo: 6))
            switch number(upTo: 3) {
            case 0: bytes.removeSubrange(position..<end)
            case 1: bytes.insert(contentsOf: bytes[position..<end], at: position)
            default: bytes[position] = one(of: Array(" \r\n\t:,;%/?#-0179aZ\u{0}\u{7F}\u{E4}".utf8))
            }
        }
    }

    /// Fragments the bytes, as a network may.
    mutating func cut(_ bytes: [UInt8]) -> [[UInt8]] {
        guard bytes.count > 1, happens(oneIn: 2) else { return [bytes] }
        let position = 1 + number(upTo: bytes.count - 2)
        return [Array(bytes[..<position])] + cut(Array(bytes[position...]))
    }
}

import FuzzSupport
import NIOCore

@testable import APIRequestHandling

/// Idempotency keys rely on the canonical form, so it must be valid JSON and a fixed point.
enum FuzzJSON: FuzzTarget {
    static func seeds() -> [[UInt8]] {
        [
            #"{"lines": [{"event": "1", "amount": 500}], "anonymous": true, "note": null}"#,
            #"["\u00e9\ud83d\ude00\n\"\\\/", "é会", -0, 1.5e-3, 9223372036854775808, -9223372036854775808, false]"#,
        ].map(\.withCRLF)
    }

    static func run(_ bytes: [UInt8]) throws {
        guard let value = try? JSONParser.parse(ByteBuffer(bytes: bytes)) else { return }
        try require(String(validating: bytes, as: UTF8.self) != nil, "invalid UTF-8 is accepted")
        var first = ByteBuffer()
        var second = ByteBuffer()
        value.writeCanonically(into: &first)
        try JSONParser.parse(first).writeCanonically(into: &second)
        try require(first == second, "the canonical form changes when it is parsed")
    }
}

import GalaText
import TestAssertions
import Testing

@Suite struct PercentEncodingTests {
    @Test func aKeyCannotAlterItsURL() {
        expectEqual(PercentEncoding.encode("a/../b?c#d e%ä".utf8), "a%2F%2E%2E%2Fb%3Fc%23d%20e%25%C3%A4")
        expectEqual(PercentEncoding.encode([0, 255]), "%00%FF")
        expectEqual(PercentEncoding.encode("Az09-_".utf8), "Az09-_")
    }

    @Test func onlyAllowedCharactersStay() {
        let cases: [(allowed: PercentEncoding.AllowedSet, encoded: String)] = [
            (.alphanumerics, "a%2D%2E%5F%7E%20%25%7F"), (.portableName, "a-._%7E%20%25%7F"),
            (.unreserved, "a-._~%20%25%7F"), (.init(printableExcept: "%"), "a-._~ %25%7F"),
        ]
        for (allowed, encoded) in cases {
            expectEqual(PercentEncoding.encode("a-._~ %\u{7F}".utf8, allowing: allowed), encoded)
        }
    }

    @Test func everyByteIsDecoded() {
        let bytes = Array(UInt8.min...UInt8.max)
        expectEqual(PercentEncoding.decode(PercentEncoding.encode(bytes).utf8), bytes)
        expectEqual(PercentEncoding.decode("a+%2b".utf8, plusIsSpace: true), Array("a +".utf8))
        for text in ["%", "%4", "%zz", "%+1"] { expectNil(PercentEncoding.decode(text.utf8), "\(text)") }
    }
}

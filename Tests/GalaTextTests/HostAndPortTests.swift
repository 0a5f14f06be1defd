import GalaText
import TestAssertions
import Testing

@Suite struct HostAndPortTests {
    @Test func anIPv6AddressHasBracketsOnlyInTheText() {
        for (text, host) in [("example.org:7101", "example.org"), ("[::1]:7101", "::1")] {
            expectEqual(HostAndPort(text), HostAndPort(host: host, port: 7_101))
            expectEqual(HostAndPort(text)?.description, text)
        }
    }

    @Test func otherTextIsRefused() {
        for text in ["", "a", "a:", ":1", "[]:1", "::1:1", "a:0", "a:65536", "a b:1", "a/b:1"] {
            expectNil(HostAndPort(text), "\(text)")
        }
    }

    @Test func aListenerMayAllowPortZero() { expectEqual(HostAndPort("a:0", ports: 0...65_535)?.port, 0) }
}

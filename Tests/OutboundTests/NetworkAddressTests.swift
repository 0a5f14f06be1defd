import CCurl
import Domain
import Glibc
import TestAssertions
import Testing

@testable import Outbound

/// Which addresses users' URLs may lead to. Nothing here connects to anything.
@Suite struct NetworkAddressTests {
    @Test(arguments: [
        "0.0.0.0", "10.0.0.1", "100.64.0.1", "100.127.255.255", "127.0.0.1", "127.255.255.254", "169.254.0.1",
        "172.16.0.1", "172.31.255.255", "192.0.0.8", "192.0.2.1", "192.88.99.1", "192.168.1.1", "198.18.0.1",
        "198.19.255.255", "198.51.100.1", "203.0.113.1", "224.0.0.1", "240.0.0.1", "255.255.255.255", "::", "::1",
        "::127.0.0.1", "::ffff:127.0.0.1", "::ffff:10.0.0.1", "::ffff:0:8.8.8.8", "64:ff9b::10.0.0.1",
        "64:ff9b:1::8.8.8.8",
        "100::1", "2001::1", "2001:db8::1", "2002:a00:1::1", "2002:7f00:1::", "3fff::1", "fc00::1", "fd12:3456::1",
        "fe80::1", "fe80::1%eth0", "fec0::1", "ff02::1", "4000::1",
    ])
    func privateAddressesAreRecognized(text: String) throws {
        try expectEqual(require(NetworkAddress(host: text)).isPublic, false)
    }

    @Test(arguments: [
        "1.1.1.1", "8.8.8.8", "11.0.0.0", "100.63.255.255", "100.128.0.0", "126.255.255.255", "128.0.0.1", "172.15.0.1",
        "172.32.0.1", "192.0.1.1", "192.167.1.1", "192.169.1.1", "198.17.0.1", "198.20.0.1", "223.255.255.255",
        "::ffff:8.8.8.8", "64:ff9b::8.8.8.8", "2002:808:808::1", "2001:200::1", "2001:4860:4860::8888",
        "2606:4700::1111",
        "3ffe::1",
    ])
    func publicAddressesAreRecognized(text: String) throws {
        expect(try require(NetworkAddress(host: text)).isPublic)
    }

    @Test func onlyThisMachineIsLoopback() throws {
        for text in ["127.0.0.1", "127.1", "::1", "[::1]", "::ffff:127.0.0.1", "localhost", "a.LocalHost."] {
            expect(try require(NetworkAddress(host: text)).isLoopback, "\(text)")
        }
        for text in ["10.0.0.1", "::2", "::", "0.0.0.0", "128.0.0.1"] {
            try expectEqual(require(NetworkAddress(host: text)).isLoopback, false, "\(text)")
        }
        for text in [
            "127.example.org", "localhost.example.org", "example.org", "", "1.2.3.4.5", "256.1.1.1", ":::", "1::2::3",
        ] {
            expectNil(NetworkAddress(host: text), "\(text)")
        }
    }

    /// Parsing must match the system's, or an address could be mistaken for a host name.
    @Test func parsingMatchesTheSystemParser() {
        var random = SeededGenerator(seed: 1)
        let pieces = [
            "0", "1", "7", "9", "255", "256", "0x7f", "0X1", "010", "08", "65535", "65536", "16777216", "4294967295",
            "4294967296", "f", "abcd", "12345", "ffff", "", "+1", "-1", " ",
        ]
        var addresses = 0
        for _ in 0..<20_000 {
            let separator = Bool.random(using: &random) ? "." : ":"
            let parts = (0..<Int.random(in: 1...8, using: &random)).map { _ in
                pieces.randomElement(using: &random) ?? ""
            }
            let text = parts.joined(separator: separator)
            var bytes = [UInt8](repeating: 0, count: 16)
            var short = in_addr()
            var expected: [UInt8]?
            if inet_pton(AF_INET6, text, &bytes) == 1 {
                expected = bytes
            } else if inet_aton(text, &short) != 0 {
                expected = withUnsafeBytes(of: short) { Array($0) }
            }
            // The system stops at a space, and resolves text that ends in a dot; libcurl removes that dot.
            if text.contains(" ") || text.hasSuffix(".") { continue }
            if expected != nil { addresses += 1 }
            expectEqual(NetworkAddress(host: text)?.bytes, expected, "\(text)")
        }
        expectComparison(addresses, >, 500)
    }

    /// Calls libcurl's pre-connect callback directly. No connection is made.
    @Test(arguments: [
        ("10.0.0.1", SocketRule.Allowed.publicOnly, false), ("::1", .publicOnly, false), ("8.8.8.8", .publicOnly, true),
        ("2606:4700::1111", .publicOnly, true), ("8.8.8.8", .loopbackOnly, false), ("127.0.0.1", .loopbackOnly, true),
        ("10.0.0.1", .all, true),
    ])
    func aSocketIsMadeForAllowedAddressesOnly(text: String, allowed: SocketRule.Allowed, isMade: Bool) throws {
        let address = try require(NetworkAddress(host: text))
        let isIPv4 = address.bytes.count == 4
        let memory = UnsafeMutableRawPointer.allocate(byteCount: 256, alignment: 16)
        defer { memory.deallocate() }
        memory.initializeMemory(as: UInt8.self, repeating: 0, count: 256)
        let requested = memory.assumingMemoryBound(to: curl_sockaddr.self)
        requested.pointee.family = isIPv4 ? AF_INET : AF_INET6
        requested.pointee.socktype = Int32(SOCK_STREAM.rawValue)
        let place = try require(MemoryLayout<curl_sockaddr>.offset(of: \.addr)) + (isIPv4 ? 4 : 8)
        (memory + place).copyMemory(from: address.bytes, byteCount: address.bytes.count)
        let rule = SocketRule(allowed)
        let socket = rule.open(requested)
        expectEqual(socket >= 0, isMade)
        expectEqual(rule.refused, isMade ? nil : address)
        if socket >= 0 { close(socket) }
    }
}

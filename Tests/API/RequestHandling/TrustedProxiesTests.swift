import Raft
import TestAssertions
import Testing

@testable import APIRequestHandling
@testable import APITestSupport

/// Which address counts as the client's. Nothing here connects to anything.
@Suite struct TrustedProxiesTests {
    private static let peer = "10.0.0.1"
    private let proxies: TrustedProxies

    init() throws { proxies = try TrustedProxies(["10.0.0.0/9", "192.0.2.1", "fd00::/8"]) }

    private func client(forwarded: [String] = [], forwardedFor: [String] = []) -> String {
        proxies.client(peer: Self.peer, forwarded: forwarded, forwardedFor: forwardedFor)
    }

    @Test(arguments: [
        ("203.0.113.7", "203.0.113.7"), ("198.51.100.9, 203.0.113.7,10.0.0.2 ,\tfd00::2", "203.0.113.7"),
        ("203.0.113.7:4711", "203.0.113.7"), (#""203.0.113.7""#, "203.0.113.7"), ("203.0.113.7,, ", "203.0.113.7"),
        ("2001:DB8:0::1", "2001:db8::1"), ("[2001:db8::1]", "2001:db8::1"), ("[2001:db8::1]:80", "2001:db8::1"),
        ("::ffff:203.0.113.7, ::ffff:a00:2", "203.0.113.7"), ("10.0.0.3, 10.0.0.2", "10.0.0.3"),
        (#"", 203.0.113.7"#, "203.0.113.7"), ("203.0.113.7, unknown, 10.0.0.2", "10.0.0.2"),
    ])
    func theClientIsTheFirstUntrustedAddressFromTheRight(header: String, expected: String) {
        expectEqual(client(forwardedFor: [header]), expected)
    }

    @Test(arguments: [
        ("for=203.0.113.7", "203.0.113.7"), (#"For="[2001:db8:cafe::17]:4711""#, "2001:db8:cafe::17"),
        ("proto=http; for=203.0.113.7;by=198.51.100.9", "203.0.113.7"), (#"for="203.0.113.7:_a""#, "203.0.113.7"),
        ("for=198.51.100.9, for=203.0.113.7, for=10.0.0.2", "203.0.113.7"),
        (#"for=203.0.113.7;host="a\",for=198.51.100.9;b=\\""#, "203.0.113.7"),
        (#"for="198.51.100.9, for="203.0.113.7""#, "203.0.113.7"),
        ("for=203.0.113.7, proto=https, for=10.0.0.2", "10.0.0.2"),
        ("for=203.0.113.7;for=198.51.100.9", "10.0.0.1"), ("203.0.113.7", "10.0.0.1"),
    ])
    func forwardedNamesTheClientInItsForParameter(header: String, expected: String) {
        expectEqual(client(forwarded: [header]), expected)
    }

    @Test(arguments: [
        "unknown", "_hidden", "localhost", "example.org", "127.1", "7", "010.0.0.1", "0x7f.0.0.1", "203.0.113.256",
        "203.0.113.7:", "203.0.113.7:http", "203.0.113.7:123456", "[2001:db8::1", "[2001:db8::1]80", "[]", ":", "\"",
        "\"\"", "203.0.113.7\"", "203.0.113.7 203.0.113.8", "203.0.113.0/24", "fe80::1%eth0", "２03.0.113.7",
    ])
    func anEntryWithoutAnAddressFallsBackToTheNearestTrustedHop(entry: String) {
        expectEqual(client(forwardedFor: ["198.51.100.9, \(entry)"]), Self.peer)
        expectEqual(client(forwardedFor: ["198.51.100.9, \(entry)", "10.0.0.2"]), "10.0.0.2")
        expectEqual(client(forwarded: ["for=198.51.100.9, for=\(entry)", "for=10.0.0.2"]), "10.0.0.2")
    }

    @Test func twoHeadersCountOnlyIfTheyAgree() {
        expectEqual(
            client(forwarded: [#"for="203.0.113.7:1""#], forwardedFor: ["203.0.113.7, 10.0.0.2"]),
            "203.0.113.7"
        )
        expectEqual(client(forwarded: ["for=198.51.100.9"], forwardedFor: ["203.0.113.7"]), Self.peer)
        expectEqual(client(forwarded: ["for=unknown"], forwardedFor: ["203.0.113.7"]), Self.peer)
        expectEqual(client(forwarded: ["for=203.0.113.7"], forwardedFor: ["unknown"]), Self.peer)
        expectEqual(client(), Self.peer)
    }

    @Test(arguments: [
        ("10.127.255.255", true), ("10.128.0.0", false), ("192.0.2.1", true), ("192.0.2.2", false),
        ("::ffff:10.0.0.1", true), ("fdff::1", true), ("fe00::1", false), ("a00::1", false), ("253.0.0.1", false),
    ])
    func onlyListedPeersMayNameTheClient(peer: String, isTrusted: Bool) {
        let client = proxies.client(peer: peer, forwarded: [], forwardedFor: ["203.0.113.7"])
        expectEqual(client, isTrusted ? "203.0.113.7" : peer)
    }

    @Test func aMappedNetworkIsAnIPv4Network() throws {
        try expectEqual(TrustedProxies(["::ffff:10.0.0.0/104"]), TrustedProxies(["10.0.0.0/8"]))
    }

    @Test(arguments: [
        ("", "IP address"), ("10", "IP address"), ("10.0/16", "IP address"), ("localhost", "IP address"),
        ("10.0.0.1:80", "IP address"), ("10.0.0.0/", "1 to 32"), ("10.0.0.0/+8", "1 to 32"), ("0.0.0.0/0", "1 to 32"),
        ("::/0", "1 to 128"), ("::1/129", "1 to 128"), ("::ffff:0.0.0.0/96", "97 to 128"),
        ("10.0.0.1/8", "after its prefix"), ("10.64.0.0/9", "after its prefix"),
    ])
    func invalidNetworksAreRefused(entry: String, rule: String) {
        let error = expectThrows(TrustedProxies.InvalidNetwork.self) { try TrustedProxies([entry]) }
        expectEqual(error?.entry, entry)
        expectEqual(error?.rule.contains(rule), true)
    }

    @Test(arguments: 1...4 as ClosedRange<UInt64>)
    func nothingThatAClientSendsChangesItsAddress(seed: UInt64) {
        var chains = RandomChains(random: SeededGenerator(seed: seed))
        for _ in 0..<500 {
            let address = chains.clientAddress()
            let forwarded = chains.lines(from: address, .forwarded)
            let forwardedFor = chains.lines(from: address, .forwardedFor)
            let noise = [chains.noise()]
            expectEqual(client(forwarded: forwarded), address, "\(forwarded)")
            expectEqual(client(forwardedFor: forwardedFor), address, "\(forwardedFor)")
            expectEqual(client(forwarded: forwarded, forwardedFor: forwardedFor), address)
            expectContains([address, Self.peer], client(forwarded: forwarded, forwardedFor: noise), "\(noise)")
            expectContains([address, Self.peer], client(forwarded: noise, forwardedFor: forwardedFor), "\(noise)")
        }
    }
}

/// Generates headers as a chain of trusted proxies writes them, after arbitrary text from the client.
private struct RandomChains {
    var random: SeededGenerator

    private static let pieces = [
        "198.51.100.9", "for=198.51.100.9", "10.0.0.2", "for=", "unknown", "::", "1", ".", ":", "[", "]", "\"", "\"",
        "\\", ",", ",", ";", "=", " ", "\t", "_", "%", "\u{301}", "é",
    ]

    private mutating func number(_ range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &random) }

    private mutating func one(of texts: [String]) -> String { texts[number(0...texts.count - 1)] }

    mutating func noise() -> String {
        var text = ""
        for _ in 0..<number(0...8) { text += one(of: Self.pieces) }
        return text
    }

    mutating func clientAddress() -> String {
        number(0...1) == 0 ? "203.0.113.\(number(0...255))" : "2001:db8::" + String(number(1...0xFFFF), radix: 16)
    }

    mutating func lines(from client: String, _ syntax: ForwardedHops.Syntax) -> [String] {
        var hops = [client]
        for _ in 0..<number(0...3) { hops.append(one(of: ["10.0.0.2", "10.99.1.1", "192.0.2.1", "fd00::2"])) }
        var lines = [noise()]
        for hop in hops {
            let text = entry(hop, syntax)
            let separator = one(of: [",", ", ", " ,\t", ",,"])
            if number(0...2) == 0 { lines.append(text) } else { lines[lines.count - 1] += separator + text }
        }
        return lines
    }

    private mutating func entry(_ address: String, _ syntax: ForwardedHops.Syntax) -> String {
        let ipv4 = [address, "\(address):4711", "::ffff:\(address)", "[::ffff:\(address)]:80"]
        let ipv6 = [address, address.uppercased(), "[\(address)]", "[\(address)]:4711", "[\(address)]:_port"]
        let node = one(of: address.contains(":") ? ipv6 : ipv4)
        let value = one(of: [node, "\"\(node)\""])
        guard syntax == .forwarded else { return value }
        let before = one(of: ["", "proto=https;", "by=198.51.100.9; ", #"host="a,b";"#])
        let name = one(of: ["for", "For", "FOR"])
        let after = one(of: ["", ";", ";proto=https", #";host="\";for=198.51.100.9,\\""#])
        return "\(before)\(name)=\(value)\(after)"
    }
}

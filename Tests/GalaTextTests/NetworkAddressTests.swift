import GalaText
import TestAssertions
import Testing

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

    /// A spelling that the system resolves must not be mistaken for a host name.
    @Test func everySpellingOfAnIPv4AddressIsRecognized() {
        for text in [
            "127.0.0.1.", "127.1", "127.0.1", "2130706433", "0x7f000001", "0X7F.1", "0177.0.0.01", "017700000001",
        ] {
            expectEqual(NetworkAddress(host: text)?.bytes, [127, 0, 0, 1], "\(text)")
            expectNil(NetworkAddress(literal: text), "\(text)")
        }
    }

    @Test func textAfterAnAddressIsNotIgnored() {
        for text in ["127.0.0.1 example.org", "127.0.0.1\n", "127.0.0.1\0.example.org", "::1\0x", "127.0.0.1%:"] {
            expectNil(NetworkAddress(host: text), "\(text)")
            expectNil(NetworkAddress(literal: text), "\(text)")
        }
    }

    @Test func anAddressIsPrintedInItsShortForm() {
        for (text, printed) in [("10.0.0.1", "10.0.0.1"), ("2001:DB8:0:0:0:0:0:1", "2001:db8::1")] {
            expectEqual(NetworkAddress(literal: text)?.description, printed)
        }
    }
}

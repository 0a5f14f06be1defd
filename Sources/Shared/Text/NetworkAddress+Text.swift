import Glibc

extension NetworkAddress: CustomStringConvertible {
    /// The dotted form for IPv4, or the short form of RFC 5952 for IPv6. An IPv4-mapped address is parsed and printed
    /// as IPv6.
    public var description: String {
        let family = bytes.count == 4 ? AF_INET : AF_INET6
        return withUnsafeTemporaryAllocation(of: CChar.self, capacity: Int(INET6_ADDRSTRLEN)) { buffer in
            guard let text = inet_ntop(family, bytes, buffer.baseAddress, socklen_t(buffer.count)) else {
                preconditionFailure("the buffer must fit every address")
            }
            return String(cString: text)
        }
    }

    /// Parses a URL's host as an address literal. Returns nil for a name that needs a DNS lookup.
    ///
    /// Accepts every form that the system resolver treats as an address: `127.1`, `0x7f000001`, `017700000001`, and
    /// IPv6 with or without brackets. `localhost` and its subdomains are loopback (RFC 6761).
    public init?(host: String) {
        var name = host.lowercased()
        if name.last == "." { name.removeLast() }
        if name == "localhost" || name.hasSuffix(".localhost") {
            self.init([127, 0, 0, 1])
        } else if name.contains(":") {
            if name.first == "[", name.last == "]" { name = String(name.dropFirst().dropLast()) }
            // A zone (`fe80::1%eth0`) only selects the interface and does not change the address.
            let address = String(name.prefix { $0 != "%" })
            guard address.contains(":") else { return nil }
            self.init(literal: address)
        } else {
            var address = in_addr()
            guard Self.isOneWord(name), inet_aton(name, &address) != 0 else { return nil }
            self.init(withUnsafeBytes(of: address) { Array($0) })
        }
    }

    /// Parses only the standard notations: four decimal numbers without leading zeros, or IPv6 without brackets or a
    /// zone.
    package init?(literal: String) {
        let isIPv6 = literal.utf8.contains(UInt8(ascii: ":"))
        var bytes = [UInt8](repeating: 0, count: isIPv6 ? 16 : 4)
        guard Self.isOneWord(literal), inet_pton(isIPv6 ? AF_INET6 : AF_INET, literal, &bytes) == 1 else { return nil }
        self.init(bytes)
    }

    /// libc ignores what follows a NUL, and `inet_aton` also ignores what follows white space.
    private static func isOneWord(_ text: String) -> Bool { text.utf8.allSatisfy { $0 > UInt8(ascii: " ") } }
}

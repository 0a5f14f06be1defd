/// A host name or IP address, and a port. Its text is `HOST:PORT`, with an IPv6 address in brackets.
package struct HostAndPort: Hashable, Sendable, CustomStringConvertible {
    /// An IPv6 address has no brackets here.
    package let host: String
    package let port: Int

    package init(host: String, port: Int) {
        self.host = host
        self.port = port
    }

    /// Parses `HOST:PORT`, and returns nil for any other text.
    ///
    /// - Parameter ports: The valid ports. Port 0 is useful only to a listener that lets the system choose.
    package init?(_ text: String, ports: ClosedRange<UInt16> = 1...65_535) {
        guard let colon = text.lastIndex(of: ":"), let port = UInt16(text[text.index(after: colon)...]),
            ports.contains(port)
        else { return nil }
        var host = text[..<colon]
        if host.first == "[", host.last == "]" {
            host = host.dropFirst().dropLast()
        } else if host.contains(":") {
            return nil
        }
        guard !host.isEmpty, !host.contains("/"), !host.contains(" ") else { return nil }
        self.init(host: String(host), port: Int(port))
    }

    package var description: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }

    /// Whether the host is known to be this machine without a DNS lookup.
    package var isLoopback: Bool { NetworkAddress(host: host)?.isLoopback == true }

    /// Whether this is a listen address for all interfaces, which no other machine can connect to.
    package var isWildcard: Bool { host == "0.0.0.0" || host == "::" }
}

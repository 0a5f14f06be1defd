import FoundationEssentials

/// The scheme and the host of a URL, which decide where a request to it goes.
package struct URLOrigin: Hashable, Sendable {
    /// The scheme in lowercase.
    package let scheme: String
    /// A name or an IP address. An IPv6 address keeps its brackets.
    package let host: String

    /// Returns nil unless the text is an absolute URL with a host, a valid port if it has one, and no user name.
    package init?(of url: String) {
        guard !Self.hasAmbiguousAuthority(url), let parts = URLComponents(string: url), let scheme = parts.scheme,
            let host = parts.host, !host.isEmpty
        else { return nil }
        if parts.rangeOfPort != nil {
            guard let port = parts.port, (1...65_535).contains(port) else { return nil }
        }
        if host.first == "[", NetworkAddress(host: host) == nil { return nil }
        self.scheme = scheme.lowercased()
        self.host = host
    }

    /// Whether a user name, a backslash or a percent sign precedes the path. Foundation, libcurl and browsers can each
    /// find another host in such a URL.
    private static func hasAmbiguousAuthority(_ url: String) -> Bool {
        let authority = url.utf8.drop { $0 != UInt8(ascii: "/") }.dropFirst(2).prefix { !"/?#".utf8.contains($0) }
        return authority.contains { #"@\%"#.utf8.contains($0) }
    }
}

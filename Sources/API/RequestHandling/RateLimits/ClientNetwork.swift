import GalaText

/// Groups unauthenticated clients by network for rate limiting.
package enum ClientNetwork {
    /// Returns an IPv4 address unchanged, or the /64 prefix of an IPv6 address, because one client controls a whole
    /// /64.
    package static func name(of address: String) -> String {
        guard address.contains(":"), let parsed = NetworkAddress(literal: address)?.unmapped else { return address }
        // An IPv4-mapped address counts as its IPv4 address.
        if parsed.bytes.count == 4 { return parsed.description }
        return parsed.bytes[..<8].map { String($0, radix: 16) }.joined(separator: ":") + "/64"
    }
}

import Glibc

/// Groups unauthenticated clients by network for rate limiting.
package enum ClientNetwork {
    /// Returns an IPv4 address unchanged, or the /64 prefix of an IPv6 address, because one client controls a whole
    /// /64.
    package static func name(of address: String) -> String {
        var octets = [UInt8](repeating: 0, count: 16)
        // An IPv4-mapped address counts as its IPv4 address.
        guard address.contains(":"), inet_pton(AF_INET6, address, &octets) == 1 else { return address }
        if octets.starts(with: [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF]) {
            return octets[12...].map { "\($0)" }.joined(separator: ".")
        }
        return octets[..<8].map { String($0, radix: 16) }.joined(separator: ":") + "/64"
    }
}

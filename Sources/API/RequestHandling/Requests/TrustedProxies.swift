import GalaText

/// The reverse proxies whose `Forwarded` and `X-Forwarded-For` headers name the client.
///
///     X-Forwarded-For: 198.51.100.9, 203.0.113.7, 10.0.0.2      peer: 10.0.0.1
///                      unverified    the client   trusted             trusted
///
/// Each trusted hop vouches only for the entry to its left, so the client is the first untrusted address from the
/// right. If the entries end before that, the last trusted hop counts as the client.
package struct TrustedProxies: Hashable, Sendable {
    /// An entry that is not a valid network.
    package struct InvalidNetwork: Error, Hashable {
        package let entry: String
        package let rule: String
    }

    private var blocks4: [NetworkAddress.Block] = []
    private var blocks6: [NetworkAddress.Block] = []

    /// Trusts no proxy.
    package init() {}

    /// - Parameter networks: IP addresses or CIDR blocks.
    package init(_ networks: [String]) throws(InvalidNetwork) {
        for network in networks {
            let block = try Self.block(network)
            if block.start.count == 4 { blocks4.append(block) } else { blocks6.append(block) }
        }
    }

    package var isEmpty: Bool { blocks4.isEmpty && blocks6.isEmpty }

    /// Returns whether a connection's remote address is that of a trusted proxy.
    package func trusts(peer: String) -> Bool {
        guard !isEmpty, let address = NetworkAddress(literal: peer) else { return false }
        return contains(address.unmapped)
    }

    /// Returns the address of a request's client.
    ///
    /// Most proxies write one of the headers and pass the other through from the client, and a request does not show
    /// which is which. So if both are present and name different clients, neither counts.
    ///
    /// - Parameters:
    ///   - peer: The connection's remote address.
    ///   - forwarded: The values of the `Forwarded` header.
    ///   - forwardedFor: The values of the `X-Forwarded-For` header.
    package func client(peer: String, forwarded: [String], forwardedFor: [String]) -> String {
        guard trusts(peer: peer) else { return peer }
        let standard = client(in: ForwardedHops(forwarded, .forwarded))
        let customary = client(in: ForwardedHops(forwardedFor, .forwardedFor))
        guard forwarded.isEmpty || forwardedFor.isEmpty || standard == customary,
            let address = standard ?? customary
        else { return peer }
        // A connection's remote address has the same form, so a client has one name in limits and logs.
        return address.description
    }

    private func client(in hops: ForwardedHops) -> NetworkAddress? {
        var farthest: NetworkAddress?
        for hop in hops {
            guard contains(hop) else { return hop }
            farthest = hop
        }
        return farthest
    }

    private func contains(_ address: NetworkAddress) -> Bool {
        (address.bytes.count == 4 ? blocks4 : blocks6).contains { $0.contains(address.bytes) }
    }

    private static func block(_ entry: String) throws(InvalidNetwork) -> NetworkAddress.Block {
        let parts = entry.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
        guard let written = NetworkAddress(literal: String(parts[0])) else {
            throw InvalidNetwork(entry: entry, rule: "must be an IP address or a CIDR network, such as 10.0.0.0/8")
        }
        let start = written.unmapped.bytes
        let maxBits = 8 * written.bytes.count
        let mappingBits = maxBits - 8 * start.count
        // A prefix of zero bits would trust every client to name its own address.
        let lengths = (mappingBits + 1)...maxBits
        let digits = parts.count == 2 ? String(parts[1]) : String(maxBits)
        guard let length = Int(digits), String(length) == digits, lengths.contains(length) else {
            let rule = "must have a prefix length from \(lengths.lowerBound) to \(lengths.upperBound)"
            throw InvalidNetwork(entry: entry, rule: rule)
        }
        let bits = length - mappingBits
        for bit in bits..<8 * start.count where start[bit / 8] & (UInt8(0x80) >> (bit % 8)) != 0 {
            throw InvalidNetwork(entry: entry, rule: "must have no address bits set after its prefix")
        }
        return NetworkAddress.Block(start, bits)
    }
}

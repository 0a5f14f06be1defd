/// An IPv4 or IPv6 address, classified as public or not.
///
/// Nodes call user-supplied URLs. To prevent server-side request forgery, such a call must not reach the node's own
/// ports, its network, or a cloud metadata service. An address is public only if it is not reserved (IANA
/// special-purpose registries, RFC 6890) and any IPv4 address embedded in it is public too.
public struct NetworkAddress: Hashable, Sendable {
    /// 4 or 16 bytes in network order.
    public let bytes: [UInt8]

    /// Returns nil unless there are 4 or 16 bytes.
    public init?(_ bytes: [UInt8]) {
        guard bytes.count == 4 || bytes.count == 16 else { return nil }
        self.bytes = bytes
    }

    public var isLoopback: Bool {
        if let inner = mappedIPv4 { return inner.isLoopback }
        return bytes.count == 4 ? bytes[0] == 127 : bytes == Self.loopback6
    }

    /// Whether the address is globally routable.
    public var isPublic: Bool {
        if bytes.count == 4 { return !Self.reserved4.contains { $0.contains(bytes) } }
        if let inner = mappedIPv4 ?? translatedIPv4 { return inner.isPublic }
        // Only 2000::/3 is allocated for global unicast.
        return bytes[0] & 0xE0 == 0x20 && !Self.reserved6.contains { $0.contains(bytes) }
    }

    /// The same address, as IPv4 if it is IPv4-mapped.
    package var unmapped: NetworkAddress { mappedIPv4 ?? self }

    /// The IPv4 address in an IPv4-mapped address, `::ffff:a.b.c.d`.
    private var mappedIPv4: NetworkAddress? {
        bytes.count == 16 && bytes[..<12] == Self.mapped[...] ? NetworkAddress(Array(bytes[12...])) : nil
    }

    /// The IPv4 address that a translator forwards to: NAT64 (`64:ff9b::/96`, RFC 6052) or 6to4 (`2002::/16`, RFC
    /// 3056).
    private var translatedIPv4: NetworkAddress? {
        guard bytes.count == 16 else { return nil }
        if bytes[..<12] == Self.translated[...] { return NetworkAddress(Array(bytes[12...])) }
        if bytes[0] == 0x20, bytes[1] == 0x02 { return NetworkAddress(Array(bytes[2..<6])) }
        return nil
    }

    private static let loopback6: [UInt8] = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1]
    private static let mapped: [UInt8] = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF]
    private static let translated: [UInt8] = [0, 0x64, 0xFF, 0x9B, 0, 0, 0, 0, 0, 0, 0, 0]

    /// A CIDR block.
    package struct Block: Hashable, Sendable {
        package let start: [UInt8]
        let bits: Int

        package init(_ start: [UInt8], _ bits: Int) {
            self.start = start
            self.bits = bits
        }

        /// - Parameter bytes: An address of the same family as the block.
        package func contains(_ bytes: [UInt8]) -> Bool {
            for index in start.indices {
                let counted = min(8, max(0, bits - 8 * index))
                let mask = UInt8(truncatingIfNeeded: 0xFF00 >> counted)
                if (bytes[index] ^ start[index]) & mask != 0 { return false }
            }
            return true
        }
    }

    private static let reserved4 = [
        Block([0], 8),  // this network
        Block([10], 8),  // private
        Block([100, 64], 10),  // carrier-grade NAT
        Block([127], 8),  // loopback
        Block([169, 254], 16),  // link-local, including cloud metadata services
        Block([172, 16], 12),  // private
        Block([192, 0, 0], 24),  // IETF protocol assignments
        Block([192, 0, 2], 24),  // documentation
        Block([192, 88, 99], 24),  // 6to4 relays
        Block([192, 168], 16),  // private
        Block([198, 18], 15),  // benchmarks
        Block([198, 51, 100], 24),  // documentation
        Block([203, 0, 113], 24),  // documentation
        Block([224], 4),  // multicast
        Block([240], 4),  // reserved, broadcast
    ]

    private static let reserved6 = [
        Block([0x20, 0x01, 0x00], 23),  // IETF protocol assignments: Teredo, benchmarks, ORCHID
        Block([0x20, 0x01, 0x0D, 0xB8], 32),  // documentation
        Block([0x3F, 0xFF, 0x00], 20),  // documentation
    ]
}

extension NetworkAddress: CustomStringConvertible {
    /// The dotted form for IPv4, or eight uncompressed hexadecimal groups for IPv6. An IPv4-mapped address is parsed
    /// and printed as IPv6.
    public var description: String {
        if bytes.count == 4 { return bytes.map(String.init).joined(separator: ".") }
        return stride(from: 0, to: 16, by: 2)
            .map { String(Int(bytes[$0]) << 8 | Int(bytes[$0 + 1]), radix: 16) }
            .joined(separator: ":")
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
            let address = name.prefix { $0 != "%" }
            guard let bytes = Self.ipv6(address) else { return nil }
            self.init(bytes)
        } else {
            guard let bytes = Self.ipv4(name[...], isStrict: false) else { return nil }
            self.init(bytes)
        }
    }

    /// Parses only the standard notations: four decimal numbers without leading zeros, or IPv6 without brackets or a
    /// zone.
    package init?(literal: String) {
        let isIPv6 = literal.contains(":")
        guard let bytes = isIPv6 ? Self.ipv6(literal[...]) : Self.ipv4(literal[...], isStrict: true) else { return nil }
        self.init(bytes)
        guard isIPv6 || description == literal else { return nil }
    }

    /// Parses `a.b.c.d`. Unless strict, follows `inet_aton`: one to four numbers, the last of which fills the remaining
    /// bytes, with a `0` prefix for octal and `0x` for hexadecimal.
    private static func ipv4(_ text: Substring, isStrict: Bool) -> [UInt8]? {
        var numbers: [UInt32] = []
        for part in text.split(separator: ".", omittingEmptySubsequences: false) {
            guard let number = isStrict ? decimal(part) : number(part) else { return nil }
            numbers.append(number)
        }
        guard let last = numbers.popLast(), numbers.count < 4, !isStrict || numbers.count == 3,
            numbers.allSatisfy({ $0 < 256 }), last >> (32 - 8 * UInt32(numbers.count)) == 0
        else { return nil }
        let rest = (0..<(4 - numbers.count)).reversed().map { UInt8(truncatingIfNeeded: last >> (8 * UInt32($0))) }
        return numbers.map { UInt8($0) } + rest
    }

    private static func decimal(_ text: Substring) -> UInt32? {
        text.utf8.allSatisfy { (48...57).contains($0) } ? UInt32(text) : nil
    }

    private static func number(_ text: Substring) -> UInt32? {
        if text.hasPrefix("0x") {
            let digits = text.dropFirst(2)
            guard digits.first != "+", digits.first != "-" else { return nil }
            return UInt32(digits, radix: 16)
        }
        guard text.utf8.allSatisfy({ (48...57).contains($0) }) else { return nil }
        return text.hasPrefix("0") ? UInt32(text, radix: 8) : UInt32(text)
    }

    /// Parses groups of up to four hexadecimal digits, with at most one `::` and an optional IPv4 address as the last
    /// two groups.
    private static func ipv6(_ text: Substring) -> [UInt8]? {
        var halves = [text]
        if let gap = text.firstRange(of: "::") { halves = [text[..<gap.lowerBound], text[gap.upperBound...]] }
        var sides: [[UInt8]] = []
        for (index, half) in halves.enumerated() {
            guard let side = groups(half, mayEndInIPv4: index == halves.count - 1) else { return nil }
            sides.append(side)
        }
        if sides.count == 1 { return sides[0].count == 16 ? sides[0] : nil }
        let missing = 16 - sides[0].count - sides[1].count
        return missing >= 2 ? sides[0] + [UInt8](repeating: 0, count: missing) + sides[1] : nil
    }

    private static func groups(_ text: Substring, mayEndInIPv4: Bool) -> [UInt8]? {
        if text.isEmpty { return [] }
        let parts = text.split(separator: ":", omittingEmptySubsequences: false)
        var bytes: [UInt8] = []
        for (index, part) in parts.enumerated() {
            if mayEndInIPv4, index == parts.count - 1, part.contains(".") {
                guard let inner = ipv4(part, isStrict: true) else { return nil }
                bytes += inner
            } else {
                guard (1...4).contains(part.utf8.count), part.utf8.first != UInt8(ascii: "+"),
                    part.utf8.first != UInt8(ascii: "-"), let group = UInt16(part, radix: 16)
                else { return nil }
                bytes += [UInt8(group >> 8), UInt8(truncatingIfNeeded: group)]
            }
        }
        return bytes
    }
}

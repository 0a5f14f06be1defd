/// An element of a header such as `Accept-Language` or `Accept-Encoding` (RFC 9110, section 12.4.2).
package struct WeightedChoice: Hashable, Sendable {
    /// In lower case.
    package let name: String
    /// From 0, which means not acceptable, to 1.
    package let weight: Double

    private static let headerBytesLimit = 512

    /// Parses a header such as `de-AT, de;q=0.9, en;q=0.5`, and skips malformed elements.
    package static func list(_ header: String) -> [WeightedChoice] {
        let bytes = header.utf8.prefix(headerBytesLimit).filter { $0 != UInt8(ascii: " ") && $0 != UInt8(ascii: "\t") }
        return bytes.split(separator: UInt8(ascii: ",")).compactMap { element in
            let parts = element.split(separator: UInt8(ascii: ";"), omittingEmptySubsequences: false)
                .map { String(decoding: $0, as: UTF8.self).lowercased() }
            guard !parts[0].isEmpty else { return nil }
            guard parts.count > 1 else { return WeightedChoice(name: parts[0], weight: 1) }
            guard parts[1].hasPrefix("q="), let weight = Double(parts[1].dropFirst(2)), (0...1).contains(weight)
            else { return nil }
            return WeightedChoice(name: parts[0], weight: weight)
        }
    }
}

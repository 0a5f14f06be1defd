import FoundationEssentials

enum JSONOutput {
    /// Prints indented JSON with sorted keys.
    static func write(_ value: some Encodable) throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        Console.write([UInt8](try encoder.encode(value)) + [UInt8(ascii: "\n")])
    }
}

import FoundationEssentials

enum JSONOutput {
    /// Prints indented JSON with sorted keys.
    static func write(_ value: some Encodable) throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        Console.write([UInt8](try encoder.encode(value)) + [UInt8(ascii: "\n")])
    }

    /// Returns one line of JSON, without its line break.
    static func line(_ value: some Encodable) throws -> [UInt8] {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return [UInt8](try encoder.encode(value))
    }
}

import GalaNode

extension SettingsValidator {
    /// Returns nil if the setting is absent or invalid.
    mutating func memoryBytes() -> Int? {
        let bytes: Int?
        switch settings.value(.memory)?.value {
        case nil: return nil
        case .number(let number): bytes = number
        case .text(let text): bytes = Self.bytes(text)
        case .list, .table, .other: bytes = nil
        }
        guard let bytes, bytes >= NodeResources.minMemoryBytes else {
            reject(.memory, "must be at least 1GiB, as a whole number of GiB, MiB or bytes, such as 4GiB or 1536MiB")
            return nil
        }
        return bytes
    }

    private static func bytes(_ text: String) -> Int? {
        let units: [Substring: Int] = ["": 1, "MiB": 1 << 20, "GiB": 1 << 30]
        let digits = text.prefix(while: \.isNumber)
        guard let count = Int(digits), let unit = units[text[digits.endIndex...]], count <= Int.max / unit else {
            return nil
        }
        return count * unit
    }
}

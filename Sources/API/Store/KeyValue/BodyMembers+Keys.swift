import APIRequestHandling
import APISharedServices
import KVService
import KVStore

/// Keys, ranges and versions in JSON bodies.
extension BodyMembers {
    private static let bounds = ["prefix", "start", "end"]

    /// Whether the object names a range instead of a key.
    var hasRange: Bool {
        !contains("key") && !contains("keyBase64") && Self.bounds.contains { contains($0) || contains($0 + "Base64") }
    }

    mutating func key() throws(Problem) -> [UInt8] {
        guard let key = try bytes("key") else {
            _ = try required("key")
            throw .invalid(pointer: pointer("key"), "must be a string")
        }
        return try Self.checked(key, pointer("key"))
    }

    static func checked(_ key: [UInt8], _ pointer: @autoclosure () -> String) throws(Problem) -> [UInt8] {
        guard 1...KeyValueLimits.keyBytes ~= key.count else {
            throw .invalid(pointer: pointer(), "must be from 1 to \(KeyValueLimits.keyBytes) bytes")
        }
        return key
    }

    /// Reads a range. It must be named, because a mistake here could delete everything.
    mutating func selection() throws(Problem) -> KeySelection {
        let selection = KeySelection(prefix: try bound("prefix"), start: try bound("start"), end: try bound("end"))
        guard selection != KeySelection() else {
            throw .invalid(
                pointer: pointer("prefix"),
                "is required unless start or end is given; \"\" selects all keys"
            )
        }
        if let start = selection.start, let end = selection.end, end.lexicographicallyPrecedes(start) {
            throw .invalid(pointer: pointer("end"), "must not be before start")
        }
        return selection
    }

    mutating func base64(_ name: String) throws(Problem) -> [UInt8]? {
        guard let input = optional(name) else { return nil }
        guard case .string(let text) = input else {
            throw .invalid(pointer: pointer(name), "must be a string in base64")
        }
        guard let bytes = Base64.decodePadded(text) else {
            throw .invalid(pointer: pointer(name), "must be base64 with padding")
        }
        return bytes
    }

    /// Reads a version, a token or the id of a lease.
    mutating func timestamp(_ name: String) throws(Problem) -> Timestamp? {
        guard let input = optional(name) else { return nil }
        guard case .string(let text) = input else { throw .invalid(pointer: pointer(name), "must be a string") }
        guard let number = UInt64(text), String(number) == text else {
            let noun = name == "unchangedSince" ? "timestamp" : name
            throw .invalid(pointer: pointer(name), "must be a \(noun) returned by this store")
        }
        return Timestamp(number)
    }

    mutating func integer(_ name: String, in range: ClosedRange<Int64>) throws(Problem) -> Int64? {
        let number = try optionalInteger(name)
        guard number.map(range.contains) ?? true else {
            throw .invalid(pointer: pointer(name), "must be from \(range.lowerBound) to \(range.upperBound)")
        }
        return number
    }

    mutating func refuse(_ names: [String], with other: String) throws(Problem) {
        for name in names where optional(name) != nil {
            throw .invalid(pointer: pointer(name), "must not be given together with \(other)")
        }
    }

    private mutating func bound(_ name: String) throws(Problem) -> [UInt8]? {
        let bound = try bytes(name)
        guard bound?.count ?? 0 <= KeyValueLimits.keyBytes else {
            throw .invalid(pointer: pointer(name), "must be at most \(KeyValueLimits.keyBytes) bytes")
        }
        return bound
    }

    /// Reads text, or base64 under the name followed by `Base64`.
    private mutating func bytes(_ name: String) throws(Problem) -> [UInt8]? {
        if let bytes = try base64(name + "Base64") {
            try refuse([name], with: name + "Base64")
            return bytes
        }
        guard let input = optional(name) else { return nil }
        guard case .string(let text) = input else { throw .invalid(pointer: pointer(name), "must be a string") }
        return Array(text.utf8)
    }
}

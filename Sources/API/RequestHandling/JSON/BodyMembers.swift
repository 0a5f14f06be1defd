import HTTPTypes
package import Hummingbird
import NIOCore

/// The members of a JSON object. The reader takes the ones it knows, and must call ``end()`` to reject the rest.
///
/// Unknown members are rejected rather than ignored: `"anonimous": true` must not produce a donation that names its
/// donor. `null` counts as absent, except in `required`, `take` and `contains`.
package struct BodyMembers {
    private let path: [String]
    private var members: [String: JSONInput]
    private let names: [String]

    /// Parses a request body.
    ///
    /// - Throws: 415 for another media type, 400 for malformed JSON, 422 if the value is not an object.
    package init(of request: Request, _ body: ByteBuffer) throws(Problem) {
        try Self.checkMediaType(request)
        try self.init(JSONParser.parse(body), at: [])
    }

    /// Wraps a value, which must be an object.
    package init(_ value: JSONInput, at path: [String]) throws(Problem) {
        guard case .object(let members) = value else {
            throw .invalid(pointer: JSONPointer.text(path), "must be an object, not \(value.kind)")
        }
        self.path = path
        names = members.map(\.name)
        self.members = Dictionary(uniqueKeysWithValues: members.map { ($0.name, $0.value) })
    }

    /// Accepts JSON, a `+json` media type (RFC 6839), or a missing `Content-Type`.
    package static func checkMediaType(_ request: Request) throws(Problem) {
        guard let mediaType = request.headers[.contentType], !isJSON(mediaType) else { return }
        throw .unsupportedMediaType(expected: "application/json")
    }

    package static func isJSON(_ mediaType: String) -> Bool {
        if mediaType == "application/json" { return true }
        let essence = mediaType.prefix { $0 != ";" && $0 != " " }.lowercased()
        return essence == "application/json" || essence.hasSuffix("+json")
    }

    /// Returns the JSON pointer to a member.
    package func pointer(_ name: String) -> String { JSONPointer.text(path + [name]) }

    /// Returns whether the member is present, even if null.
    package func contains(_ name: String) -> Bool { members[name] != nil }

    /// Takes a member. Returns nil if it is absent.
    package mutating func take(_ name: String) -> JSONInput? { members.removeValue(forKey: name) }

    /// Takes a member. Returns nil if it is absent or null.
    package mutating func optional(_ name: String) -> JSONInput? {
        guard let value = take(name), value != .null else { return nil }
        return value
    }

    /// Takes a required member.
    package mutating func required(_ name: String) throws(Problem) -> JSONInput {
        guard let value = take(name) else { throw .invalid(pointer: pointer(name), "is required") }
        return value
    }

    /// Throws if any member was not taken.
    package func end() throws(Problem) {
        guard let name = names.first(where: { members[$0] != nil }) else { return }
        throw .invalid([
            Problem.ValidationError(
                place: .pointer(pointer(name)),
                code: "unknown-member",
                detail: "is not a known member"
            )
        ])
    }
}

// MARK: Typed values

extension BodyMembers {
    /// Takes a string whose UTF-8 length is within `bytes`. The only control character allowed is the line feed.
    package mutating func string(_ name: String, bytes: ClosedRange<Int>) throws(Problem) -> String {
        try text(required(name), name, bytes)
    }

    /// Like ``string(_:bytes:)``, but returns nil if the member is absent or null.
    package mutating func optionalString(_ name: String, bytes: ClosedRange<Int>) throws(Problem) -> String? {
        guard let value = optional(name) else { return nil }
        return try text(value, name, bytes)
    }

    /// Takes a 64-bit integer.
    package mutating func integer(_ name: String) throws(Problem) -> Int64 { try whole(required(name), name) }

    /// Takes a 64-bit integer. Returns nil if the member is absent or null.
    package mutating func optionalInteger(_ name: String) throws(Problem) -> Int64? {
        guard let value = optional(name) else { return nil }
        return try whole(value, name)
    }

    /// Takes a Boolean. Returns false if the member is absent or null.
    package mutating func flag(_ name: String) throws(Problem) -> Bool { try optionalFlag(name) ?? false }

    /// Takes a Boolean. Returns nil if the member is absent or null.
    package mutating func optionalFlag(_ name: String) throws(Problem) -> Bool? {
        guard let value = optional(name) else { return nil }
        guard case .bool(let flag) = value else {
            throw .invalid(pointer: pointer(name), "must be true or false, not \(value.kind)")
        }
        return flag
    }

    /// Takes an array.
    package mutating func array(_ name: String) throws(Problem) -> [JSONInput] { try elements(required(name), name) }

    /// Takes an array. Returns nil if the member is absent or null.
    package mutating func optionalArray(_ name: String) throws(Problem) -> [JSONInput]? {
        guard let value = optional(name) else { return nil }
        return try elements(value, name)
    }

    private func elements(_ value: JSONInput, _ name: String) throws(Problem) -> [JSONInput] {
        guard case .array(let elements) = value else {
            throw .invalid(pointer: pointer(name), "must be an array, not \(value.kind)")
        }
        return elements
    }

    /// Takes a nested object.
    package mutating func object(_ name: String) throws(Problem) -> BodyMembers {
        try BodyMembers(required(name), at: path + [name])
    }

    /// Returns the members of an array element.
    package func element(_ value: JSONInput, of name: String, at position: Int) throws(Problem) -> BodyMembers {
        try BodyMembers(value, at: path + [name, String(position)])
    }

    private func text(_ value: JSONInput, _ name: String, _ bytes: ClosedRange<Int>) throws(Problem) -> String {
        guard case .string(let text) = value else {
            throw .invalid(pointer: pointer(name), "must be a string, not \(value.kind)")
        }
        guard bytes.contains(text.utf8.count) else {
            throw .invalid(pointer: pointer(name), "must be \(bytes.lowerBound) to \(bytes.upperBound) bytes")
        }
        let hasControls = text.unicodeScalars.contains { $0.properties.generalCategory == .control && $0 != "\n" }
        guard !hasControls else {
            throw .invalid(pointer: pointer(name), "must not contain control characters")
        }
        return text
    }

    private func whole(_ value: JSONInput, _ name: String) throws(Problem) -> Int64 {
        switch value {
        case .integer(let number): return number
        case .otherNumber: throw .invalid(pointer: pointer(name), "must be a whole number of at most 64 bits")
        default: throw .invalid(pointer: pointer(name), "must be a whole number, not \(value.kind)")
        }
    }
}

import NIOCore

/// A parsed JSON value (RFC 8259). Because it carries money, nothing is guessed, dropped or rounded.
///
/// Numbers that are not integers or do not fit in 64 bits keep their source text, so that code expecting an integer
/// rejects them instead of using an approximation.
package enum JSONInput: Hashable, Sendable {
    case null
    case bool(Bool)
    case integer(Int64)
    /// The source text of a number that is not an integer literal or is too large.
    case otherNumber(String)
    case string(String)
    case array([JSONInput])
    /// Members in source order, with unique names.
    case object([Member])

    package struct Member: Hashable, Sendable {
        package let name: String
        package let value: JSONInput

        package init(name: String, value: JSONInput) {
            self.name = name
            self.value = value
        }
    }

    /// The value's type, for error messages.
    package var kind: String {
        switch self {
        case .null: "null"
        case .bool: "true or false"
        case .integer, .otherNumber: "a number"
        case .string: "a string"
        case .array: "an array"
        case .object: "an object"
        }
    }

    /// Returns a member, or nil if this is not an object that has it.
    package func value(of name: String) -> JSONInput? {
        guard case .object(let members) = self else { return nil }
        return members.first { $0.name == name }?.value
    }

    /// Returns a member that is a string.
    package func text(of name: String) -> String? {
        if case .string(let text)? = value(of: name) { text } else { nil }
    }

    /// Appends the canonical form: members sorted by the bytes of their names, and no whitespace.
    ///
    /// Two values have the same canonical form if and only if they differ at most in the order of their members. `1.5`
    /// and `1.50` are different values.
    func writeCanonically(into buffer: inout ByteBuffer) {
        switch self {
        case .null: buffer.writeStaticString("null")
        case .bool(let value): buffer.writeString(value ? "true" : "false")
        case .integer(let number): buffer.writeString(String(number))
        case .otherNumber(let text): buffer.writeString(text)
        case .string(let text): buffer.writeJSONString(text)
        case .array(let elements):
            buffer.writeStaticString("[")
            for (position, element) in elements.enumerated() {
                if position > 0 { buffer.writeStaticString(",") }
                element.writeCanonically(into: &buffer)
            }
            buffer.writeStaticString("]")
        case .object(let members):
            buffer.writeStaticString("{")
            let sorted = members.sorted { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }
            for (position, member) in sorted.enumerated() {
                if position > 0 { buffer.writeStaticString(",") }
                buffer.writeJSONString(member.name)
                buffer.writeStaticString(":")
                member.value.writeCanonically(into: &buffer)
            }
            buffer.writeStaticString("}")
        }
    }
}

package import DomainCore
package import NIOCore

/// A JSON value for output (RFC 8259). Members keep their order, so responses are deterministic.
///
/// Handwritten because key-value responses are on the hot path, where `JSONEncoder` would dominate the cost.
package enum JSON: Sendable {
    case null
    case bool(Bool)
    case int(Int)
    /// A number with a fraction, as JSON text.
    case number(String)
    case string(String)
    /// Bytes in base64 (RFC 4648, section 4), with padding.
    case base64([UInt8])
    case array([JSON])
    case object([(name: String, value: JSON)])

    /// Returns a string, or null for nil.
    package static func optional(_ text: String?) -> JSON { text.map(JSON.string) ?? .null }

    /// The serialized value.
    package var text: ByteBuffer {
        var buffer = ByteBufferAllocator().buffer(capacity: 256)
        write(into: &buffer)
        return buffer
    }

    /// Appends the serialized value to a buffer.
    package func write(into buffer: inout ByteBuffer) {
        switch self {
        case .null: buffer.writeStaticString("null")
        case .bool(true): buffer.writeStaticString("true")
        case .bool(false): buffer.writeStaticString("false")
        case .int(let number): buffer.writeString(String(number))
        case .number(let text): buffer.writeString(text)
        case .string(let text): buffer.writeJSONString(text)
        case .base64(let bytes):
            buffer.writeStaticString("\"")
            buffer.writeString(Base64.encodePadded(bytes))
            buffer.writeStaticString("\"")
        case .array(let elements):
            buffer.writeStaticString("[")
            for (position, element) in elements.enumerated() {
                if position > 0 { buffer.writeStaticString(",") }
                element.write(into: &buffer)
            }
            buffer.writeStaticString("]")
        case .object(let members):
            buffer.writeStaticString("{")
            for (position, member) in members.enumerated() {
                if position > 0 { buffer.writeStaticString(",") }
                buffer.writeJSONString(member.name)
                buffer.writeStaticString(":")
                member.value.write(into: &buffer)
            }
            buffer.writeStaticString("}")
        }
    }
}

extension JSON {
    /// An amount of money: `{"amount", "currency"}`.
    package static func money(_ money: Money) -> JSON {
        .object([("amount", .int(Int(money.amount))), ("currency", .string(money.currency.code))])
    }
}

extension ByteBuffer {
    /// Appends a quoted and escaped JSON string.
    ///
    /// Also escapes U+2028 and U+2029, so that the output can be embedded in a script, and DEL, which terminals
    /// swallow.
    package mutating func writeJSONString(_ text: String) {
        writeInteger(UInt8(ascii: "\""))
        defer { writeInteger(UInt8(ascii: "\"")) }
        if text.isPlainInJSON {
            writeString(text)
            return
        }
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\"": writeStaticString("\\\"")
            case "\\": writeStaticString("\\\\")
            case "\n": writeStaticString("\\n")
            case "\r": writeStaticString("\\r")
            case "\t": writeStaticString("\\t")
            case "\u{00}"..."\u{1F}", "\u{7F}", "\u{2028}", "\u{2029}":
                let digits = String(scalar.value, radix: 16)
                writeStaticString("\\u")
                writeRepeatingByte(UInt8(ascii: "0"), count: 4 - digits.utf8.count)
                writeString(digits)
            default: writeBytes(UTF8.encode(scalar) ?? UTF8.encodedReplacementCharacter)
            }
        }
    }
}

extension String {
    /// Whether the string needs no escaping, which is the common case. Conservative: 0xE2 starts U+2028, but also many
    /// other characters.
    package var isPlainInJSON: Bool {
        var text = self
        return text.withUTF8 { bytes in
            bytes.allSatisfy { byte in
                byte >= 0x20 && byte != UInt8(ascii: "\"") && byte != UInt8(ascii: "\\") && byte != 0x7F && byte != 0xE2
            }
        }
    }
}

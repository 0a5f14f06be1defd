package import DomainCore
package import KVStore
package import NIOCore

/// Declares both the JSON serialization of a value and its schema.
///
///     static let full = ResponseSchema<Organization>("Organization", [
///         .id("id") { $0.id },
///         .text("name") { $0.name },
///         .text("motto", .orAbsent) { $0.motto },
///         .time("createdAt") { $0.createdAt },
///     ])
package struct ResponseSchema<Value>: Sendable {
    package let schema: Schema
    /// Appends the JSON of a value.
    package let write: @Sendable (Value, inout ByteBuffer) -> Void

    package init(_ schema: Schema, _ write: @escaping @Sendable (Value, inout ByteBuffer) -> Void) {
        self.schema = schema
        self.write = write
    }

    /// Creates an object schema.
    ///
    /// - Parameter name: A name that is unique in the OpenAPI document.
    package init(_ name: String, about: String = "", _ members: [Member]) {
        let parts = members.map { Schema.Member(name: $0.name, schema: $0.schema, isRequired: $0.isRequired) }
        self.init(Schema.object(parts).described(about).named(name)) { value, text in
            text.writeStaticString("{")
            var isFirst = true
            for member in members where member.write(value, &text, isFirst) { isFirst = false }
            text.writeStaticString("}")
        }
    }

    /// Serializes a value.
    package func text(_ value: Value) -> ByteBuffer {
        var text = ByteBufferAllocator().buffer(capacity: 512)
        write(value, &text)
        return text
    }

    /// Adapts this schema to a type that contains the value.
    package func of<Whole>(_ part: @escaping @Sendable (Whole) -> Value) -> ResponseSchema<Whole> {
        let write = write
        return ResponseSchema<Whole>(schema) { whole, text in write(part(whole), &text) }
    }

    /// How a nil member is serialized.
    package enum Absence: Sendable {
        /// The member is omitted.
        case orAbsent
        /// The member is null.
        case orNull
    }

    /// A member of an object.
    package struct Member: Sendable {
        package let name: String
        package let schema: Schema
        package let isRequired: Bool
        /// Appends the member, preceded by a comma unless it is the first. Returns false if it is omitted.
        package let write: @Sendable (Value, inout ByteBuffer, _ isFirst: Bool) -> Bool

        package init(
            name: String,
            schema: Schema,
            isRequired: Bool,
            write: @escaping @Sendable (Value, inout ByteBuffer, _ isFirst: Bool) -> Bool
        ) {
            self.name = name
            self.schema = schema
            self.isRequired = isRequired
            self.write = write
        }
    }
}

extension ResponseSchema where Value: Record {
    /// This schema, adapted to a stored record with its version.
    package var stored: ResponseSchema<Stored<Value>> { of { $0.record } }
}

// MARK: Members

extension ResponseSchema.Member {
    /// A required member of any type.
    package static func member<Part>(
        _ name: String,
        _ valueSchema: ResponseSchema<Part>,
        _ about: String = "",
        _ part: @escaping @Sendable (Value) -> Part
    ) -> Self {
        let heads = heads(name)
        return Self(name: name, schema: valueSchema.schema.described(about), isRequired: true) { value, text, isFirst in
            text.writeString(isFirst ? heads.first : heads.later)
            valueSchema.write(part(value), &text)
            return true
        }
    }

    /// An optional member.
    package static func member<Part>(
        _ name: String,
        _ valueSchema: ResponseSchema<Part>,
        _ absence: ResponseSchema.Absence,
        _ about: String = "",
        _ part: @escaping @Sendable (Value) -> Part?
    ) -> Self {
        let heads = heads(name)
        let schema = absence == .orNull ? valueSchema.schema.orNull : valueSchema.schema
        return Self(name: name, schema: schema.described(about), isRequired: absence == .orNull) {
            value,
            text,
            isFirst in
            let part = part(value)
            if part == nil, absence == .orAbsent { return false }
            text.writeString(isFirst ? heads.first : heads.later)
            if let part { valueSchema.write(part, &text) } else { text.writeStaticString("null") }
            return true
        }
    }

    private static func heads(_ name: String) -> (first: String, later: String) {
        let head = String(buffer: JSON.string(name).text) + ":"
        return (head, "," + head)
    }

    package static func id(
        _ name: String,
        _ about: String = "",
        _ part: @escaping @Sendable (Value) -> some Identifier
    ) -> Self { member(name, .id, about) { part($0).rawValue } }

    package static func id(
        _ name: String,
        _ absence: ResponseSchema.Absence,
        _ about: String = "",
        _ part: @escaping @Sendable (Value) -> (some Identifier)?
    ) -> Self { member(name, .id, absence, about) { part($0)?.rawValue } }

    package static func text(
        _ name: String,
        _ about: String = "",
        _ part: @escaping @Sendable (Value) -> String
    ) -> Self {
        member(name, .text, about, part)
    }

    package static func text(
        _ name: String,
        _ absence: ResponseSchema.Absence,
        _ about: String = "",
        _ part: @escaping @Sendable (Value) -> String?
    ) -> Self { member(name, .text, absence, about, part) }

    package static func integer(
        _ name: String,
        _ about: String = "",
        _ part: @escaping @Sendable (Value) -> Int64
    ) -> Self {
        member(name, .integer, about, part)
    }

    package static func integer(
        _ name: String,
        _ absence: ResponseSchema.Absence,
        _ about: String = "",
        _ part: @escaping @Sendable (Value) -> Int64?
    ) -> Self { member(name, .integer, absence, about, part) }

    package static func flag(_ name: String, _ about: String = "", _ part: @escaping @Sendable (Value) -> Bool) -> Self
    {
        member(name, .flag, about, part)
    }

    package static func time(
        _ name: String,
        _ about: String = "",
        _ part: @escaping @Sendable (Value) -> Instant
    ) -> Self {
        member(name, .time, about, part)
    }

    package static func time(
        _ name: String,
        _ absence: ResponseSchema.Absence,
        _ about: String = "",
        _ part: @escaping @Sendable (Value) -> Instant?
    ) -> Self { member(name, .time, absence, about, part) }

    package static func date(
        _ name: String,
        _ absence: ResponseSchema.Absence,
        _ about: String = "",
        _ part: @escaping @Sendable (Value) -> CalendarDate?
    ) -> Self { member(name, .date, absence, about, part) }

    package static func money(
        _ name: String,
        _ absence: ResponseSchema.Absence,
        _ about: String = "",
        _ part: @escaping @Sendable (Value) -> Money?
    ) -> Self { member(name, .money, absence, about, part) }

    package static func currency(
        _ name: String,
        _ about: String = "",
        _ part: @escaping @Sendable (Value) -> Currency
    ) -> Self { member(name, .currency, about, part) }

    /// One of a fixed set of strings, such as a status.
    package static func choice(
        _ name: String,
        _ choices: [String],
        _ about: String = "",
        _ part: @escaping @Sendable (Value) -> String
    ) -> Self { member(name, .choice(choices), about, part) }
}

// MARK: Scalars

extension ResponseSchema where Value == UInt64 {
    /// An ID, as a decimal string.
    package static var id: ResponseSchema {
        ResponseSchema(.id) { number, text in
            text.writeStaticString("\"")
            text.writeString(String(number))
            text.writeStaticString("\"")
        }
    }
}

extension ResponseSchema where Value == String {
    package static var text: ResponseSchema { ResponseSchema(.string()) { $1.writeJSONString($0) } }

    package static func choice(_ choices: [String]) -> ResponseSchema {
        ResponseSchema(.choice(choices)) { $1.writeJSONString($0) }
    }
}

extension ResponseSchema where Value == Int64 {
    package static var integer: ResponseSchema { ResponseSchema(.integer()) { $1.writeString(String($0)) } }
}

extension ResponseSchema where Value == Bool {
    package static var flag: ResponseSchema { ResponseSchema(.flag) { $1.writeString($0 ? "true" : "false") } }
}

extension ResponseSchema where Value == Instant {
    package static var time: ResponseSchema { ResponseSchema(.time) { $1.writeJSONString($0.description) } }
}

extension ResponseSchema where Value == CalendarDate {
    package static var date: ResponseSchema { ResponseSchema(.date) { $1.writeJSONString($0.description) } }
}

extension ResponseSchema where Value == Currency {
    package static var currency: ResponseSchema { ResponseSchema(.currency) { $1.writeJSONString($0.code) } }
}

extension ResponseSchema where Value == Money {
    /// `{"amount", "currency"}`.
    package static var money: ResponseSchema { ResponseSchema(.money) { JSON.money($0).write(into: &$1) } }
}

extension ResponseSchema where Value == Timestamp {
    /// A store timestamp, as a decimal string.
    package static var timestamp: ResponseSchema<Timestamp> {
        ResponseSchema(.string(pattern: "^[0-9]{1,20}$")) { $1.writeJSONString(String($0.rawValue)) }
    }
}

extension ResponseSchema {
    package static func list<Element>(of element: ResponseSchema<Element>) -> ResponseSchema where Value == [Element] {
        ResponseSchema(.list(of: element.schema)) { elements, text in
            text.writeStaticString("[")
            for (position, value) in elements.enumerated() {
                if position > 0 { text.writeStaticString(",") }
                element.write(value, &text)
            }
            text.writeStaticString("]")
        }
    }
}

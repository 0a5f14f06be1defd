/// A JSON Schema 2020-12, as used by OpenAPI 3.1.
///
/// A named schema is defined once under `components/schemas` and referenced elsewhere.
package struct Schema: Sendable {
    /// The keywords, in output order.
    private(set) var keywords: [(name: String, value: JSON)]
    package private(set) var name: String?
    /// A human-readable summary, such as `text of 1 to 200 characters`.
    package private(set) var words: String
    package private(set) var about = ""
    /// The members, if this is an object schema.
    package private(set) var members: [Member] = []
    /// The nested schemas.
    private var parts: [Schema]

    package init(_ keywords: [(name: String, value: JSON)], words: String, parts: [Schema] = []) {
        self.keywords = keywords
        self.words = words
        self.parts = parts
    }

    /// The members of this object, of the referenced object, or of this list's elements.
    package var membersWithin: [Member] {
        if !members.isEmpty { return members }
        return parts.count == 1 ? parts[0].membersWithin : []
    }

    /// The JSON at the point of use: a reference if the schema is named, otherwise its definition.
    package var json: JSON {
        guard let name else { return .object(keywords) }
        return .object([("$ref", .string("#/components/schemas/\(name)"))])
    }

    /// The definitions of all named schemas, including nested ones.
    package var definitions: [(name: String, value: JSON)] {
        let within = parts.flatMap(\.definitions)
        guard let name else { return within }
        return [(name, .object(keywords))] + within
    }

    /// Returns the schema as a named component.
    package func named(_ name: String) -> Schema {
        var schema = self
        schema.name = name
        return schema
    }

    /// Returns the schema with a description and an optional example.
    package func described(_ about: String, example: JSON? = nil) -> Schema {
        if about.isEmpty, example == nil { return self }
        // Keywords beside a reference are allowed since OpenAPI 3.1.
        var schema = self
        if name != nil, case .object(let reference) = json { schema = Schema(reference, words: words, parts: [self]) }
        if !about.isEmpty {
            schema.about = about
            schema.keywords.append(("description", .string(about)))
        }
        if let example { schema.keywords.append(("examples", .array([example]))) }
        return schema
    }

    /// The nullable version of this schema.
    package var orNull: Schema {
        if name == nil, let type = keywords.firstIndex(where: { $0.name == "type" }),
            !keywords.contains(where: { $0.name == "enum" })
        {
            var schema = self
            schema.keywords[type].value = .array([keywords[type].value, .string("null")])
            schema.words += ", or null"
            return schema
        }
        return Schema(
            [("anyOf", .array([json, .object([("type", .string("null"))])]))],
            words: words + ", or null",
            parts: [self]
        )
    }
}

// MARK: Kinds

extension Schema {
    /// Any value.
    package static let any = Schema([], words: "anything")
    package static let flag = Schema([("type", .string("boolean"))], words: "true or false")

    /// - Parameters:
    ///   - length: The length in Unicode code points.
    ///   - words: A summary to use instead of the default one.
    package static func string(
        length: ClosedRange<Int>? = nil,
        pattern: String? = nil,
        format: String? = nil,
        words: String? = nil
    ) -> Schema {
        var keywords: [(name: String, value: JSON)] = [("type", .string("string"))]
        if let format { keywords.append(("format", .string(format))) }
        if let length {
            if length.lowerBound > 0 { keywords.append(("minLength", .int(length.lowerBound))) }
            if length.upperBound < .max { keywords.append(("maxLength", .int(length.upperBound))) }
        }
        if let pattern { keywords.append(("pattern", .string(pattern))) }
        return Schema(keywords, words: words ?? length.map { "text of \(span($0)) characters" } ?? "text")
    }

    package static func integer(_ range: ClosedRange<Int64>? = nil) -> Schema {
        var keywords: [(name: String, value: JSON)] = [("type", .string("integer")), ("format", .string("int64"))]
        if let range {
            keywords.append(("minimum", .int(Int(range.lowerBound))))
            if range.upperBound < .max { keywords.append(("maximum", .int(Int(range.upperBound)))) }
        }
        return Schema(
            keywords,
            words: range.map { "whole number, \($0.lowerBound) to \($0.upperBound)" } ?? "whole number"
        )
    }

    package static func choice(_ names: [String]) -> Schema {
        Schema(
            [("type", .string("string")), ("enum", .array(names.map(JSON.string)))],
            words: names.map { "`\($0)`" }.joined(separator: ", ")
        )
    }

    package static func list(of element: Schema, _ count: ClosedRange<Int>? = nil) -> Schema {
        var keywords: [(name: String, value: JSON)] = [("type", .string("array")), ("items", element.json)]
        if let count {
            if count.lowerBound > 0 { keywords.append(("minItems", .int(count.lowerBound))) }
            if count.upperBound < .max { keywords.append(("maxItems", .int(count.upperBound))) }
        }
        return Schema(
            keywords,
            words: "list of " + (count.map { span($0) + " × " } ?? "") + element.words,
            parts: [element]
        )
    }

    /// A member of an object.
    package struct Member: Sendable {
        package let name: String
        package let schema: Schema
        package let isRequired: Bool

        package init(name: String, schema: Schema, isRequired: Bool) {
            self.name = name
            self.schema = schema
            self.isRequired = isRequired
        }
    }

    /// - Parameter isClosed: Whether additional members are rejected.
    package static func object(_ members: [Member], isClosed: Bool = false) -> Schema {
        var keywords: [(name: String, value: JSON)] = [("type", .string("object"))]
        if !members.isEmpty {
            keywords.append(("properties", .object(members.map { ($0.name, $0.schema.json) })))
        }
        let required = members.filter(\.isRequired).map { JSON.string($0.name) }
        if !required.isEmpty { keywords.append(("required", .array(required))) }
        if isClosed { keywords.append(("additionalProperties", .bool(false))) }
        var schema = Schema(keywords, words: "object", parts: members.map(\.schema))
        schema.members = members
        return schema
    }

    /// A page of a list.
    ///
    /// - Parameter more: Additional members of the response.
    package static func page(of item: Schema, more: [Member] = []) -> Schema {
        let next = Schema.string().orNull.described("The cursor of the next page, or null on the last page.")
        return .object(
            more + [
                Member(name: "items", schema: .list(of: item), isRequired: true),
                Member(name: "nextCursor", schema: next, isRequired: true),
            ]
        )
    }

    package static func oneOf(_ schemas: [Schema]) -> Schema {
        Schema(
            [("oneOf", .array(schemas.map(\.json)))],
            words: schemas.map(\.words).joined(separator: "; or "),
            parts: schemas
        )
    }

    package static func anyOf(_ schemas: [Schema]) -> Schema {
        Schema(
            [("anyOf", .array(schemas.map(\.json)))],
            words: schemas.map(\.words).joined(separator: "; or "),
            parts: schemas
        )
    }

    private static func span(_ range: ClosedRange<Int>) -> String {
        range.upperBound == .max ? "at least \(range.lowerBound)" : "\(range.lowerBound) to \(range.upperBound)"
    }

    /// An ID: a 64-bit number encoded as a string, because JavaScript numbers have only 53 bits.
    package static let id = string(pattern: "^[1-9][0-9]{0,18}$", words: "id")
    package static let time = string(format: "date-time", words: "RFC 3339 time")
    package static let date = string(format: "date", words: "date such as 1990-12-31")
    package static let currency = string(pattern: "^[A-Z]{3}$", words: "ISO 4217 currency code")
    package static let money = object([
        Member(name: "amount", schema: integer().described("Minor units of the currency."), isRequired: true),
        Member(name: "currency", schema: currency, isRequired: true),
    ]).named("Money")
}

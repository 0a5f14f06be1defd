extension Schema {
    /// The smallest value that fits a response's schema. It has only the required members, and contains no data. It
    /// replaces the body of a stored response that its caller may no longer read.
    package var placeholder: JSON { Self.placeholder(for: json, Dictionary(definitions) { first, _ in first }) }

    private static func placeholder(for schema: JSON, _ definitions: [String: JSON]) -> JSON {
        if let name = schema["$ref"]?.string?.split(separator: "/").last, let definition = definitions[String(name)] {
            return placeholder(for: definition, definitions)
        }
        // The last alternative of a nullable schema is null.
        if let alternative = (schema["anyOf"] ?? schema["oneOf"])?.elements.last {
            return placeholder(for: alternative, definitions)
        }
        if let choice = schema["enum"]?.elements.first { return choice }
        switch schema["type"]?.string {
        case "object":
            let names = schema["required"]?.elements.compactMap(\.string) ?? []
            return .object(names.map { ($0, placeholder(for: schema["properties"]?[$0] ?? .null, definitions)) })
        case "array": return .array([])
        case "boolean": return .bool(false)
        case "integer", "number": return .int(0)
        case "string": return .string(placeholderText(for: schema))
        default: return .null
        }
    }

    private static func placeholderText(for schema: JSON) -> String {
        switch schema["format"]?.string ?? schema["pattern"]?.string {
        case nil: "[withheld]"
        case "date": "1970-01-01"
        case "date-time": "1970-01-01T00:00:00.000Z"
        // ISO 4217 reserves this code for "no currency".
        case currency.json["pattern"]?.string: "XXX"
        // The other patterns describe IDs and timestamps. No record has this ID.
        default: String(Int64.max)
        }
    }
}

extension JSON {
    fileprivate subscript(name: String) -> JSON? {
        guard case .object(let members) = self else { return nil }
        return members.first { $0.name == name }?.value
    }

    fileprivate var string: String? { if case .string(let text) = self { text } else { nil } }

    fileprivate var elements: [JSON] { if case .array(let elements) = self { elements } else { [] } }
}

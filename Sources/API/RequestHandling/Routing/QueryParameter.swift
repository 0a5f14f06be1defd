/// A route-specific query parameter:
///
///     static let status = QueryParameter("status", .choice(Job.Status.self), "Only jobs with this status.")
package struct QueryParameter<R: Rule>: Sendable {
    package let name: String
    package let rule: R
    package let about: String

    package init(_ name: String, _ rule: R, _ about: String) {
        self.name = name
        self.rule = rule
        self.about = about
    }

    /// - Throws: 422 if the value violates the rule.
    package func value(in query: Query) throws(Problem) -> R.Value? {
        guard let text = try query.text(name) else { return nil }
        var errors = ValidationErrors()
        if let value = rule.read(rule.input(of: text), &errors) { return value }
        throw .invalid(
            errors.all.map { Problem.ValidationError(place: .parameter(name), code: $0.code, detail: $0.detail) }
        )
    }
}

extension Rule {
    /// Converts the text of a query or form field to the JSON type that the rule expects.
    package func input(of text: String) -> JSONInput {
        switch example {
        case .integer: Int64(text).map { .integer($0) } ?? .otherNumber(text)
        case .bool: text == "true" ? .bool(true) : text == "false" ? .bool(false) : .string(text)
        default: .string(text)
        }
    }
}

/// The OpenAPI description of a parameter.
package struct ParameterDescription: Sendable {
    package let name: String
    package let schema: Schema
    package let about: String

    package init(name: String, schema: Schema, about: String) {
        self.name = name
        self.schema = schema
        self.about = about
    }
}

/// A type-erased query parameter.
package protocol DescribedParameter: Sendable { var description: ParameterDescription { get } }

extension QueryParameter: DescribedParameter {
    package var description: ParameterDescription {
        ParameterDescription(name: name, schema: rule.schema, about: about)
    }
}

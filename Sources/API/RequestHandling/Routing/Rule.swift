package import DomainCore

/// Validates and decodes a body member or query parameter, and provides its schema.
///
/// A rule is a small value that does not allocate, so it can be written inline: `.text(1...200)`.
package protocol Rule<Value>: Sendable {
    associatedtype Value

    var schema: Schema { get }
    /// An example of valid input.
    var example: JSONInput { get }

    /// Decodes a value. If it is invalid, records a validation error and returns nil.
    func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> Value?
}

extension Rule {
    /// A placeholder for a missing or invalid value, so that reading can continue. The result is discarded.
    package var placeholder: Value {
        var errors = ValidationErrors()
        guard let value = read(example, &errors) else {
            preconditionFailure("a rule's example is invalid: \(errors.all)")
        }
        return value
    }
}

// MARK: Strings

/// Text whose length is limited in user-perceived characters.
package struct TextRule: Rule {
    let characters: ClosedRange<Int>
    let hasLines: Bool
    package let bytes: ClosedRange<Int>?

    package var schema: Schema { .string(length: characters) }
    package var example: JSONInput {
        let word = "Clean Water"
        if word.count < characters.lowerBound {
            return .string(String(repeating: "a", count: characters.lowerBound))
        }
        return .string(String(word.prefix(characters.upperBound)))
    }

    package func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> String? {
        guard let text = input.plainText(&errors, bytes: bytes) else { return nil }
        var found = ValidationErrorCollector()
        found.check("", text, characters: characters, lines: hasLines)
        for fault in found.faults { errors.add(fault.detail, code: fault.code) }
        return found.faults.isEmpty ? text : nil
    }
}

extension Rule where Self == TextRule {
    /// Text without leading or trailing whitespace, whose length is within `characters`. Nothing is trimmed.
    ///
    /// - Parameters:
    ///   - lines: Whether line breaks are allowed.
    ///   - bytes: A byte limit that is checked first, so that routes that have always reported it still do.
    package static func text(
        _ characters: ClosedRange<Int>,
        lines: Bool = false,
        bytes: ClosedRange<Int>? = nil
    ) -> TextRule { TextRule(characters: characters, hasLines: lines, bytes: bytes) }
}

/// A string whose length is limited in UTF-8 bytes, for machine-generated values such as tokens and external IDs.
package struct BytesRule: Rule {
    package let bytes: ClosedRange<Int>
    let sample: StaticString

    package var schema: Schema { .string(length: bytes) }
    package var example: JSONInput { .string(sample.description) }

    package func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> String? {
        input.plainText(&errors, bytes: bytes)
    }
}

extension Rule where Self == BytesRule {
    package static func bytes(_ bytes: ClosedRange<Int>, example: StaticString = "ada") -> Self {
        Self(bytes: bytes, sample: example)
    }
}

/// A value that is encoded as a string in a specific format.
package protocol ReadFromText: Sendable {
    init?(_ text: String)

    /// Completes the error message “must be …”.
    static var formDescription: String { get }
    static var formSchema: Schema { get }
    static var formExample: String { get }
    /// The allowed length in bytes.
    static var formBytes: ClosedRange<Int> { get }
}

/// A string in the format of a ``ReadFromText`` type, such as a date. The name refers to that format, not to web forms.
package struct FormRule<Value: ReadFromText>: Rule {
    package init() {}

    package var schema: Schema { Value.formSchema }
    package var example: JSONInput { .string(Value.formExample) }

    package func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> Value? {
        guard let text = input.plainText(&errors, bytes: Value.formBytes) else { return nil }
        guard let value = Value(text) else {
            errors.add("must be " + Value.formDescription)
            return nil
        }
        return value
    }
}

extension Currency: ReadFromText {
    package static var formDescription: String { "an ISO 4217 currency code" }
    package static var formSchema: Schema { .currency }
    package static var formExample: String { "USD" }
    package static var formBytes: ClosedRange<Int> { 1...16 }
}

extension Instant: ReadFromText {
    package init?(_ text: String) { self.init(rfc3339: text) }

    package static var formDescription: String { "an RFC 3339 time" }
    package static var formSchema: Schema { .time }
    package static var formExample: String { "2027-05-01T09:00:00+02:00" }
    package static var formBytes: ClosedRange<Int> { 1...64 }
}

extension CalendarDate: ReadFromText {
    package static var formDescription: String { "a date such as 1990-12-31" }
    package static var formSchema: Schema { .date }
    package static var formExample: String { "1990-12-31" }
    package static var formBytes: ClosedRange<Int> { 0...4_096 }
}

extension Rule where Self == FormRule<Currency> { package static var currency: Self { Self() } }
extension Rule where Self == FormRule<Instant> { package static var time: Self { Self() } }
extension Rule where Self == FormRule<CalendarDate> { package static var date: Self { Self() } }

package struct IdentifierRule<ID: Identifier>: Rule {
    package init() {}

    package var schema: Schema { .id }
    package var example: JSONInput { .string("7209164718215168") }

    package func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> ID? {
        guard let text = input.plainText(&errors, bytes: 1...32) else { return nil }
        guard let id = ID(text) else {
            errors.add("must be an id")
            return nil
        }
        return id
    }
}

extension Rule {
    /// An ID, as a decimal string.
    package static func id<ID>(_ type: ID.Type = ID.self) -> Self where Self == IdentifierRule<ID> { Self() }
}

/// An enum whose cases have names in the API, such as roles and statuses.
package protocol NamedCase: CaseIterable, Sendable { var name: String { get } }

package struct ChoiceRule<Value: NamedCase>: Rule {
    private var names: [String] { Value.allCases.map(\.name) }
    package var schema: Schema { .choice(names) }
    package var example: JSONInput { .string(names.first ?? "") }

    package func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> Value? {
        guard let text = input.plainText(&errors) else { return nil }
        guard let value = Value.allCases.first(where: { $0.name == text }) else {
            errors.add("must be one of " + names.joined(separator: ", "))
            return nil
        }
        return value
    }
}

extension Rule {
    /// The name of one of a type's cases.
    package static func choice<Value>(_ type: Value.Type = Value.self) -> Self where Self == ChoiceRule<Value> {
        Self()
    }
}

// MARK: Numbers and flags

package struct IntegerRule: Rule {
    package let range: ClosedRange<Int64>
    package let unit: String

    package init(range: ClosedRange<Int64>, unit: String) {
        self.range = range
        self.unit = unit
    }

    package var schema: Schema { .integer(range) }
    package var example: JSONInput { .integer(min(max(1_250, range.lowerBound), range.upperBound)) }

    package func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> Int64? {
        switch input {
        case .integer(let number) where range.contains(number): return number
        case .integer:
            let bounds = "must be from \(range.lowerBound) to \(range.upperBound)"
            errors.add(unit.isEmpty ? bounds : "\(bounds) \(unit)", code: "out-of-range")
        case .otherNumber: errors.add("must be a whole number of at most 64 bits")
        default: errors.add("must be a whole number, not \(input.kind)")
        }
        return nil
    }
}

extension Rule where Self == IntegerRule {
    /// An integer in a range.
    ///
    /// - Parameter unit: The unit to name in the out-of-range error.
    package static func integer(_ range: ClosedRange<Int64>, unit: String = "") -> Self {
        Self(range: range, unit: unit)
    }

    /// A positive amount of money in minor units.
    package static var amount: Self { Self(range: 1...Money.greatestAmount, unit: "minor units") }
}

/// An ``IntegerRule`` for values that the domain keeps as `Int`.
package struct CountRule: Rule {
    private let rule: IntegerRule
    package let example: JSONInput

    package init(_ range: ClosedRange<some BinaryInteger>, unit: String = "", example: Int64? = nil) {
        rule = IntegerRule(range: Int64(range.lowerBound)...Int64(range.upperBound), unit: unit)
        self.example = example.map(JSONInput.integer) ?? rule.example
    }

    package var schema: Schema { rule.schema }

    package func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> Int? {
        rule.read(input, &errors).map { Int($0) }
    }
}

package struct FlagRule: Rule {
    package var schema: Schema { .flag }
    package var example = JSONInput.bool(true)

    package func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> Bool? {
        if case .bool(let flag) = input { return flag }
        errors.add("must be true or false, not \(input.kind)")
        return nil
    }
}

extension Rule where Self == FlagRule {
    package static var flag: Self { Self() }

    /// A flag that is false in the documentation's example.
    package static var rareFlag: Self { Self(example: .bool(false)) }
}

// MARK: Lists and objects

package struct ListRule<Element: Rule>: Rule {
    package let element: Element
    package let count: ClosedRange<Int>
    package let unit: String

    package var schema: Schema { .list(of: element.schema, count) }
    package var example: JSONInput { .array(Array(repeating: element.example, count: max(1, count.lowerBound))) }

    package func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> [Element.Value]? {
        guard case .array(let inputs) = input else {
            errors.add("must be an array, not \(input.kind)")
            return nil
        }
        // Check the count first, so that an oversized array is not validated element by element.
        guard count.contains(inputs.count) else {
            errors.add("must be \(count.lowerBound) to \(count.upperBound) \(unit)", code: "out-of-range")
            return nil
        }
        var values: [Element.Value] = []
        values.reserveCapacity(inputs.count)
        for (position, input) in inputs.enumerated() {
            let value = errors.within(String(position)) { element.read(input, &$0) }
            if let value { values.append(value) }
        }
        return values
    }
}

extension Rule {
    /// An array whose length is within `count`.
    ///
    /// - Parameter unit: The elements' name in error messages, such as `causes`.
    package static func list<Element>(
        of element: Element,
        _ count: ClosedRange<Int>,
        unit: String = "elements"
    ) -> Self where Self == ListRule<Element> { Self(element: element, count: count, unit: unit) }

    /// A nested object, read like a body.
    package static func object<Value>(
        _ members: @escaping @Sendable (inout Body) -> Value
    ) -> Self where Self == ObjectRule<Value> { Self(members: members) }
}

package struct ObjectRule<Value>: Rule {
    package let members: @Sendable (inout Body) -> Value

    package init(members: @escaping @Sendable (inout Body) -> Value) {
        self.members = members
    }

    package var schema: Schema { Body.describe(members).schema }
    package var example: JSONInput { Body.describe(members).example }

    package func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> Value? {
        Body.read(input, &errors, members)
    }
}

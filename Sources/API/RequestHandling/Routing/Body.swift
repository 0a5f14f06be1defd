/// The members of a JSON object, which a reader function takes one by one:
///
///     static func read(_ body: inout Body) -> Self {
///         Self(name: body.required("name", .text(1...200)), goal: body.optional("goal", .amount))
///     }
///
/// The function never throws. For a missing or invalid member it records a validation error and gets a placeholder, so
/// that the client receives all errors at once. A value with errors never reaches the route. Members that are not read
/// are errors too: `"anonimous": true` must not produce a donation that names its donor.
///
/// The same function generates the schema: it is run on a `Body` that records which members are requested. It must
/// therefore request the same members regardless of their values. Put value-dependent validation in
/// ``check(_:at:code:_:)`` or in a rule.
package struct Body {
    private let members: [JSONInput.Member]
    private var isTaken: [Bool]
    private var errors = ValidationErrors()
    /// The members requested so far when generating the schema. Nil when reading a body.
    private var notes: [Note]?

    private struct Note {
        let member: Schema.Member
        let example: JSONInput
        var isAlternative = false
    }

    private init(_ members: [JSONInput.Member]) {
        self.members = members
        isTaken = Array(repeating: false, count: members.count)
    }

    // MARK: Members

    /// Reads a required member.
    package mutating func required<R: Rule>(_ name: String, _ rule: R, _ about: String = "") -> R.Value {
        if notes != nil { return note(name, rule, about, isRequired: true) }
        guard let input = take(name) else {
            errors.add("is required", at: JSONPointer.text([name]))
            return rule.placeholder
        }
        return read(input, name, rule) ?? rule.placeholder
    }

    /// Reads a member that may be absent or null.
    package mutating func optional<R: Rule>(_ name: String, _ rule: R, _ about: String = "") -> R.Value? {
        if notes != nil { return note(name, rule, about, isNullable: true) }
        guard let input = take(name), input != .null else { return nil }
        return read(input, name, rule)
    }

    /// Reads an optional member that is an alternative to another one. It is omitted from examples.
    package mutating func alternative<R: Rule>(_ name: String, _ rule: R, _ about: String = "") -> R.Value? {
        let value = optional(name, rule, about)
        if let last = notes?.indices.last { notes?[last].isAlternative = true }
        return value
    }

    /// Reads a member that has a default if it is absent or null.
    package mutating func optional<R: Rule>(
        _ name: String,
        _ rule: R,
        or defaultValue: R.Value,
        _ about: String = ""
    ) -> R.Value { optional(name, rule, about) ?? defaultValue }

    /// Reads a merge patch member (RFC 7396) that cannot be removed. Returns nil if it is unchanged.
    package mutating func change<R: Rule>(_ name: String, _ rule: R, _ about: String = "") -> R.Value? {
        if notes != nil { return note(name, rule, about) }
        return take(name).flatMap { read($0, name, rule) }
    }

    /// Reads a merge patch member that `null` removes.
    package mutating func removableChange<R: Rule>(_ name: String, _ rule: R, _ about: String = "") -> Change<R.Value> {
        if notes != nil { return .set(note(name, rule, about, isNullable: true)) }
        guard let input = take(name) else { return .keep }
        if input == .null { return .remove }
        return read(input, name, rule).map { .set($0) } ?? .keep
    }

    /// Checks a rule that spans several members. Skipped if there already is a validation error.
    ///
    /// - Parameter path: The member that the error points to.
    package mutating func check(
        _ condition: @autoclosure () -> Bool,
        at path: String...,
        code: String,
        _ rule: @autoclosure () -> String
    ) {
        guard notes == nil, errors.isEmpty, !condition() else { return }
        errors.add(rule(), code: code, at: JSONPointer.text(path))
    }

    private mutating func take(_ name: String) -> JSONInput? {
        guard let index = members.firstIndex(where: { $0.name == name }) else { return nil }
        isTaken[index] = true
        return members[index].value
    }

    private mutating func read<R: Rule>(_ input: JSONInput, _ name: String, _ rule: R) -> R.Value? {
        errors.within(name) { rule.read(input, &$0) }
    }

    // MARK: Reading

    /// Reads an object. Returns nil if it has validation errors.
    package static func read<Value>(
        _ input: JSONInput,
        _ errors: inout ValidationErrors,
        _ members: (inout Body) -> Value
    ) -> Value? {
        guard case .object(let found) = input else {
            errors.add("must be an object, not \(input.kind)")
            return nil
        }
        var body = Body(found)
        let value = members(&body)
        for (member, isTaken) in zip(found, body.isTaken) where !isTaken {
            body.errors.add("is not a known member", code: "unknown-member", at: JSONPointer.text([member.name]))
        }
        if body.errors.isEmpty { return value }
        errors.append(body.errors)
        return nil
    }

    // MARK: Describing

    private mutating func note<R: Rule>(
        _ name: String,
        _ rule: R,
        _ about: String,
        isRequired: Bool = false,
        isNullable: Bool = false
    ) -> R.Value {
        let schema = (isNullable ? rule.schema.orNull : rule.schema).described(about)
        let member = Schema.Member(name: name, schema: schema, isRequired: isRequired)
        notes?.append(Note(member: member, example: rule.example))
        return rule.placeholder
    }

    /// Returns the schema of the bodies that a function reads, and an example.
    package static func describe<Value>(_ members: (inout Body) -> Value) -> (schema: Schema, example: JSONInput) {
        var body = Body([])
        body.notes = []
        _ = members(&body)
        let notes = body.notes ?? []
        let example = notes.filter { !$0.isAlternative }.map {
            JSONInput.Member(name: $0.member.name, value: $0.example)
        }
        return (.object(notes.map(\.member), isClosed: true), .object(example))
    }
}

/// An update to a removable member.
package enum Change<Value> {
    /// The member was absent.
    case keep
    case set(Value)
    case remove

    package func map<Other>(_ change: (Value) -> Other) -> Change<Other> {
        switch self {
        case .keep: .keep
        case .set(let value): .set(change(value))
        case .remove: .remove
        }
    }

    /// Applies the update to a property.
    package func apply(to value: inout Value?) {
        switch self {
        case .keep: break
        case .set(let new): value = new
        case .remove: value = nil
        }
    }
}

extension Change: Sendable where Value: Sendable {}

extension JSONInput {
    /// Returns a string without control characters other than line feeds. Otherwise records an error and returns nil.
    package func plainText(_ errors: inout ValidationErrors, bytes: ClosedRange<Int>? = nil) -> String? {
        guard case .string(let text) = self else {
            errors.add("must be a string, not \(kind)")
            return nil
        }
        if let bytes, !bytes.contains(text.utf8.count) {
            errors.add("must be \(bytes.lowerBound) to \(bytes.upperBound) bytes")
            return nil
        }
        guard !text.hasControlCharacters else {
            errors.add("must not contain control characters")
            return nil
        }
        return text
    }
}

extension String {
    /// Whether the string contains a control character (U+0000 to U+001F, U+007F to U+009F) other than a line feed.
    fileprivate var hasControlCharacters: Bool {
        var last: UInt8 = 0
        for byte in utf8 {
            if byte < 0x20 && byte != 0x0A || byte == 0x7F || last == 0xC2 && byte < 0xA0 { return true }
            last = byte
        }
        return false
    }
}

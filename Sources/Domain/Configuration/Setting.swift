package import DomainCore

/// The declaration of a value that administrators can change while the cluster runs.
///
/// A capability declares its settings as static members, lists them as a ``SettingsProvider``, and reads them from
/// ``ClusterSettings`` at each use.
package struct Setting<Value: Sendable>: AnySetting {
    /// The dotted name, such as `reports.keepDays`.
    package let name: String
    package let defaultValue: Value
    package let form: SettingForm
    /// What a valid value is, as a predicate: "must be true or false".
    package let rule: String
    /// One or two sentences for administrators.
    package let summary: String
    package let hook: (any SettingHook)?
    private let decoder: @Sendable (SettingValue) -> Value?
    private let encoder: @Sendable (Value) -> SettingValue

    /// Declares a setting of any type.
    ///
    /// - Parameter decode: Returns nil for a value that breaks `rule`.
    package init(
        _ name: String,
        default defaultValue: Value,
        form: SettingForm = .structured,
        rule: String,
        summary: String,
        hook: (any SettingHook)? = nil,
        decode: @escaping @Sendable (SettingValue) -> Value?,
        encode: @escaping @Sendable (Value) -> SettingValue
    ) {
        self.name = name
        self.defaultValue = defaultValue
        self.form = form
        self.rule = rule
        self.summary = summary
        self.hook = hook
        decoder = decode
        encoder = encode
    }

    package var encodedDefault: SettingValue { encoder(defaultValue) }

    package func encode(_ value: Value) -> SettingValue { encoder(value) }

    package func decode(_ value: SettingValue) -> (any Sendable)? { decoder(value).map { $0 as any Sendable } }

    package func normalized(_ value: SettingValue) -> SettingValue? { decoder(value).map(encoder) }
}

/// A ``Setting`` of any type.
package protocol AnySetting: Sendable {
    var name: String { get }
    var form: SettingForm { get }
    var rule: String { get }
    var summary: String { get }
    var encodedDefault: SettingValue { get }
    var hook: (any SettingHook)? { get }

    /// Returns the typed value; nil if `value` breaks the rule.
    func decode(_ value: SettingValue) -> (any Sendable)?

    /// Returns the form in which `value` is stored and shown; nil if it breaks the rule.
    func normalized(_ value: SettingValue) -> SettingValue?
}

/// How a setting's value is entered in a form, an option or an environment variable.
package enum SettingForm: Hashable, Sendable {
    case integer(ClosedRange<Int>)
    case boolean
    case choice([String])
    case text
    /// As JSON.
    case structured
}

/// A capability that has settings.
package protocol SettingsProvider: Capability {
    static var settings: [any AnySetting] { get }
}

extension Setting where Value == Int {
    package init(_ name: String, default defaultValue: Int, in range: ClosedRange<Int>, summary: String) {
        self.init(
            name,
            default: defaultValue,
            form: .integer(range),
            rule: "must be a whole number from \(range.lowerBound) to \(range.upperBound)",
            summary: summary,
            decode: { $0.integer.flatMap { range.contains($0) ? $0 : nil } },
            encode: { .integer($0) }
        )
    }
}

extension Setting where Value == Bool {
    package init(_ name: String, default defaultValue: Bool, summary: String) {
        self.init(
            name,
            default: defaultValue,
            form: .boolean,
            rule: "must be true or false",
            summary: summary,
            decode: { $0.boolean },
            encode: { .boolean($0) }
        )
    }
}

extension Setting where Value == String {
    package init(_ name: String, default defaultValue: String, choices: [String], summary: String) {
        self.init(
            name,
            default: defaultValue,
            form: .choice(choices),
            rule: "must be one of " + choices.joined(separator: ", "),
            summary: summary,
            decode: { $0.text.flatMap { choices.contains($0) ? $0 : nil } },
            encode: { .text($0) }
        )
    }

    package init(_ name: String, default defaultValue: String, characters: ClosedRange<Int>, summary: String) {
        self.init(
            name,
            default: defaultValue,
            form: .text,
            rule: "must be one line of \(characters.lowerBound) to \(characters.upperBound) characters, "
                + "without whitespace at its ends",
            summary: summary,
            decode: { value in
                guard let text = value.text else { return nil }
                var errors = ValidationErrorCollector()
                errors.check("", text, characters: characters)
                return errors.faults.isEmpty ? text : nil
            },
            encode: { .text($0) }
        )
    }
}

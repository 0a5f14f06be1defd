/// Extracts the user's input from a form, so that an error page can show it for copying.
///
/// A request does not say which kind of control sent a field, so the names are looked up in the templates. A new hidden
/// field is therefore left out without being listed here.
struct TypedEntries: Sendable {
    static let builtIn = TypedEntries(templates: BuiltInFiles.all.filter { $0.key.hasSuffix(".mustache") }.map(\.value))

    private static let untypedKinds = ["hidden", "password", "radio", "checkbox", "file"]
    /// The endings of hidden fields whose names are computed.
    private static let hiddenSuffixes = ["-shown", "-id"]
    /// Text inputs whose names are computed, and match another form's hidden field or choice.
    private static let computedNames: Set = ["minutes", "tickets", "giftAid", "place", "purpose", "tip"]

    /// Patterns for the names that no text input has.
    private var untypedNames: Set<String> = []
    /// The values of choices, by name. Another form may have a text input of that name.
    private var fixedValues: [String: Set<String>] = [:]

    private init(templates: [String]) {
        var typedNames: Set<String> = []
        for tag in templates.flatMap({ $0.split(separator: "<") }) {
            let element = tag.prefix(while: \.isLetter)
            guard ["input", "textarea", "select", "button"].contains(element),
                let name = Self.attribute("name", of: tag), !name.hasPrefix("{")
            else { continue }
            let pattern = name.contains("{") ? String(name.prefix { $0 != "{" }) + "*" : name
            let kind = Self.attribute("type", of: tag) ?? "text"
            if element == "select" || element == "button" || Self.untypedKinds.contains(kind) {
                untypedNames.insert(pattern)
                if let value = Self.attribute("value", of: tag) { fixedValues[name, default: []].insert(value) }
            } else {
                typedNames.insert(pattern)
            }
        }
        untypedNames.subtract(typedNames)
    }

    /// Returns the texts that the user has entered or changed, without secrets.
    func texts(of form: Form) -> [String] {
        form.hidden.filter { form.isChanged($0.name) && !Self.isSecret($0) && isTyped($0) }.map(\.value)
    }

    private func isTyped(_ field: FormField) -> Bool {
        if field.value == "on" || fixedValues[field.name]?.contains(field.value) == true { return false }
        if Self.hiddenSuffixes.contains(where: { field.name.hasSuffix($0) }) { return false }
        if Self.computedNames.contains(field.name) { return true }
        return !untypedNames.contains { Form.name(field.name, isLike: $0) }
    }

    /// A `link` is a meeting's URL in one form, and the token of an emailed link in other forms.
    private static func isSecret(_ field: FormField) -> Bool {
        InterruptedRequest.passwordFields.contains(field.name) || field.name == "code"
            || field.name == "link" && !field.value.contains("://")
    }

    private static func attribute(_ name: String, of tag: Substring) -> String? {
        tag.firstRange(of: " \(name)=\"").map { String(tag[$0.upperBound...].prefix { $0 != "\"" }) }
    }
}

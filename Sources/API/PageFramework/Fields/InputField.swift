package import APIRequestHandling
package import APISiteServices

/// One input of a `Model`: its JSON member, its limits and, optionally, its form field. See ``InputFields``.
package struct InputField<Model, R: Rule>: Sendable where R.Value: Sendable {
    package typealias Path<Value> = any WritableKeyPath<Model, Value> & Sendable

    package let name: String
    package var about: String
    let rule: R
    let get: @Sendable (Model) -> R.Value?
    /// The value is nil if the input is absent or removed.
    var set: @Sendable (inout Model, R.Value?) -> Void
    var isRequired = false
    var isRemovable = false
    var isInExample = true
    var alternative: String?
    var control: Control?

    struct Control: Sendable {
        let name: String
        let isRequired: Bool
        let label: @Sendable () -> String
        let rule: any FieldRule<R.Value>
    }

    /// An input that may be absent, and that `null` removes.
    package init(_ name: String, _ path: Path<R.Value?>, _ rule: R, _ about: String = "") {
        self.name = name
        self.rule = rule
        self.about = about
        isRemovable = true
        get = { $0[keyPath: path] }
        set = { $0[keyPath: path] = $1 }
    }

    /// An input with a default.
    package init(_ name: String, _ path: Path<R.Value>, _ rule: R, or standard: R.Value, _ about: String = "") {
        self.name = name
        self.rule = rule
        self.about = about
        get = { $0[keyPath: path] }
        set = { $0[keyPath: path] = $1 ?? standard }
    }

    package init(required name: String, _ path: Path<R.Value>, _ rule: R, _ about: String = "") {
        self.init(name, path, rule, or: rule.placeholder, about)
        isRequired = true
    }

    /// Leaves the member out of the documentation's example.
    package func rare() -> Self {
        var field = self
        field.isInExample = false
        return field
    }

    /// Requires exactly one of this member and `other`, which must be declared earlier.
    package func instead(of other: String) -> Self {
        var field = rare()
        field.alternative = other
        return field
    }

    /// Passes each value through `normalize` before it is set. A nil result counts as an absent value.
    package func normalized(_ normalize: @escaping @Sendable (R.Value) -> R.Value?) -> Self {
        var field = self
        field.set = { [set] in set(&$0, $1.flatMap(normalize)) }
        return field
    }

    /// Offers the input in forms. The label is evaluated for each request, so it may be translated.
    package func inForm(
        _ label: @autoclosure @escaping @Sendable () -> String,
        named formName: String? = nil,
        required: Bool = false
    ) -> Self where R: FieldRule {
        var field = self
        field.control = Control(name: formName ?? name, isRequired: required || isRequired, label: label, rule: rule)
        return field
    }
}

/// An ``InputField`` of any type of value.
package protocol AnyInputField<Model>: Sendable {
    associatedtype Model

    var name: String { get }
    var about: String { get set }
    var formName: String? { get }

    func read(_ body: inout Body, into values: inout FieldValues<Model>)
    func readChange(_ body: inout Body, into values: inout FieldValues<Model>)
    func read(_ form: inout Form, into model: inout Model, at event: Event?)
    func suggest(_ model: Model, in form: inout Form, at event: Event?)
}

extension InputField: AnyInputField {
    package var formName: String? { control?.name }

    package func read(_ body: inout Body, into values: inout FieldValues<Model>) {
        let value: R.Value? =
            isRequired
            ? body.required(name, rule, about)
            : isInExample ? body.optional(name, rule, about) : body.alternative(name, rule, about)
        if let alternative {
            let detail = "exactly one of \(alternative) and \(name) is required"
            body.check(values.given.contains(alternative) == (value == nil), at: alternative, code: "either-or", detail)
        }
        if value != nil { values.given.append(name) }
        values.assignments.append { set(&$0, value) }
    }

    package func readChange(_ body: inout Body, into values: inout FieldValues<Model>) {
        let change: Change<R.Value> =
            isRemovable
            ? body.removableChange(name, rule, about) : body.change(name, rule, about).map(Change.set) ?? .keep
        switch change {
        case .keep: break
        case .set(let value): values.assignments.append { set(&$0, value) }
        case .remove: values.assignments.append { set(&$0, nil) }
        }
    }

    package func read(_ form: inout Form, into model: inout Model, at event: Event?) {
        guard let control else { return }
        let field = FieldContext(name: control.name, label: control.label(), event: event)
        let value = control.rule.read(field, in: &form, stored: get(model))
        if value == nil, control.isRequired, form.text(field.name) == nil {
            form.refuse(field.name, field.label, tr("Please fill this in."))
        }
        set(&model, value)
    }

    package func suggest(_ model: Model, in form: inout Form, at event: Event?) {
        guard let control else { return }
        form.describe(control.name, label: control.label())
        guard let value = get(model) else { return }
        // Browsers omit an unticked box, so a form that was sent keeps its boxes as they are.
        if rule is FlagRule, form.isTicked("token") { return }
        let field = FieldContext(name: control.name, label: control.label(), event: event)
        form.suggest(control.rule.text(of: value, in: field), for: field.name)
    }
}

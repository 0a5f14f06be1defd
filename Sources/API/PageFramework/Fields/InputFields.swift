package import APIRequestHandling
package import APISiteServices

/// The inputs of a `Model`. Each is declared once, and serves the JSON bodies that create and change a model, their
/// schemas, the forms, and the forms' fingerprints:
///
///     static let fields = InputFields<PromoCode> {
///         InputField("maxTickets", \.ticketLimit, .integer(limits)).inForm("Ticket limit", named: "limit")
///     }
///
/// Members and errors are in the order of the declarations.
///
/// A body is read as assignments and applied to a blank or a stored model, so creating and changing need no types of
/// their own. A released form keeps its fingerprint, and appends a later field only if it is filled in, because a form
/// that is sent again after an upgrade must find its request. Responses and markup stay separate, because they have
/// members, hints and an order of their own. The domain still validates, because its libraries are also called without
/// HTTP.
///
/// Inputs whose fields depend on each other or repeat in rows, such as staff orders, guests and questions, do not use
/// this type, because the declarations would be as long as the code that they replace.
package struct InputFields<Model>: Sendable {
    private var fields: [any AnyInputField<Model>]

    @resultBuilder package enum Builder {
        package static func buildExpression<R>(_ field: InputField<Model, R>) -> any AnyInputField<Model> { field }

        package static func buildBlock(_ fields: any AnyInputField<Model>...) -> [any AnyInputField<Model>] { fields }
    }

    package init(@Builder _ fields: () -> [any AnyInputField<Model>]) { self.fields = fields() }

    /// Returns the list without some members. Reading it leaves their properties unchanged.
    package func without(_ names: String...) -> Self {
        precondition(names.allSatisfy(fields.map(\.name).contains), "one of \(names) is not a field")
        var list = self
        list.fields.removeAll { names.contains($0.name) }
        return list
    }

    /// Replaces all descriptions, for a patch: the declared ones state defaults, which a patch does not apply.
    package func described(as descriptions: [String: String]) -> Self {
        var list = self
        for index in fields.indices { list.fields[index].about = descriptions[fields[index].name] ?? "" }
        return list
    }

    // MARK: JSON

    /// Reads a whole model. Absent members get their defaults.
    @Sendable package func read(_ body: inout Body) -> FieldValues<Model> {
        var values = FieldValues<Model>()
        for field in fields { field.read(&body, into: &values) }
        return values
    }

    /// Reads a merge patch (RFC 7396). Absent members are unchanged. `null` removes an optional member, and is an error
    /// for one that is required or has a default.
    @Sendable package func readChanges(_ body: inout Body) -> FieldValues<Model> {
        var values = FieldValues<Model>()
        for field in fields { field.readChange(&body, into: &values) }
        return values
    }

    // MARK: Forms

    package var formNames: [String] { fields.compactMap(\.formName) }

    /// Returns `model` with the form's values. Empty fields get their defaults.
    package func read(_ form: inout Form, over model: Model, at event: Event? = nil) -> Model {
        var model = model
        for field in fields { field.read(&form, into: &model, at: event) }
        return model
    }

    /// Returns the form with a model's values in the fields that the user has not sent.
    package func suggesting(_ model: Model, in form: Form, at event: Event? = nil) -> Form {
        var form = form
        for field in fields { field.suggest(model, in: &form, at: event) }
        return form
    }

    /// Returns the fingerprint of a form whose requests earlier releases have stored. Other forms use
    /// ``PageCall/formKey(for:)``. A later field counts only if it is filled in, so adding one changes no stored key.
    ///
    /// - Parameters:
    ///   - released: The form fields of those releases. The list must never change.
    ///   - values: The values that those releases hashed, if they differ from the fields' texts.
    package func fingerprint(of form: Form, released: [String], as values: [JSONInput]? = nil) -> JSONInput {
        let later = formNames.filter { !released.contains($0) }.sorted()
        let filled = later.compactMap { name in form.text(name).map { JSONInput.array([.string(name), .string($0)]) } }
        return .array((values ?? released.map { .string(form.text($0) ?? "") }) + filled)
    }
}

/// The valid members of a body, before the model that they apply to is known.
package struct FieldValues<Model>: Sendable {
    var assignments: [@Sendable (inout Model) -> Void] = []
    var given: [String] = []

    package func apply(to model: inout Model) {
        for assign in assignments { assign(&model) }
    }

    package func applied(to model: Model) -> Model {
        var model = model
        apply(to: &model)
        return model
    }
}

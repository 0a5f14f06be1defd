/// A one-line field with its label, hint and error, for the partial `labelled-field`.
package struct LabelledField: Sendable {
    let name: String
    let label: String
    let hint: String?
    package let value: String
    package let error: String?
    /// The `inputmode`, which selects a phone's keyboard.
    let mode: String

    package init(_ name: String, _ label: String, hint: String? = nil, mode: String = "text", in form: Form) {
        let field = form.child(named: name) as? FormField
        self.name = name
        self.label = label
        self.hint = hint
        self.mode = mode
        value = field?.value ?? ""
        error = field?.error
    }
}

extension Form {
    /// Returns a rejection of one field, with a new attempt id.
    package func rejecting(_ name: String, _ label: String, _ detail: String, status: Int = 422) -> FormRejection {
        var form = renewed()
        form.refuse(name, label, detail)
        return FormRejection(form: form, status: status)
    }

    /// Returns a rejection of the whole form because of a conflict, with a new attempt id.
    package func rejecting(_ notice: String) -> FormRejection {
        FormRejection(form: renewed().withNotice(notice), status: 409)
    }
}

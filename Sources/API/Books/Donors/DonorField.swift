import APIPageFramework
import APISiteServices

/// A text input that suggests the known donors, for the partial `donor-field`.
///
/// A hidden input holds the id and text of the chosen suggestion. The id counts only while the visible text matches,
/// so typing over a donor never keeps their id, with or without JavaScript.
struct DonorField: Sendable {
    let label: String
    let source: String
    let input: FormField
    let picked: FormField

    init(_ name: String, label: String, of organization: OrganizationID, in form: Form) {
        self.label = label
        source = "/organizations/\(organization)/donor-suggestions"
        input = form.field(name)
        picked = form.field(name + "-id")
    }
}

extension Form {
    /// Reads a ``DonorField``: a known donor, or the typed text. Returns nil if it is blank.
    func donor(_ name: String) -> DonorChoice? {
        guard let typed = text(name) else { return nil }
        let picked = text(name + "-id")?.split(separator: " ", maxSplits: 1).map(String.init) ?? []
        guard picked.count == 2, picked[1] == typed, let id = DonorID(picked[0]) else {
            return DonorChoice(id: nil, name: typed)
        }
        return DonorChoice(id: id)
    }

    /// Fills in a ``DonorField`` unless the form already contains it.
    mutating func suggest(donor id: DonorID?, named text: String, for name: String) {
        if isTicked(name) { return }
        put(text, for: name)
        if let id { put("\(id) \(text)", for: name + "-id") }
    }
}

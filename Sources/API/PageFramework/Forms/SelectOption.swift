package import APISiteServices

/// An option of a `select`, for the partial `select-option`.
package struct SelectOption: Sendable {
    package let value: String
    package let text: String
    package let isChosen: Bool

    package init(value: String, text: String, isChosen: Bool) {
        self.value = value
        self.text = text
        self.isChosen = isChosen
    }

    package static func organizations(_ all: [Organization], chosen: String?) -> [Self] {
        all.map { Self(value: $0.id.description, text: $0.name, isChosen: $0.id.description == chosen) }
    }

    /// Returns the countries that forms offer, and `chosen` if it is not among them. The API accepts further codes,
    /// which saving the form must not lose.
    package static func countries(chosen: String?) -> [Self] {
        let known = Country.all.map { Self(value: $0.code, text: $0.name, isChosen: $0.code == chosen) }
        guard let chosen, Country.named(chosen) == nil else { return known }
        return known + [Self(value: chosen, text: chosen, isChosen: true)]
    }
}

/// An option of a `select`, or a checkbox.
package struct KeyedOption: Sendable {
    let key: String
    let label: String
    let isChosen: Bool

    package init(_ key: String, _ label: String, chosen: String?) {
        self.key = key
        self.label = label
        isChosen = key == chosen
    }
}

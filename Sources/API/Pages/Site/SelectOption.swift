internal import Domain

/// For the partial `select-option`.
struct SelectOption: Sendable {
    let value: String
    let text: String
    let isChosen: Bool

    static func organizations(_ all: [Organization], chosen: String?) -> [Self] {
        all.map { Self(value: $0.id.description, text: $0.name, isChosen: $0.id.description == chosen) }
    }

    /// The API accepts further codes, which saving the form must not lose.
    static func countries(chosen: String?) -> [Self] {
        let known = Country.all.map { Self(value: $0.code, text: $0.name, isChosen: $0.code == chosen) }
        guard let chosen, Country.named(chosen) == nil else { return known }
        return known + [Self(value: chosen, text: chosen, isChosen: true)]
    }
}
